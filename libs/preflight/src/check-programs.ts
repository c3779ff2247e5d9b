/**
 * Checks that agents, and the programs they call, are installed on every node that may run them.
 */
import type { FenceAgentFacts } from "./node-facts.ts";
import { mayRunOn } from "./allowed-nodes.ts";
import { type PreflightInput, reportedFacts, workers } from "./preflight-input.ts";
import type { PreflightRow } from "./report-row.ts";

export function checkPrograms(input: PreflightInput): readonly PreflightRow[] {
  return [
    ...agentRows(input),
    ...wrongToolRows(input),
    ...enabledUnitRows(input),
    ...unitHazardRows(input),
    ...fenceAgentRows(input),
    ...alertAgentRows(input),
  ];
}

function agentRows(input: PreflightInput): readonly PreflightRow[] {
  return workers(input).flatMap(({ node, facts }) =>
    facts.agents.flatMap(({ agent, isThere, missing }) => {
      const users = input.needs.agents.filter(({ name }) => name === agent);
      const user = users.find((one) => mayRunOn(one, node));
      if (user === undefined) return [];
      if (!isThere) {
        const text = `${user.resource} needs ${agent}, which is not installed`;
        return [row(node, "error", text, packageOf(user.standard, user.provider, user.type))];
      }
      return missing.map(({ name, package: debian }) => {
        const remedy = debian === null ? `install ${name}` : `apt install ${debian}`;
        return row(
          node,
          "error",
          `${agent} needs the program ${name}, which is not installed`,
          remedy,
        );
      });
    }),
  );
}

function wrongToolRows(input: PreflightInput): readonly PreflightRow[] {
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
function enabledUnitRows(input: PreflightInput): readonly PreflightRow[] {
  return workers(input).flatMap(({ node, facts }) =>
    (facts.enabledUnits ?? []).flatMap(({ agent, unit }) => {
      const user = input.needs.agents.find(({ name }) => name === agent);
      if (user === undefined) return [];
      const text = `${unit} is enabled: systemd starts it at boot, outside the control of the resource ${user.resource}`;
      return [row(node, "warning", text, `systemctl disable --now ${unit}`)];
    }),
  );
}

function unitHazardRows(input: PreflightInput): readonly PreflightRow[] {
  return workers(input).flatMap(({ node, facts }) =>
    (facts.unitHazards ?? []).flatMap(({ agent, text, remedy }) => {
      const user = input.needs.agents.find(({ name }) => name === agent);
      return user === undefined ? [] : [row(node, "warning", `${user.resource}: ${text}`, remedy)];
    }),
  );
}

function packageOf(standard: string, provider: string | null, type: string): string {
  if (standard !== "ocf") return `install the package of ${type}`;
  if (provider === "heartbeat") return "apt install resource-agents";
  return `copy the agent from a node that has it`;
}

/**
 * Checks the fence agents on all nodes, because any node, even a witness (vote-only node), may have
 * to fence another.
 */
function fenceAgentRows(input: PreflightInput): readonly PreflightRow[] {
  return reportedFacts(input).flatMap(({ node, facts }) =>
    facts.fenceAgents.flatMap((one) => fenceAgentRow(node, one)),
  );
}

function fenceAgentRow(
  node: string,
  { agent, isThere, failure, missing }: FenceAgentFacts,
): readonly PreflightRow[] {
  const isPlugin = agent.startsWith("external/");
  const install = isPlugin ? "apt install cluster-glue" : "apt install fence-agents";
  if (!isThere) {
    const text = `${agent} is not installed: the node cannot fence others with it`;
    return [row(node, "error", text, install)];
  }
  if (failure !== null) {
    return [
      row(node, "error", `${agent} does not run: ${failure}`, `${install}, or repair the agent`),
    ];
  }
  return missing.map(({ parameter, path }) => {
    const text = `${agent} needs ${path}, which is not installed`;
    return row(node, "error", text, `install it, or set ${parameter} of the fence device`);
  });
}

/**
 * Checks the alert agents on all nodes, because the DC runs alert agents and any node can become
 * the DC.
 */
function alertAgentRows(input: PreflightInput): readonly PreflightRow[] {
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

function row(
  node: string,
  level: PreflightRow["level"],
  text: string,
  remedy: string,
): PreflightRow {
  return { check: "programs", node, level, text, remedy };
}
