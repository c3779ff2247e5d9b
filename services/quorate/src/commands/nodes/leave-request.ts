/** Makes and withdraws a node's request to leave the cluster. */
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { LEAVE_REQUEST, SYSTEM_SHUTDOWN } from "@quorate/policy-engine";
import type { ClusterStatus, NodeStatus } from "@quorate/wire";
import { fetchHolds, holdTexts } from "../../targets/hold-warnings.ts";

export async function refuseIfHeld(cli: Cli, status: ClusterStatus, node: string): Promise<void> {
  const holds = await fetchHolds(await cli.client(), status, node);
  if (holds.length === 0) return;
  const lines = holdTexts(holds).map((text) => `  * ${text}`);
  const message = [`${node} cannot leave, so nothing was stopped:`, ...lines].join("\n");
  throw new CommandFailure(EXIT.error, message);
}

/** As in Pacemaker, the request's value is its time. */
export async function requestLeave(
  cli: Cli,
  { name: node, shutdown, attributes }: NodeStatus,
  isSystemShutdown = false,
): Promise<void> {
  const client = await cli.client();
  const value = String(Math.floor(cli.environment.wallMs() / 1000));
  // The mark comes first, so that the DC never sees the request with the wrong one
  if (isSystemShutdown) await client.setAttribute({ node, name: SYSTEM_SHUTDOWN, value });
  else if (!shutdown && SYSTEM_SHUTDOWN in attributes) await removeMark(cli, node);
  await client.setAttribute({ node, name: LEAVE_REQUEST, value });
}

export async function withdrawLeave(cli: Cli, node: string): Promise<void> {
  const client = await cli.client();
  await client.setAttribute({ node, name: LEAVE_REQUEST, value: null });
  // A node that has just started shows the current attributes only after that commit
  const { attributes = {} } = (await client.status()).nodes.find(({ name }) => name === node) ?? {};
  if (SYSTEM_SHUTDOWN in attributes) await removeMark(cli, node);
}

async function removeMark(cli: Cli, node: string): Promise<void> {
  await (await cli.client()).setAttribute({ node, name: SYSTEM_SHUTDOWN, value: null });
}
