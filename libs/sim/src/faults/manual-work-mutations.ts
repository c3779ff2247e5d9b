/** The deliberate bugs that a fallible administrator exposes. Each removes one rule. */
import { type Cib, child } from "@quorate/cib";
import {
  type Blocking,
  DefinitionTracker,
  FAILED_STOP_RULES,
  RECHECK_META,
} from "@quorate/executor";
import { GRAPH_PASSES, MemberChanges } from "@quorate/policy-engine";
import {
  type Replica,
  changeNodeState,
  withTransientAttributes,
  transientAttributes,
} from "@quorate/replica";
import { SYSTEM_SHUTDOWN } from "@quorate/scheduler";
import type { Action } from "@quorate/transition";
import { type Undo, replace } from "./patch-methods.ts";

export type ManualWorkMutation =
  | "definitions-forgotten"
  | "maintenance-not-probed"
  | "former-holder-not-stopped"
  | "spare-stop-fences"
  | "possible-copy-wins"
  | "removal-unchecked"
  | "stopped-node-fenced"
  | "typo-fences"
  | "untying-forgotten"
  | "crash-forgotten";

interface ManualWorkFault {
  readonly fault: string;
  readonly profile: null;
  readonly sites: true;
  readonly patch?: () => Undo;
}

interface Mutated {
  mutated(mutation: ManualWorkMutation): boolean;
}

const OF_SITES = { profile: null, sites: true } as const;

export const MANUAL_WORK_FAULTS: Readonly<Record<ManualWorkMutation, ManualWorkFault>> = {
  "definitions-forgotten": {
    ...OF_SITES,
    fault: "probes and stops use only the configured definition",
    patch: () => replace(DefinitionTracker, "of", () => () => []),
  },
  "maintenance-not-probed": { ...OF_SITES, fault: "the end of a maintenance probes nothing" },
  "former-holder-not-stopped": {
    ...OF_SITES,
    fault: "a holder that is found stopped after a maintenance gets no stop",
    patch: () =>
      withMeta((meta) => (RECHECK_META in meta ? { ...meta, [RECHECK_META]: "0" } : meta)),
  },
  "spare-stop-fences": {
    ...OF_SITES,
    fault: "a spare is fenced if its stop fails after a failed probe",
    patch: () => withoutBlocking("always"),
  },
  "possible-copy-wins": {
    ...OF_SITES,
    fault: "the confirmed copy is stopped for one whose probe has failed",
  },
  "removal-unchecked": {
    ...OF_SITES,
    fault: "a stopped node is removed or replaced although it holds resources",
    patch: () =>
      replace(
        MemberChanges,
        "decide",
        (original) =>
          function (this: MemberChanges, command, known, nowMs) {
            const ledger = { ...known.replica.ledger, holders: new Map() };
            const replica = { ...known.replica, ledger };
            return original.call(this, command, { ...known, replica }, nowMs);
          },
      ),
  },
  "stopped-node-fenced": {
    ...OF_SITES,
    fault: "the end of a maintenance fences a stopped node that has left resources running",
  },
  "typo-fences": {
    ...OF_SITES,
    fault: "the rejected stop of a definition that has never run fences its node",
    patch: () => withoutBlocking("rejection"),
  },
  "untying-forgotten": { ...OF_SITES, fault: "the stops that an untying causes have no order" },
  "crash-forgotten": {
    ...OF_SITES,
    fault: "any user in maintenance holds the recovery from a crash",
  },
};

/** Call before a replica applies a command. */
export function spoilNotes({ notes }: Replica, world: Mutated): void {
  if (world.mutated("maintenance-not-probed"))
    for (const map of [notes.rechecks.primitives, notes.rechecks.nodes]) map.set = () => map;
  // The marks of stops look up single copies, and so still work
  if (world.mutated("possible-copy-wins")) notes.doubtful.values = () => new Map().values();
  if (world.mutated("crash-forgotten")) notes.crashed.set = () => notes.crashed;
  if (world.mutated("untying-forgotten"))
    Object.defineProperty(notes, "formerOrders", { get: () => [], set() {} });
}

/** Returns the input for the scheduler. */
export function spoiledInput(cib: Cib, world: Mutated): Cib {
  if (!world.mutated("stopped-node-fenced")) return cib;
  const stopped = (child(cib.root, "status")?.children ?? []).filter(
    ({ attributes }) => attributes["in_ccm"] === "false",
  );
  return stopped.reduce(
    (input, { attributes }) =>
      changeNodeState(input, attributes["uname"]!, (state) =>
        withTransientAttributes(
          state,
          new Map([...transientAttributes(state), [SYSTEM_SHUTDOWN, "1"]]),
        ),
      ),
    cib,
  );
}

/** Removes one row from the table of failed stops. */
export function withoutBlocking(name: Blocking): Undo {
  const rules = FAILED_STOP_RULES as (typeof FAILED_STOP_RULES)[number][];
  const at = rules.findIndex((rule) => rule.name === name);
  const removed = rules.splice(at, 1);
  return () => void rules.splice(at, 0, ...removed);
}

/** Changes the meta attributes of every action, once the DC has marked it. */
function withMeta(change: (meta: Action["meta"]) => Action["meta"]): Undo {
  const pass = GRAPH_PASSES.find(({ name }) => name === "mark operations in doubt")!;
  const original = pass.apply;
  const apply: typeof original = (plan, context) => {
    const next = original(plan, context);
    if (!("graph" in next)) return next;
    const actions = next.graph.actions.map((one) => ({ ...one, meta: change(one.meta) }));
    return { ...next, graph: { ...next.graph, actions } };
  };
  Object.assign(pass, { apply });
  return () => void Object.assign(pass, { apply: original });
}
