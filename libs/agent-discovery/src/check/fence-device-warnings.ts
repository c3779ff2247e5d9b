/** Warns of the names in a new or changed fence device that lead nowhere. */
import { access } from "node:fs/promises";
import { join } from "node:path";
import {
  type DocumentPair,
  attribute,
  changedResources,
  configuredNodes,
  similarName,
} from "@quorate/cib";
import { type Issue, secretNameIn } from "@quorate/core";
import { allFenceDevices, readDeviceOptions, sameName } from "@quorate/fencing-gateway";
import { LOCAL_SECRETS_DIRECTORY } from "@quorate/runtime/input";
import { type AgentEnvironment, remoteAgentsOf } from "../remote-agents.ts";

export async function fenceDeviceWarnings(
  environment: AgentEnvironment,
  { before, after, isLive }: DocumentPair & { readonly isLive: boolean },
): Promise<readonly Issue[]> {
  const changed = new Map(
    changedResources(before, after).map((one) => [attribute(one, "id"), one]),
  );
  const devices =
    changed.size === 0 ? [] : allFenceDevices(after).filter(({ id }) => changed.has(id));
  if (devices.length === 0) return [];
  const nodes = configuredNodes(after).flatMap((node) => attribute(node, "uname") ?? []);
  const isOnNode = isLive && (await remoteAgentsOf(environment)) === null;
  const issues: Issue[] = [];
  for (const device of devices) {
    const { hostMap, hostList } = readDeviceOptions(device);
    const named = [...new Set([...hostMap.keys(), ...hostList])];
    const unknown = named.filter((name) => sameName(nodes, name) === null);
    // A device that names no node at all has a warning of its own
    const texts = unknown.length === named.length ? [] : unknown.map((one) => nodeText(one, nodes));
    for (const name of Object.values(device.parameters).flatMap((one) => secretNameIn(one) ?? []))
      if (isOnNode && (await isMissing(join(LOCAL_SECRETS_DIRECTORY, name))))
        texts.push(
          `this machine has no secret ${name} in ${LOCAL_SECRETS_DIRECTORY}. Create it on every node`,
        );
    const { place } = changed.get(device.id)!;
    for (const text of texts)
      issues.push({ severity: "warning", path: "", place, message: `${device.id}: ${text}` });
  }
  return issues;
}

function nodeText(name: string, nodes: readonly string[]): string {
  const similar = similarName(name, new Set(nodes));
  return `the cluster has no node ${name}${similar === null ? "" : `; did you mean ${similar}?`}`;
}

/** False also if this user may not look. */
function isMissing(path: string): Promise<boolean> {
  return access(path).then(
    () => false,
    ({ code }: NodeJS.ErrnoException) => code === "ENOENT",
  );
}
