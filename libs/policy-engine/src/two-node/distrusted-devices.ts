/**
 * Remembers the fence devices that reported the peer as off while it kept sending heartbeats. The
 * node may have no leader at that time, so it first stores the devices locally, and commits them
 * once it can. A DC on this node avoids them at once, and any other DC after the commit. Source:
 * docs/adr/0029-two-nodes.md, rule 4.
 */
import type { BootId, MonotonicMs, NodeName, Time } from "@quorate/core";
import { type Command, ownAlarm } from "@quorate/replica";
import {
  DISPROVED_ATTRIBUTE,
  disprovedDevices,
  disprovedDevicesText,
} from "../fence-state/disproved-devices.ts";
import type { TwoNodeContext } from "./context.ts";

type Report = Extract<Command, { readonly kind: "alarm" | "attribute" }>;

/** The pause before a report is submitted again. It exceeds the timeout of a request. */
const RETRY_MS = 11_000;

export class DistrustedDevices {
  readonly #context: TwoNodeContext;
  #reportedAtMs: MonotonicMs = Number.NEGATIVE_INFINITY;

  constructor(context: TwoNodeContext) {
    this.#context = context;
  }

  /** Returns the ids of the devices that must not fence this boot of the peer. */
  of(bootId: BootId | null): readonly string[] {
    const { distrusted } = this.#context.store;
    return distrusted?.bootId === bootId ? distrusted.devices : [];
  }

  /** Returns the ids of the devices that must not fence the current boot of `target`. */
  ofNode(target: NodeName): readonly string[] {
    const { config, replica } = this.#context;
    const bootId = replica.nodes.get(target)?.bootId ?? null;
    return bootId === null || target === config.node ? [] : this.of(bootId);
  }

  add(bootId: BootId | null, devices: readonly string[]): void {
    this.#context.store.distrust({ bootId, devices: [...this.of(bootId), ...devices] });
  }

  /** Returns the commands that add the devices to the log. Call only while a leader is known. */
  unreported(peer: NodeName, { nowMs, wallMs: atMs }: Time): readonly Report[] {
    const { config, replica } = this.#context;
    const { condition, bootId = null } = replica.nodes.get(peer) ?? {};
    const ids = this.of(bootId);
    const mayBeFenced = condition === "member" || condition === "lost" || condition === "fencing";
    if (ids.length === 0 || bootId === null || !mayBeFenced) return [];
    const known = disprovedDevices(replica, peer);
    if (ids.every((id) => known.has(id)) || nowMs - this.#reportedAtMs < RETRY_MS) return [];
    this.#reportedAtMs = nowMs;
    const devices = ids.join(",");
    const reason = "it still sent heartbeats although it was reported as off";
    const message =
      `${config.node} tried to fence ${peer}, but ${reason}. No resource was started twice. ` +
      `No longer trusted to fence it: ${devices}. Check the wiring and the host map, then ` +
      `reboot ${peer}.`;
    return [
      {
        kind: "alarm",
        atMs,
        requestId: `disproved/${bootId}/${devices}`,
        ...ownAlarm("fencing.contradicted", { reason, devices, bootId }),
        severity: "critical",
        node: peer,
        resource: null,
        message,
      },
      {
        kind: "attribute",
        atMs,
        requestId: `disproved/${config.session}/${Math.round(nowMs)}`,
        node: peer,
        name: DISPROVED_ATTRIBUTE,
        value: disprovedDevicesText(bootId, [...new Set([...known, ...ids])]),
      },
    ];
  }
}
