/** Checks that each node can be fenced, and has the agents and secrets to fence the others. */
import { DEVICE_NOT_TESTED, installCommand } from "@quorate/core";
import { type Fault, error, note, warning } from "./fault.ts";
import { TIMED_OUT } from "./node-facts.ts";
import type { Site } from "./preflight-input.ts";
import type { FenceDeviceNeed } from "./resource-needs.ts";
import { preventsFailover } from "./two-node-gaps.ts";

export function* checkFenceDevices({ fencing = [] }: Site): Iterable<Fault> {
  for (const { node, device, isProven, detail, diskErrors } of fencing) {
    if (device === null) {
      const remedy = "configure a fence device (class stonith) with this node in pcmk_host_list";
      yield error(node, detail, remedy);
    } else if (detail === DEVICE_NOT_TESTED) {
      yield error(node, `${device} was ${detail}`, "run the check again");
    } else if (!isProven) {
      const remedy = `see docs/fencing.md, then: quorate fence rehearse --device ${device}`;
      yield error(node, `${device} cannot be relied on to fence it: ${detail}`, remedy);
    } else if (diskErrors) {
      const remedy = "repair the disk; to find the nodes that lack it: quorate sbd list";
      yield warning(node, `${device} has no spare disk to fence it: ${diskErrors}`, remedy);
    }
  }
}

export function fencingText({ fencing }: Site): string | null {
  return fencing ? "the fence devices reported the power status of every node" : null;
}

/** Checks all nodes, because even a witness may have to fence another. */
export function* checkFenceAgents({ needs, reported }: Site): Iterable<Fault> {
  for (const { node, family, fenceAgents } of reported) {
    const usedHere = (devices: readonly FenceDeviceNeed[]): readonly string[] =>
      devices.filter(({ notOn }) => !notOn.includes(node)).map(({ id }) => id);
    for (const { agent, isThere, failure, missing } of fenceAgents) {
      const isPlugin = agent.startsWith("external/");
      const install = installCommand(family, isPlugin ? "cluster-glue" : "fence-agents");
      const devices = needs.fenceDevices.filter((one) => one.agent === agent);
      if (!isThere) {
        const text = `${agent} is not installed: the node cannot fence others with it`;
        yield { ...error(node, text, install), disables: usedHere(devices) };
      } else if (failure !== null) {
        const text = `${agent} does not run: ${failure}`;
        // A fencing allows the agent more time than this check does
        const disables = failure === TIMED_OUT ? [] : usedHere(devices);
        yield { ...error(node, text, `${install}, or repair the agent`), disables };
      }
      for (const { parameter, path } of missing) {
        const usingDefault = devices.filter(({ parameters }) => !parameters.includes(parameter));
        if (devices.length > 0 && usingDefault.length === 0) continue;
        const text = `${agent} needs ${path}, which is not installed`;
        const remedy = `install it, or set ${parameter} of the fence device`;
        yield { ...error(node, text, remedy), disables: usedHere(usingDefault) };
      }
    }
  }
}

export function* checkFenceSecrets({ reported }: Site): Iterable<Fault> {
  for (const { node, fenceSecrets } of reported) {
    for (const { device, detail } of fenceSecrets) {
      const text = `the secret of the fence device ${device} cannot be read: ${detail}`;
      const remedy = "copy it from a node that has it, or share it with `quorate secret set`";
      yield { ...error(node, text, remedy), disables: [device] };
    }
  }
}

/**
 * A gap is an error only in two-node mode. Otherwise it is a note, which leaves the exit code at 0:
 * the administrator has not asked for failover.
 */
export function* checkTwoNodes({ twoNodeGaps = [] }: Site): Iterable<Fault> {
  const isModeOn = twoNodeGaps.every(({ kind }) => kind !== "mode-off");
  for (const gap of twoNodeGaps) {
    const isTotal = preventsFailover(gap);
    const text = `there is no failover${isTotal ? "" : " after a power loss"}: ${gap.text}`;
    const remedy = gap.remedy.charAt(0).toLowerCase() + gap.remedy.slice(1);
    yield (isModeOn && isTotal ? error : note)(null, text, remedy);
  }
}

export function twoNodesText({ twoNodeGaps }: Site): string | null {
  return twoNodeGaps ? "each of the two nodes has a device with which to fence the other" : null;
}
