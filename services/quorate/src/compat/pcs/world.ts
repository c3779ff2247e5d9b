/** Supplies a pcs command with the clock, the scheduler and the patch algorithm. Pure. */
import { type XmlElement, makeCib } from "@quorate/cib";
import { endOfLifetime } from "@quorate/cli";
import { ok } from "@quorate/core";
import type { PcsWorld } from "@quorate/dialects";
import { type ClusterState, readState, simulateGraph } from "@quorate/scheduler";
import { planTransition } from "@quorate/policy-engine";
import { applyPatch } from "../pacemaker/diff/apply-patch.ts";
import { makePatch } from "../pacemaker/diff/make-patch.ts";
import type { MachineFacts } from "./machine-facts.ts";

export function pcsWorld(
  facts: MachineFacts,
  moment: Pick<PcsWorld, "isLive" | "isSettled" | "nowMs">,
): PcsWorld {
  const { nowMs } = moment;
  const states = new WeakMap<XmlElement, ClusterState>();
  return {
    ...facts,
    ...moment,
    endOf: (duration) => endOfLifetime(duration, nowMs),
    state(root) {
      const state = states.get(root) ?? readState(makeCib(root), nowMs);
      states.set(root, state);
      return state;
    },
    simulate(root) {
      const cib = makeCib(root);
      const decision = planTransition(cib, nowMs, "acted");
      const actions = decision.actions.filter(({ blocked }) => !blocked);
      return { actions, after: simulateGraph(cib, decision, nowMs).after.root };
    },
    patch(target, { from, to }) {
      const patch = makePatch(from, to, { versions: false });
      return patch === null ? ok(target) : applyPatch(target, patch);
    },
  };
}
