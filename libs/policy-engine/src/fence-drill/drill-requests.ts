/** Sends the requests of one fence drill to the gateways, one at a time. */
import { clusterValue } from "@quorate/cib";
import type { Authority, NodeName } from "@quorate/core";
import { type FenceDevice, type FenceReply, requestTimes } from "@quorate/fencing-gateway";
import type { Replica } from "@quorate/replica";
import type { StepOutput } from "../io/step-output.ts";

/** The state in which a node acts for a drill. */
export interface Situation {
  readonly state: Replica;
  readonly authority: Authority;
  /** The members of the view whose heartbeats arrive, beginning with this node. */
  readonly reachable: readonly NodeName[];
}

export interface DrillOrder {
  readonly action: "off" | "on" | "status";
  readonly device: FenceDevice;
  readonly gateway: NodeName;
}

export interface DrillAnswer extends DrillOrder {
  /** The power as the device confirmed it, or null if it is unknown. */
  readonly powered: boolean | null;
  readonly detail: string;
}

export class DrillRequests {
  readonly #options: { readonly name: string; readonly target: NodeName; readonly out: StepOutput };
  #pending: (DrillOrder & { readonly fenceId: string }) | null = null;
  #answer: DrillAnswer | null = null;
  #count = 0;

  /** `name` is unique to the drill and this process. */
  constructor(options: { name: string; target: NodeName; out: StepOutput }) {
    this.#options = options;
  }

  get isBusy(): boolean {
    return this.#pending !== null;
  }

  send(order: DrillOrder, { state, authority }: Situation): void {
    const { name, target, out } = this.#options;
    const { action, device, gateway } = order;
    this.#count += 1;
    const fenceId = `${name}.${this.#count}`;
    this.#pending = { ...order, fenceId };
    const deviceTimeoutMs = clusterValue(state.cib, "stonith-timeout");
    const request = {
      authority,
      fenceId,
      action,
      target,
      targetBootId: state.nodes.get(target)?.bootId ?? null,
      devices: [device],
      ...requestTimes([device], { action, target, deviceTimeoutMs }),
      ...(action === "status"
        ? ({ checksPermission: true } as const)
        : // The boot may outlive a drill, so a later fencing must not take this result for its own
          ({ isUnshared: true } as const)),
    };
    out.effect({ kind: "fenceRequest", gateway, request });
  }

  onReply({ fenceId, outcome, powered, detail }: FenceReply): void {
    const order = this.#pending;
    if (order?.fenceId !== fenceId) return;
    const confirmed = order.action === "status" ? powered : order.action === "on";
    this.#pending = null;
    this.#answer = { ...order, powered: outcome === "succeeded" ? confirmed : null, detail };
  }

  /** Returns each answer once. A gateway that has fallen silent is not waited for. */
  takeAnswer({ reachable }: Situation): DrillAnswer | null {
    const order = this.#pending;
    if (order !== null && !reachable.includes(order.gateway)) {
      this.#pending = null;
      return { ...order, powered: null, detail: `${order.gateway} stopped responding` };
    }
    const answer = this.#answer;
    this.#answer = null;
    return answer;
  }
}
