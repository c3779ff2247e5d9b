/** Creates a join token and formats the `quorate join` command for a new machine. */
import { randomBytes } from "node:crypto";
import type { QuorateClient } from "@quorate/client";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { type JoinToken, withToken } from "@quorate/policy-engine";
import { changeTokens } from "./join-token-list.ts";

const HOUR_MS = 3_600_000;
const HOURS = 24;
const ID_BYTES = 4;
export const TOKEN_ID: RegExp = /^[0-9a-f]{8}$/;

export interface JoinCommand {
  /**
   * The id that identifies the token in `quorate token list` and `quorate token revoke`. The id is
   * not secret.
   */
  readonly id: string;
  readonly command: string;
  /** The expiry time, formatted for display. */
  readonly until: string;
  /** The expiry time in ISO 8601. */
  readonly expiresAt: string;
}

/**
 * Creates a token and registers it in the cluster. Needs quorum and read access to the cluster key.
 * @throws CommandFailure, QuorateError
 */
export async function joinCommand(
  cli: Cli,
  { hours = HOURS, once = false }: { readonly hours?: number; readonly once?: boolean } = {},
): Promise<JoinCommand> {
  const { configFileOf, findNetwork, loadConfig, makeToken, readKeyRing, serviceAddress } =
    await import("@quorate/runtime");
  const { node, nodes, paths, secure } = loadConfig({
    file: configFileOf(cli.environment.env),
    env: {},
  });
  const { network } = findNetwork(paths);
  if (!secure || network === null) {
    const message =
      "join tokens do not work in a cluster configured in files: run `quorate init --adopt` on " +
      "all nodes first";
    throw new CommandFailure(EXIT.unavailable, message);
  }
  if (network.former !== undefined) {
    const names = network.former.join(", ");
    const message = `the cluster is only partly converted: run \`quorate init --adopt\` on ${names} first`;
    throw new CommandFailure(EXIT.unavailable, message);
  }
  const address = nodes.find(({ name }) => name === node)?.address ?? "";
  const ring = await readKeyRing(paths);
  const expiresAt = new Date(cli.environment.wallMs() + hours * HOUR_MS);
  const id = randomBytes(ID_BYTES).toString("hex");
  const createdBy = cli.environment.user;
  // The token is signed with this node's key, so register the token through the local socket, even
  // if the user is logged in to another cluster
  const client = await cli.environment.connect(serviceAddress(paths.run, "policy-engine"));
  try {
    await register(cli, client, {
      id,
      createdBy,
      expiresAtMs: expiresAt.getTime(),
      once,
      usedBy: [],
    });
  } finally {
    client.close();
  }
  const token = makeToken({ ring, purpose: "join", name: id, expiresAt });
  const host = address.includes(":") ? `[${address}]` : address;
  const command = `quorate join ${host}:${network.ports.control} --token ${token}`;
  return { id, command, until: expiryText(expiresAt), expiresAt: expiresAt.toISOString() };
}

export function expiryText(time: Date): string {
  return `${time.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}

async function register(cli: Cli, client: QuorateClient, token: JoinToken): Promise<void> {
  await changeTokens(client, token.createdBy, (list) => {
    const changed = withToken(list, token, cli.environment.wallMs());
    if (!changed.ok) throw new CommandFailure(EXIT.unavailable, changed.error);
    return changed.value;
  });
}
