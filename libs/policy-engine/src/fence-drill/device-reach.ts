/**
 * Tests, before anything is switched, that two nodes can read each device. The first will send the
 * `off`, and may be the very machine that loses power. The second can then send the `on`.
 */
import type { NodeName } from "@quorate/core";
import type { FenceDevice } from "@quorate/fencing-gateway";
import { GatewaySelection } from "../dc/fencing/gateway-selection.ts";
import type { DrillAnswer, DrillRequests, Situation } from "./drill-requests.ts";

export type Reach =
  | { readonly kind: "testing" }
  | { readonly kind: "reached"; readonly gateways: readonly NodeName[] }
  | { readonly kind: "unreached"; readonly why: string };

export class DeviceReach {
  readonly #target: NodeName;
  readonly #devices: readonly FenceDevice[];
  readonly #requests: DrillRequests;
  readonly #answers: DrillAnswer[] = [];

  constructor(target: NodeName, devices: readonly FenceDevice[], requests: DrillRequests) {
    this.#target = target;
    this.#devices = devices;
    this.#requests = requests;
  }

  advance(situation: Situation): Reach {
    const answer = this.#requests.takeAnswer(situation);
    if (answer !== null) this.#answers.push(answer);
    if (this.#requests.isBusy) return { kind: "testing" };
    const gateways: NodeName[] = [];
    for (const device of this.#devices) {
      const answers = this.#answers.filter((one) => one.device === device);
      const readers = answers.filter(({ powered }) => powered === true);
      if (readers.length < 2) return this.#askNext(device, answers, situation);
      gateways.push(readers[0]!.gateway);
    }
    return { kind: "reached", gateways };
  }

  #askNext(device: FenceDevice, answers: readonly DrillAnswer[], situation: Situation): Reach {
    const target = this.#target;
    if (answers.some(({ powered }) => powered === false)) {
      const why = `${device.id} reports that it is off, although it is running. Check the cabling`;
      return { kind: "unreached", why };
    }
    const { state: replica, reachable } = situation;
    const members = reachable.filter((node) => !answers.some(({ gateway }) => gateway === node));
    const first = answers.find(({ powered }) => powered === true)?.gateway;
    const query = { replica, target, devices: [device], node: reachable[0]!, members, busy: [] };
    // A ban says who may fence with a device. It does not keep a survivor from restoring the power
    const gateway =
      new GatewaySelection().choose(query) ?? (first === undefined ? undefined : members[0]);
    if (gateway !== undefined) {
      this.#requests.send({ action: "status", device, gateway }, situation);
      return { kind: "testing" };
    }
    const failed = answers.findLast(({ powered }) => powered === null);
    const detail = failed === undefined ? "" : ` (${failed.gateway}: ${failed.detail})`;
    const why =
      first === undefined
        ? `no other node can read its power through ${device.id}${detail}`
        : `only ${first} can use ${device.id}${detail}. If a swapped cable switched off ` +
          `${first}, no node could switch it on again`;
    return { kind: "unreached", why };
  }
}
