/** `quorate keys rotate`: new secrets for all nodes, while everything runs. */
import { setTimeout as sleep } from "node:timers/promises";
import { USERS_DOCUMENT, parseUsers } from "@quorate/access";
import type { KeyProgress, QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, addToldChange } from "@quorate/cli";
import type { Command } from "commander";
import { clearTokenList } from "./token-document.ts";

const LOOK_MS = 1_000;
/** The former key is dropped 10 s after the last node has the new one, on a secure bus after 40 s. */
const PATIENCE_MS = 120_000;
const STALE_TOKENS =
  "Earlier join tokens are invalid now, but still listed. To remove them: quorate token revoke --all";

export function addKeysCommand(program: Command, cli: Cli): void {
  const keys = program.command("keys").description("the secrets that all nodes share");
  const command = keys
    .command("rotate")
    .description(
      "give all nodes a new cluster key while they run; called again it goes on where it was interrupted",
    );
  addToldChange(cli, command, rotate);
}

async function rotate(cli: Cli): Promise<number> {
  const address = await cli.address();
  if (!address.startsWith("unix:")) {
    const message = `run this on one of the nodes: ${address} is reached over the network`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const client = await cli.client();
  const by = cli.environment.user;
  const told = new Set<string>();
  const untilMs = performance.now() + PATIENCE_MS;
  for (let isFirst = true; ; isFirst = false) {
    const progress = await client.rotateKeys({ begin: isFirst, by });
    const lines = progress.flatMap(progressLines).filter((line) => !told.has(line));
    for (const line of lines) told.add(line);
    if (lines.length > 0) cli.printText(lines.join("\n"));
    if (progress.every(({ done }) => done)) {
      await tellOfUsers(cli, client);
      await clearTokenList(client, by).catch(() => cli.printText(STALE_TOKENS));
      return EXIT.ok;
    }
    const isStuck = progress.every(isHeldUp) || performance.now() > untilMs;
    if (isStuck) throw new CommandFailure(EXIT.error, leftText(progress));
    await sleep(LOOK_MS);
  }
}

/** They trust only the authority that went with the former key. */
async function tellOfUsers(cli: Cli, client: QuorateClient): Promise<void> {
  const document = await client.getDocument(USERS_DOCUMENT).catch(() => null);
  const parsed = parseUsers(document?.text ?? null);
  const users = parsed.ok ? Object.entries(parsed.value) : [];
  const names = users
    .filter(([, { certificates }]) => certificates.length > 0)
    .map(([name]) => name);
  if (names.length === 0) return;
  cli.printText(
    `On their own machines these users have to log in again: ${names.join(", ")}. For each, \`quorate user add NAME\` prints the command.`,
  );
}

function progressLines({ name, done, nodes }: KeyProgress): string[] {
  const lines = nodes.flatMap(({ node, standing }) =>
    standing === "ready" || standing === "done" ? [`${name}: ${node} has the new key`] : [],
  );
  return done ? [...lines, `${name}: the former key is not valid any more`] : lines;
}

/** Only people, or a node that comes back, can bring it further. */
function isHeldUp({ nodes }: KeyProgress): boolean {
  const isLeft = nodes.some(({ standing }) => standing === "away" || standing === "failed");
  return isLeft && nodes.every(({ standing }) => standing !== "waiting");
}

function leftText(progress: readonly KeyProgress[]): string {
  const left = progress.flatMap(({ name, nodes }) =>
    nodes
      .filter(({ standing }) => standing !== "ready" && standing !== "done")
      .map(
        ({ node, detail }) =>
          `${name}: ${node} does not have the new key: ${detail || "it is busy"}`,
      ),
  );
  const what = left.length > 0 ? left : ["the former key is still valid on some nodes"];
  return [...what, "Nothing is lost meanwhile. Go on with: quorate keys rotate"].join("\n");
}
