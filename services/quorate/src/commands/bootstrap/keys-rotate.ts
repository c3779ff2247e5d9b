/** `quorate keys rotate`: replaces the shared secrets on all nodes without downtime. */
import { setTimeout as sleep } from "node:timers/promises";
import { USERS_DOCUMENT, parseUsers } from "@quorate/access";
import type { KeyProgress, QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT, addChangeAction } from "@quorate/cli";
import type { Command } from "commander";
import { clearTokenList } from "./join-token-list.ts";

const POLL_MS = 1_000;
/**
 * How long to wait for the rotation to finish. The previous key expires 10 s after the last node
 * has the new one (40 s with `secure: true`).
 */
const TIMEOUT_MS = 120_000;
const STALE_TOKENS =
  "Earlier join tokens are invalid now, but still listed. To " +
  "remove them: quorate token revoke --all";

export function addKeysCommand(program: Command, cli: Cli): void {
  const keys = program.command("keys").description("manage the secrets that all nodes share");
  const command = keys
    .command("rotate")
    .description(
      "replace the cluster key without downtime; run it again to resume after an interruption",
    );
  addChangeAction(cli, command, rotate);
}

async function rotate(cli: Cli): Promise<number> {
  const address = await cli.address();
  if (!address.startsWith("unix:")) {
    const message = `run this on one of the nodes: ${address} is a remote connection`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const client = await cli.client();
  const by = cli.environment.user;
  const printed = new Set<string>();
  const untilMs = performance.now() + TIMEOUT_MS;
  for (let isFirst = true; ; isFirst = false) {
    const progress = await client.rotateKeys({ begin: isFirst, by });
    const lines = progress.flatMap(progressLines).filter((line) => !printed.has(line));
    for (const line of lines) printed.add(line);
    if (lines.length > 0) cli.printText(lines.join("\n"));
    if (progress.every(({ done }) => done)) {
      await reportRemoteUsers(cli, client);
      await clearTokenList(client, by).catch(() => cli.printText(STALE_TOKENS));
      return EXIT.ok;
    }
    const isStuck = progress.every(isBlocked) || performance.now() > untilMs;
    if (isStuck) throw new CommandFailure(EXIT.error, unfinishedText(progress));
    await sleep(POLL_MS);
  }
}

/**
 * Tells the administrator that remote users must log in again. Their saved logins trust only the CA
 * that was derived from the previous cluster key.
 */
async function reportRemoteUsers(cli: Cli, client: QuorateClient): Promise<void> {
  const document = await client.getDocument(USERS_DOCUMENT).catch(() => null);
  const parsed = parseUsers(document?.text ?? null);
  const users = parsed.ok ? Object.entries(parsed.value) : [];
  const names = users
    .filter(([, { certificates }]) => certificates.length > 0)
    .map(([name]) => name);
  if (names.length === 0) return;
  cli.printText(
    `These remote users must log in again: ${names.join(", ")}. ` +
      "Run `quorate user add NAME` to get each login command.",
  );
}

function progressLines({ name, done, nodes }: KeyProgress): string[] {
  const lines = nodes.flatMap(({ node, standing }) =>
    standing === "ready" || standing === "done" ? [`${name}: ${node} has the new key`] : [],
  );
  return done ? [...lines, `${name}: the previous key is no longer valid`] : lines;
}

/** True if the rotation cannot continue until a node returns or an administrator intervenes. */
function isBlocked({ nodes }: KeyProgress): boolean {
  const isLeft = nodes.some(({ standing }) => standing === "away" || standing === "failed");
  return isLeft && nodes.every(({ standing }) => standing !== "waiting");
}

function unfinishedText(progress: readonly KeyProgress[]): string {
  const left = progress.flatMap(({ name, nodes }) =>
    nodes
      .filter(({ standing }) => standing !== "ready" && standing !== "done")
      .map(
        ({ node, detail }) =>
          `${name}: ${node} does not have the new key: ${detail || "it is busy"}`,
      ),
  );
  const what = left.length > 0 ? left : ["the previous key is still valid on some nodes"];
  return [...what, "The cluster keeps working. To resume, run: quorate keys rotate"].join("\n");
}
