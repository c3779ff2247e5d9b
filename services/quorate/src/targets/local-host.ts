/** Lets the command plan and validate a change itself, and store it with the basic CIB calls. */
import { askAgents, reviewChange } from "@quorate/agent-discovery";
import {
  type Cib,
  type CibVersion,
  type DcWork,
  UNREPORTED_WORK,
  type XmlElement,
  attribute,
  configuredNodes,
  requireLoadableSize,
  touchedPart,
} from "@quorate/cib";
import { type Cli, CommandFailure, exitOfCode, fetchCib, writeWarnings } from "@quorate/cli";
import type { QuorateClient } from "@quorate/client";
import { type Issue, type QuorateError, isQuorateError } from "@quorate/core";
import {
  type ChangeHost,
  type Facts,
  type Intent,
  type LiveCluster,
  type Plan,
  edit,
  orRefusal,
  plan,
  replacementBy,
} from "@quorate/operations";
import { type ClusterState, readState } from "@quorate/scheduler";
import { fencingWarnings } from "@quorate/fencing-gateway";
import { changeConflicts } from "@quorate/health";
import { sleep } from "@quorate/runtime/timer";
import type { Target } from "./cib-target.ts";
import { fetchNodeEvidence } from "./node-evidence.ts";
import { predictOutages } from "./outage-warnings.ts";
import { hasNode } from "./planned-by-command.ts";
import { isRunByAgent } from "./run-by-agent.ts";
import { warnOfHolds } from "./hold-warnings.ts";
import { environmentWith, witnessesAmong } from "./witnesses.ts";

export type PlanOnCib = Plan & { readonly before: Cib };

/** A plan lacks a property only if the user has asked to remove it. */
const AS_PLANNED = { exact: true } as const;

/** With `validates`, the agents of a running cluster validate the parameters that have changed. */
export function localHost(
  cli: Cli,
  { client, file }: Target,
  { validates }: { readonly validates: boolean },
): ChangeHost {
  const { environment } = cli;
  const isLive = file === null;
  let witnesses: readonly string[] = [];
  return {
    live: hasNode(client) ? liveCluster(client) : undefined,
    async read(attempt) {
      const cib = await fetchCib(client, { latest: attempt > 1 && isLive });
      if (isLive) witnesses = await witnessesAmong(cli, cib.root);
      return cib;
    },
    factsOf: (cib) => factsOf(cli, cib),
    advise: async (definitions) => (await askAgents(environment, definitions)).advice,
    fencingWarnings: (root) => fencingWarnings(root, undefined, witnesses),
    conflicts: (change) => changeConflicts(change, environment.wallMs()),
    outages: (change) => predictOutages(cli, change.before, change),
    async review(before, { root: after, changes }, dryRun) {
      if (isLive) for (const { xml } of changes) requireLoadableSize(xml);
      const part = touchedPart({ before, after });
      const evidence = await fetchNodeEvidence(client, part);
      const change = { ...part, isLive, validates: validates && isLive, mayWrite: !dryRun };
      const findings = await reviewChange(environmentWith(cli, witnesses), {
        ...change,
        ...evidence,
      });
      if (findings.some((one) => one.severity === "error" || one.mistake !== undefined))
        await refuseIfForbidden(client, after);
      return [...(isLive ? await unknownNodes(client, before, after) : []), ...findings];
    },
    store: (changes, transient) => store(cli, client, { changes, transient }),
  };
}

/**
 * Plans without validation, for a command that looks at the result before it changes anything.
 * @throws CommandFailure if an intent is refused
 */
export function planIntents(cli: Cli, cib: Cib, intents: readonly Intent[]): PlanOnCib {
  const planned = orRefusal(() => plan(edit(cib.root, intents, factsOf(cli, cib))));
  if (planned.ok) return { ...planned.value, before: cib };
  throw failureOf(planned.error);
}

export async function storePlan(cli: Cli, planned: PlanOnCib): Promise<void> {
  const client = await cli.client();
  await store(cli, client, planned);
  const outages = hasNode(client) ? await predictOutages(cli, planned.before, planned) : [];
  writeWarnings(cli, [...planned.warnings, ...outages]);
  await warnOfHolds(cli, client);
}

/**
 * Replaces the configuration, and returns the new version. Returns null if another client has
 * changed the CIB since `root` was read.
 */
export async function replaceCib(
  cli: Cli,
  client: QuorateClient,
  root: XmlElement,
): Promise<CibVersion | null> {
  try {
    return (await client.cibApply(replacementBy(root), cli.environment.user, AS_PLANNED)).version;
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_CIB_STALE") return null;
    throw error;
  }
}

/** As on a node, a missing right is reported before any mistake in the change. */
export async function refuseIfForbidden(client: QuorateClient, root: XmlElement): Promise<void> {
  await client
    .cibCheck({ operations: [replacementBy(root)], calls: [] })
    .catch((error: unknown) => {
      if (isQuorateError(error) && error.code === "QUORATE_FORBIDDEN") throw error;
    });
}

export function failureOf({ code, message }: QuorateError): CommandFailure {
  return new CommandFailure(exitOfCode(code), message, code);
}

/** A user who may read only a part of the CIB gets no answer. */
export function dcWorkOf(client: QuorateClient): Promise<DcWork | null> {
  return client.dcWork().catch((error: unknown) => {
    if (isQuorateError(error) && error.code === "QUORATE_FORBIDDEN") return UNREPORTED_WORK;
    throw error;
  });
}

function liveCluster(client: QuorateClient): LiveCluster {
  return {
    work: () => dcWorkOf(client),
    authorize: ({ changes }) => client.cibCheck({ operations: changes, calls: [] }),
    nowMs: () => performance.now(),
    pause: (ms) => sleep(ms),
  };
}

export function factsOf({ environment }: Cli, cib: Cib): Facts {
  const nowMs = environment.wallMs();
  let state: ClusterState | undefined;
  return {
    nowMs,
    isByAgent: isRunByAgent({ environment }),
    state: () => (state ??= readState(cib, nowMs)),
  };
}

async function store(
  { environment }: Cli,
  client: QuorateClient,
  { changes, transient }: Pick<Plan, "changes" | "transient">,
): Promise<CibVersion | null> {
  let version: CibVersion | null = null;
  for (const change of changes)
    ({ version } = await client.cibApply(change, environment.user, AS_PLANNED));
  for (const setting of transient) await client.setAttribute({ ...setting, value: null });
  return version;
}

/**
 * Rejects `node` statements for nodes that are not in the cluster. Such statements are often copied
 * from a how-to. Nodes are added with `quorate join`, not through the CIB.
 */
async function unknownNodes(
  client: QuorateClient,
  before: XmlElement,
  after: XmlElement,
): Promise<Issue[]> {
  const nameOf = (node: XmlElement): string => attribute(node, "uname") ?? "";
  const known = new Set(configuredNodes(before).map(nameOf));
  const added = configuredNodes(after).filter((node) => !known.has(nameOf(node)));
  if (added.length === 0) return [];
  const members = (await client.status()).nodes.map(({ name }) => name);
  return added
    .filter((node) => !members.includes(nameOf(node)))
    .map((node) => {
      const message = `unknown node ${nameOf(node)}: the cluster has ${members.join(", ")}`;
      return { severity: "error", path: "", place: node.place, message };
    });
}
