/** ActionService.ApplyConfiguration: makes the cluster's definitions equal to those of a text. */
import { seesSecrets } from "@quorate/access";
import {
  type Cib,
  type XmlElement,
  configChangeText,
  configurationOf,
  epochText,
  equalElements,
  makeCib,
  withSection,
} from "@quorate/cib";
import { QuorateError, stopWaitSeconds } from "@quorate/core";
import {
  type Intent,
  type Prepared,
  haveSameDefinitions,
  performChange,
  replacementBy,
} from "@quorate/operations";
import { editableInput } from "@quorate/policy-engine";
import { type Replica, configurationAt, isOpenRun, isSameEpoch, runTitle } from "@quorate/replica";
import {
  type ApplyConfigurationRequestProto,
  type ApplyConfigurationResponseProto,
  cibVersionFromProto,
  cibVersionToProto,
} from "@quorate/wire";
import { compareConfigurations } from "../history/compare-versions.ts";
import { agentEnvironment } from "../inspect/agent-calls.ts";
import { UNKNOWN_AGENTS } from "../node/agent-secrets.ts";
import { type HostParts, type NodeHost, nodeHost } from "./node-host.ts";
import type { Application } from "./plan-application.ts";

type Request = ApplyConfigurationRequestProto;
type Planning = (cib: Cib, intents: readonly Intent[]) => Promise<Application>;

export async function applyConfiguration(
  parts: HostParts,
  request: Request,
  call: object,
): Promise<ApplyConfigurationResponseProto> {
  const host = nodeHost(parts, call, request.by);
  const base = await host.latest();
  if (!seesSecrets(base, host.caller))
    throw new QuorateError(
      "QUORATE_FORBIDDEN",
      "only a caller who may read the secrets can compare a configuration",
    );
  const expected = request.expected ? cibVersionFromProto(request.expected) : base.version;
  if (!isSameEpoch(expected, base.version)) {
    const versions = `${epochText(base.version)} now, not ${epochText(expected)}`;
    throw new QuorateError("QUORATE_CIB_STALE", `the configuration has version ${versions}`);
  }
  const reviewed = request.reviewed ? cibVersionFromProto(request.reviewed) : base.version;
  if (!isSameEpoch(reviewed, base.version))
    requireSameDefinitions(configurationAt(parts.engine.replica, reviewed), base);
  const plan = planning(parts, host, request);
  const first = await plan(base, []);
  const { configuration, actions, kept, warnings, obstacles } = first;
  const differences = await differencesOf(parts, base, first);
  const stores = (configuration !== null || obstacles.length > 0) && !request.dryRun;
  const waitSeconds = stopWaitSeconds(request.waitSeconds ?? undefined);
  const prepare = async (before: Cib, intents: readonly Intent[]): Promise<Prepared> => {
    // The version would not show that a node has joined
    if (equalElements(configurationOf(before.root), configurationOf(base.root)))
      return preparedFrom(before, first);
    requireSameDefinitions(configurationOf(base.root), before);
    return preparedFrom(before, await plan(before, intents));
  };
  const done = stores
    ? await performChange(
        { intents: [], refuses: "nothing", dryRun: false, planner: { prepare, waitSeconds } },
        // The new document shares no element with the old one, so a thread must compare them
        { ...host, store: (changes, transient) => host.store(changes, transient) },
      )
    : null;
  return {
    base: cibVersionToProto(base.version),
    version: done?.version ? cibVersionToProto(done.version) : null,
    differences: [...differences],
    actions: [...actions],
    kept: [...kept],
    warnings: [...warnings],
    obstacles: [...obstacles],
    exact: request.exact ?? null,
  };
}

function requireSameDefinitions(earlier: XmlElement | null, { root }: Cib): void {
  if (earlier !== null && haveSameDefinitions({ before: withSection(root, earlier), after: root }))
    return;
  const message = "another client has changed a definition meanwhile. Review the differences again";
  throw new QuorateError("QUORATE_UNSAFE", message);
}

function planning(
  { engine, reviewer, config, witnesses, nodeAddresses }: HostParts,
  { caller }: NodeHost,
  request: Request,
): Planning {
  const { text, prune, allowRestart, dryRun } = request;
  const name = request.name ?? "the text";
  const options = {
    prune,
    allowRestart,
    force: request.force === true,
    exact: request.exact === true,
    dryRun,
  };
  const job = { text, name, ...options, caller, agents: agentEnvironment(config) };
  return async (cib, intents) => {
    const { root } = editableInput({ ...engine.replica, cib });
    const input = makeCib(withSection(root, configurationOf(cib.root)));
    const planned = await reviewer.run("application", input, {
      ...job,
      intents,
      witnesses: witnesses(),
      nodeAddresses: nodeAddresses(),
    });
    if (planned.configuration === null) return planned;
    return { ...planned, obstacles: [...unfinishedWork(engine.replica), ...planned.obstacles] };
  };
}

function unfinishedWork({ run, drills }: Replica): readonly string[] {
  if (run !== null && isOpenRun(run))
    return [`a ${runTitle(run)} has not ended. Wait for it, or abort it`];
  return drills.current === null ? [] : ["a fence drill is in progress. Wait for it"];
}

/** @throws QuorateError QUORATE_UNSAFE */
function preparedFrom(before: Cib, { configuration, summary, obstacles }: Application): Prepared {
  if (obstacles.length > 0)
    throw new QuorateError("QUORATE_UNSAFE", [...obstacles, "the file was not applied"].join("\n"));
  const root = configuration === null ? before.root : withSection(before.root, configuration);
  const changes = configuration === null ? [] : [replacementBy(root)];
  const outcome = { warnings: [], pairs: [], moves: [], cleared: [], transient: [] };
  return { ...outcome, before, root, changes, summary, issues: [] };
}

async function differencesOf(
  { agentSecrets = UNKNOWN_AGENTS }: HostParts,
  { root }: Cib,
  { configuration: to, summary }: Application,
): Promise<readonly string[]> {
  if (to === null) return [];
  const { changes } = await compareConfigurations(
    { from: configurationOf(root), to },
    agentSecrets,
  );
  return changes.length === 0 ? summary : changes.map(configChangeText);
}
