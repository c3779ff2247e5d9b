/**
 * Finds the targets whose mount `ocf:lustre:Lustre` does not recognise. Its monitor then reports
 * "stopped", and its stop succeeds without unmounting. Source: Lustre's lustre/conf/resource/Lustre
 * and lustre/utils/mount_lustre.c.
 */
import { realpath } from "node:fs/promises";
import { basename, join } from "node:path";
import type { AgentNeed, Fact } from "@quorate/health";
import { type AgentPlaces, findOcfAgent } from "./agents.ts";
import { fileText } from "./read-only-command-runner.ts";

/** `root` is the root of the file system. */
export async function lustreTargetFacts(
  needs: readonly AgentNeed[],
  { resourceAgents, root = "/" }: Pick<AgentPlaces, "resourceAgents"> & { readonly root?: string },
): Promise<readonly Fact<"lustreTargets">[]> {
  const targets = needs.filter(({ name }) => name === "ocf:lustre:Lustre");
  const agent = targets[0] === undefined ? null : await findOcfAgent(targets[0], resourceAgents);
  if (agent === null) return [];
  const hasWrongShell = await failsUnderDash(agent, root);
  const facts: Fact<"lustreTargets">[] = [];
  for (const { resource, parameters } of targets) {
    const mountedAs = await otherMountSource(parameters["target"] ?? "", root);
    if (mountedAs !== null || hasWrongShell) facts.push({ resource, mountedAs, hasWrongShell });
  }
  return facts;
}

/**
 * Lustre mounts a device of the device mapper as /dev/mapper/NAME. The agent expects its parameter
 * as the source, or the parameter's real path, which is /dev/dm-N.
 */
async function otherMountSource(target: string, root: string): Promise<string | null> {
  if (!target.startsWith("/")) return null;
  const device = await realName(join(root, target));
  const name = /^dm-\d+$/.test(device)
    ? await fileText(root, "sys/block", device, "dm/name")
    : null;
  return name === null || target === `/dev/mapper/${name}` ? null : `/dev/mapper/${name}`;
}

/** The agent compares the source with `==`, which is an error in dash. */
async function failsUnderDash(agent: string, root: string): Promise<boolean> {
  const text = (await fileText(agent)) ?? "";
  const needsBash = /^#! ?\/bin\/sh\s/.test(text) && /\[ "\S+" == /.test(text);
  return needsBash && (await realName(join(root, "bin/sh"))) === "dash";
}

async function realName(path: string): Promise<string> {
  return basename(await realpath(path).catch(() => ""));
}
