/**
 * Opens a client connection, either to the local node or to a cluster that the user has logged in
 * to.
 */
import { isIP } from "node:net";
import type { QuorateClient } from "@quorate/client";
import { findContext, isBareHost, targetOf, tlsOf } from "@quorate/client/contexts";
import { NODE_NAME } from "@quorate/core";
import { CommandFailure, EXIT } from "../failure/exit-code.ts";
import { readContexts } from "./context-file.ts";
import type { EnvironmentVariables } from "../environment/variables.ts";
import { addressOfNode } from "./node-address.ts";

export async function connectTo(
  address: string,
  env: EnvironmentVariables,
): Promise<QuorateClient> {
  const { connectAsOwnUser, connectClient } = await import("@quorate/client"); // imported lazily
  if (address.startsWith("unix:")) return connectAsOwnUser(address);
  const known = await readContexts(env);
  const context = findContext(known, address);
  if (context !== null)
    return connectClient({ address: await targetOf(context, address), tls: tlsOf(context) });
  if (!isBareHost(address)) return connectClient({ address });
  const present = known.present === null ? null : findContext(known, known.present);
  if (present !== null && isIP(address) === 0 && NODE_NAME.test(address)) {
    const connect = async (target: string | null): Promise<QuorateClient> =>
      connectClient({ address: target ?? (await targetOf(present, "")), tls: tlsOf(present) });
    return connect(await addressOfNode(address, { context: present, connect }));
  }
  const advice = `Run \`quorate user add NAME --role ROLE\` on a cluster node to get a login command`;
  throw new CommandFailure(EXIT.usage, `you have not logged in to ${address}. ${advice}`);
}
