/**
 * Checks that agents, and the programs they call, are installed on every node that may run them.
 */
import { type DistributionFamily, installCommand } from "@quorate/core";
import { familyOfNode } from "./check-system.ts";
import { type FenceAgentFacts, TIMED_OUT } from "./node-facts.ts";
import type { AgentNeed, FenceDeviceNeed, PreflightNeeds } from "./resource-needs.ts";
import { mayRunOn } from "./allowed-nodes.ts";
import { type PreflightInput, reportedFacts, workers } from "./preflight-input.ts";
import type { CheckRow } from "./report-row.ts";

export function checkPrograms(input: PreflightInput): readonly CheckRow[] {
  return [
    ...agentRows(input),
    ...wrongToolRows(input),
    ...enabledUnitRows(input),
    ...unitHazardRows(input),
    ...fenceAgentRows(input),
    ...alertAgentRows(input),
  ];
}

function agentRows(input: PreflightInput): readonly CheckRow[] {
  return workers(input).flatMap(({ node, facts }) =>
    facts.agents.flatMap(({ agent, isThere, missing }) => {
      if (isThere && missing.length === 0) return [];
      const users = input.needs.agents.filter((one) => one.name === agent && mayRunOn(one, node));
      const [user] = users;
      if (user === undefined) return [];
      const prevents = users.map(({ resource }) => resource);
      if (!isThere) {
        const text = `${user.resource} needs ${agent}, which is not installed`;
        const remedy = packageOf(familyOfNode(facts), user);
        return [{ ...row(node, "error", text, remedy), prevents }];
      }
      // A program with a path may be on a shared disk. The check of each start knows that
      const isExcused = (id: string): boolean =>
        facts.starts?.some(
          ({ resource, outcome }) =>
            resource === id && outcome !== "failed" && outcome !== "rejected",
        ) === true;
      return missing.flatMap(({ name, package: debian }) => {
        const affected = prevents.filter((id) => !name.includes("/") || !isExcused(id));
        if (affected.length === 0) return [];
        const text = `${agent} needs the program ${name}, which is not installed`;
        const remedy =
          debian === null ? `install ${name}` : installCommand(familyOfNode(facts), debian);
        return { ...row(node, "error", text, remedy), prevents: affected };
      });
    }),
  );
}

function wrongToolRows(input: PreflightInput): readonly CheckRow[] {
  return workers(input).flatMap(({ node, facts }) =>
    (facts.wrongTools ?? []).flatMap(({ agent, path, isThere }) => {
      const user = input.needs.agents.find((one) => one.name === agent && mayRunOn(one, node));
      if (user === undefined) return [];
      const fault = isThere ? "is Pacemaker's and does not reach Quorate" : "is not installed";
      const remedy = `/usr/lib/quorate/deploy/crm-tools/install.sh${isThere ? " --divert" : ""}`;
      return [row(node, "error", `${user.resource} needs ${path}, which ${fault}`, remedy)];
    }),
  );
}

/**
 * Reports systemd units that start a resource's daemon at boot. Checks every node except witnesses,
 * because a resource is probed even on nodes where it is not allowed to run.
 */
function enabledUnitRows(input: PreflightInput): readonly CheckRow[] {
  return workers(input).flatMap(({ node, facts }) =>
    (facts.enabledUnits ?? []).flatMap(({ agent, unit }) => {
      const user = input.needs.agents.find(({ name }) => name === agent);
      if (user === undefined) return [];
      const text = `${unit} is enabled: systemd starts it at boot, outside the control of the resource ${user.resource}`;
      return [row(node, "warning", text, `systemctl disable --now ${unit}`)];
    }),
  );
}

function unitHazardRows(input: PreflightInput): readonly CheckRow[] {
  return workers(input).flatMap(({ node, facts }) =>
    (facts.unitHazards ?? []).flatMap(({ agent, text, remedy }) => {
      const user = input.needs.agents.find(({ name }) => name === agent);
      return user === undefined ? [] : [row(node, "warning", `${user.resource}: ${text}`, remedy)];
    }),
  );
}

function packageOf(family: DistributionFamily, { standard, provider, type }: AgentNeed): string {
  if (standard !== "ocf") return `install the package of ${type}`;
  if (provider === "heartbeat") return installCommand(family, "resource-agents");
  return `copy the agent from a node that has it`;
}

/**
 * Checks the fence agents on all nodes, because any node, even a witness (vote-only node), may have
 * to fence another.
 */
function fenceAgentRows(input: PreflightInput): readonly CheckRow[] {
  return reportedFacts(input).flatMap(({ node, facts }) =>
    facts.fenceAgents.flatMap((one) => fenceAgentRow(input.needs, node, familyOfNode(facts), one)),
  );
}

function fenceAgentRow(
  { fenceDevices = [] }: PreflightNeeds,
  node: string,
  family: DistributionFamily,
  { agent, isThere, failure, missing }: FenceAgentFacts,
): readonly CheckRow[] {
  const isPlugin = agent.startsWith("external/");
  const install = installCommand(family, isPlugin ? "cluster-glue" : "fence-agents");
  const configured = fenceDevices.filter((one) => one.agent === agent);
  const devices = configured.filter(({ notOn }) => !notOn.includes(node));
  const disables = devices.map(({ id }) => id);
  if (!isThere) {
    const text = `${agent} is not installed: the node cannot fence others with it`;
    return [{ ...row(node, "error", text, install), disables }];
  }
  if (failure !== null) {
    const text = `${agent} does not run: ${failure}`;
    const found = row(node, "error", text, `${install}, or repair the agent`);
    // A fencing allows the agent more time than this check does
    return [failure === TIMED_OUT ? found : { ...found, disables }];
  }
  return missing.flatMap(({ parameter, path }) => {
    const usesDefault = ({ parameters }: FenceDeviceNeed): boolean =>
      !parameters.includes(parameter);
    if (configured.length > 0 && !configured.some(usesDefault)) return [];
    const text = `${agent} needs ${path}, which is not installed`;
    const found = row(node, "error", text, `install it, or set ${parameter} of the fence device`);
    return [{ ...found, disables: devices.filter(usesDefault).map(({ id }) => id) }];
  });
}

/**
 * Checks the alert agents on all nodes, because the DC runs alert agents and any node can become
 * the DC.
 */
function alertAgentRows(input: PreflightInput): readonly CheckRow[] {
  return reportedFacts(input).flatMap(({ node, facts }) =>
    facts.alertAgents
      .filter(({ isExecutable }) => !isExecutable)
      .map(({ path, isThere }) =>
        isThere
          ? row(node, "error", `the alert agent ${path} is not executable`, `chmod +x ${path}`)
          : row(
              node,
              "error",
              `there is no alert agent ${path}`,
              "copy it from a node that has it",
            ),
      ),
  );
}

function row(node: string, level: CheckRow["level"], text: string, remedy: string): CheckRow {
  return { check: "programs", node, level, text, remedy };
}
