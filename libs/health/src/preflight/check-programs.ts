/** Checks that agents, and the programs they call, are installed wherever they may run. */
import {
  type DistributionFamily,
  NATS_SERVER_REMEDY,
  installCommand,
  isOutdatedNatsServer,
  outdatedNatsServerText,
} from "@quorate/core";
import { mayRunOn } from "./allowed-nodes.ts";
import { pacemakerFault } from "./check-pacemaker.ts";
import { isFailedStart } from "./check-starts.ts";
import { type Fault, error, note, warning } from "./fault.ts";
import type { Site } from "./preflight-input.ts";
import type { AgentNeed } from "./resource-needs.ts";
import { lustreFindings } from "./lustre-findings.ts";
import { neededTools, nfsFindings, toolRemedy, toolText } from "./setup-findings.ts";

const NO_PERL =
  "/usr/bin/perl or its module POSIX is missing: Quorate's IPaddr2 and Filesystem agents " +
  "need Perl, and so does every agent that calls a tool such as crm_attribute";

export function* checkAgents({ needs, workers, prerequisitesOf }: Site): Iterable<Fault> {
  const awaitsPath = (id: string, path: string): boolean =>
    (prerequisitesOf?.(id) ?? []).some(({ kind, name, mayCreate }) =>
      kind === "directory"
        ? path.startsWith(`${name}/`)
        : path.startsWith("/") && mayCreate?.(path),
    );
  for (const { node, family, agents, starts } of workers) {
    // A program with a path may be on a shared disk. The check of each start knows that
    const isExcused = (id: string): boolean =>
      starts.some((start) => start.resource === id && !isFailedStart(start));
    for (const { agent, isThere, missing } of agents) {
      const users = needs.agents.filter((one) => one.name === agent && mayRunOn(one, node));
      const resources = users.map(({ resource }) => resource);
      if (!isThere && users[0] !== undefined) {
        const text = `${users[0].resource} needs ${agent}, which is not installed`;
        yield { ...error(node, text, packageOf(family, users[0])), prevents: resources };
      }
      for (const { name, package: debian } of missing) {
        const prevents = resources.filter((id) => !name.includes("/") || !isExcused(id));
        if (prevents.length === 0) continue;
        const text = `${agent} needs the program ${name}, which is not installed`;
        const remedy = debian === null ? `install ${name}` : installCommand(family, debian);
        yield prevents.every((id) => awaitsPath(id, name))
          ? note(node, `${name} was not checked: it may appear when another resource starts`, null)
          : { ...error(node, text, remedy), prevents };
      }
    }
  }
}

/** Checks the tools that resource agents call, their units, and their lines in /etc/fstab. */
export function* checkAgentSetup({ needs, workers }: Site): Iterable<Fault> {
  const findings = [
    ...nfsFindings(needs.agents, workers),
    ...lustreFindings(needs.agents, workers),
  ];
  for (const { summary, remedy } of findings) yield error(null, summary, remedy);
  for (const facts of workers) {
    const { node, family, system, bootStarts, unitHazards } = facts;
    if (system?.hasPerl === false)
      yield warning(node, NO_PERL, installCommand(family, "perl-base"));
    for (const tool of neededTools(needs.agents, [facts]))
      yield error(node, `${tool.resource} needs ${toolText(tool)}`, toolRemedy(tool));
    for (const { resource, text, remedy } of bootStarts)
      yield warning(node, `${resource} can start at boot, outside the cluster: ${text}`, remedy);
    for (const { agent, text, remedy } of unitHazards) {
      const user = needs.agents.find(({ name }) => name === agent);
      if (user) yield warning(node, `${user.resource}: ${text}`, remedy);
    }
  }
}

/** Checks the programs that matter on every node. Any can become the DC, and run alert agents. */
export function* checkNodePrograms({ reported }: Site): Iterable<Fault> {
  for (const { node, alertAgents, natsVersion, pacemaker } of reported) {
    for (const { path, isThere } of alertAgents.filter(({ isExecutable }) => !isExecutable)) {
      yield isThere
        ? error(node, `the alert agent ${path} is not executable`, `chmod +x ${path}`)
        : error(node, `there is no alert agent ${path}`, "copy it from a node that has it");
    }
    if (natsVersion !== null && isOutdatedNatsServer(natsVersion))
      yield warning(node, outdatedNatsServerText(natsVersion), NATS_SERVER_REMEDY);
    const fault = pacemakerFault(pacemaker);
    if (fault !== null) yield { node, ...fault };
  }
}

export function programsText({ needs }: Site): string | null {
  const { size } = new Set(needs.agents.map(({ name }) => name));
  if (size === 1) return "1 agent is installed, with the programs that it calls";
  return size === 0 ? null : `${size} agents are installed, with the programs that they call`;
}

function packageOf(family: DistributionFamily, { standard, provider, type }: AgentNeed): string {
  if (standard !== "ocf") return `install the package of ${type}`;
  if (provider === "heartbeat") return installCommand(family, "resource-agents");
  return `copy the agent from a node that has it`;
}
