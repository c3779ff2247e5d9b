/** The model's steps for power, restarts of the policy-engine, and backups. */
import { type NodeId, peerOf } from "./log.ts";
import type { ModelMutation } from "./mutations.ts";
import {
  type Model,
  type Node,
  STARTED_ENGINE,
  type State,
  type Store,
  allowsFault,
  withFault,
  withNode,
} from "./state.ts";

export function machineSteps(model: Model, state: State, id: NodeId): void {
  const { mutation } = model;
  const node = state.nodes[id];
  if (node.isCutPending) {
    const hit = mutation === "storage-fencing-counts" ? node : poweredOff(node);
    model.step(withNode(state, id, { ...hit, isCutPending: false }), id, "is hit by the fencing");
  }
  if (!node.isOn) model.step(withNode(state, id, { ...node, isOn: true }), id, "boots");
  if (node.isOn && allowsFault(model, state, "power-cut"))
    model.step(withNode(withFault(state), id, poweredOff(node)), id, "loses power");
  if (node.isOn && allowsFault(model, state, "restart")) {
    const restarted = withRestartedEngine(node, mutation);
    model.step(withNode(withFault(state), id, restarted), id, "restarts its policy-engine");
  }
  if (node.backup !== null) {
    model.step(restored(state, id, node.backup), id, "is restored from the backup");
  } else if (allowsFault(model, state, "restore")) {
    // The backup counts as the fault, and that fault's number identifies the later stale period
    const backup = { ...node.store, staleId: state.faults + 1 };
    model.step(withNode(withFault(state), id, { ...node, backup }), id, "is backed up");
  }
}

export function withRestartedEngine(node: Node, mutation: ModelMutation | null): Node {
  const hasOldResult = mutation === "old-result-counts" && node.engine.fencing === "readOff";
  return { ...node, engine: STARTED_ENGINE, hasOldResult };
}

function poweredOff(node: Node): Node {
  if (!node.isOn) return node;
  return {
    ...withRestartedEngine(node, null),
    isOn: false,
    boot: node.boot + 1,
    hasMetPeer: false,
  };
}

/**
 * Restores the store, and keeps the boot id if the machine is on. The node knows that the store is
 * stale, and its peer rejects its earlier messages by their write count (docs/adr/0025). A write
 * that neither store holds now is beyond any protocol, and no longer counts as acknowledged.
 */
function restored(state: State, id: NodeId, store: Store): State {
  const node = { ...withRestartedEngine(state.nodes[id], null), store, backup: null };
  const surviving = store.log.writes | state.nodes[peerOf(id)].store.log.writes;
  return {
    ...withNode(state, id, node),
    delayed: state.delayed?.to === id ? state.delayed : null,
    acknowledged: state.acknowledged & surviving,
  };
}
