/**
 * Watches the networks of the floating addresses on this node, and publishes its report. While
 * nothing changes, a tick only compares a few values. Source: docs/adr/0053-attachment.md.
 */
import { type Cib, clusterValue, movesInForce } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import { isActiveOn } from "@quorate/replica";
import type { NetworkPorts, NetworkReading } from "../io/network-ports.ts";
import {
  ATTACHMENT_ATTRIBUTE,
  type AttachmentReport,
  NO_REPORT,
  type NetworkReport,
  moveKey,
  networkKey,
  parseAttachmentReport,
  stateOf,
} from "../node-state/attachment-report.ts";
import {
  Attachments,
  RANK,
  type Segment,
  attachmentGraceMs,
} from "../resource-state/attachment.ts";
import { type FloatingAddress, floatingAddresses } from "../resource-state/floating-addresses.ts";
import { AddressAnnouncer } from "./address-announcer.ts";
import { AttachmentGrace } from "./attachment-grace.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import { OutageFailures } from "./outage-failures.ts";
import type { CheckReplication } from "./replication-check.ts";
import { SuccessorCheck } from "./successor-check.ts";
import type { TaskContext } from "./task-context.ts";

export interface AttachmentPorts extends NetworkPorts {
  readonly checkReplication: CheckReplication;
}

/** From the worst to the best. A step up means that announcements may have been lost. */
const PROGRESS = ["absent", "no-carrier", "silent", "unprobed", "peers", "router"] as const;
const NO_REQUEST = JSON.stringify({ addresses: [], peers: [] });

export class AttachmentWatch {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  readonly #ports: AttachmentPorts;
  readonly #announcer: AddressAnnouncer;
  readonly #failures: OutageFailures;
  readonly #successor: SuccessorCheck;
  #graces = new Map<string, AttachmentGrace>();
  /** When the next grace period ends. */
  #graceEndsMs = Number.POSITIVE_INFINITY;
  #hasLostCarrier = false;
  #requestText = NO_REQUEST;
  /** Undefined until the first have arrived. The report of a previous process stands meanwhile. */
  #readings: readonly NetworkReading[] | null | undefined;
  /** The last report that this process has made, also without quorum. */
  #report: AttachmentReport | null = null;
  /** The inputs of the last update, or null if one is due. */
  #seen: { readonly cib: Cib; readonly hasQuorum: boolean } | null = null;
  #isStopped = false;

  constructor(context: TaskContext, attributes: AttributeWriter, ports: AttachmentPorts) {
    this.#context = context;
    this.#attributes = attributes;
    this.#ports = ports;
    this.#announcer = new AddressAnnouncer(context, ports.announce);
    this.#failures = new OutageFailures(context);
    this.#successor = new SuccessorCheck(context, ports.checkReplication, () => {
      this.#seen = null;
    });
  }

  /** True while this node has no carrier to its clients, or has lost their network. */
  get hasLostCarrier(): boolean {
    return this.#hasLostCarrier;
  }

  tick(): void {
    if (this.#isStopped) return;
    const { engine, timers } = this.#context;
    const { cib } = engine.replica;
    const hasQuorum = engine.connectedQuorum && this.#isMember;
    const isDue = timers.nowMs() >= this.#graceEndsMs || this.#successor.isDue;
    if (this.#seen?.cib !== cib || this.#seen.hasQuorum !== hasQuorum || isDue) {
      this.#seen = { cib, hasQuorum };
      this.#update(hasQuorum);
    }
    const mayAct = hasQuorum && engine.raftStatus.leader !== null;
    if (mayAct) this.#announcer.tick();
    this.#failures.tick(mayAct);
  }

  stop(): void {
    this.#isStopped = true;
    if (this.#requestText !== NO_REQUEST) this.#ports.watch({ addresses: [], peers: [] }, () => {});
  }

  /** False while the replica still describes this machine's previous boot. */
  get #isMember(): boolean {
    const { node, engine } = this.#context;
    const record = engine.replica.nodes.get(node);
    const bootId = engine.report?.bootId ?? record?.bootId;
    return record?.condition === "member" && record.bootId === bootId;
  }

  #update(hasQuorum: boolean): void {
    const { node, engine } = this.#context;
    const { cib, view } = engine.replica;
    const addresses = floatingAddresses(cib);
    const stored = this.#isMember ? this.#attributes.get(node, ATTACHMENT_ATTRIBUTE) : null;
    if (addresses.length === 0 && stored === null && this.#requestText === NO_REQUEST) return;
    const members = [...new Set([node, ...view.members.map((one) => one.node)])];
    const before = this.#report ?? parseAttachmentReport(stored);
    const observed = { ...before, networks: this.#observedNetworks(before) };
    const attachments = new Attachments(cib, members, new Map([[node, observed]]));
    this.#announcer.update(addresses);
    this.#hasLostCarrier = lacksCarrier(attachments, node);
    this.#graceEndsMs = Number.POSITIVE_INFINITY;
    if (this.#readings !== undefined || addresses.length === 0) {
      this.#noteReturns(attachments, before);
      if (this.#report === null && stored !== null && !hasQuorum)
        this.#failures.onRestartInOutage(addresses);
      this.#report = addresses.length === 0 ? NO_REPORT : this.#nextReport(attachments, hasQuorum);
      const value = addresses.length === 0 ? null : JSON.stringify(this.#report);
      if (this.#isMember && value !== stored)
        this.#attributes.set({ node, name: ATTACHMENT_ATTRIBUTE, value, dampenMs: 0 });
    }
    this.#request(addresses, attachments);
  }

  #request(all: readonly FloatingAddress[], { reports }: Attachments): void {
    const addresses = all.map(({ ip, nic, prefixLength }) => ({ ip, nic, prefixLength }));
    const others = [...reports].filter(([node]) => node !== this.#context.node);
    const own = others.flatMap(([, { networks }]) => networks ?? []);
    const peers = [...new Set(own.flatMap(({ ownAddress }) => ownAddress ?? []))].toSorted();
    const text = JSON.stringify({ addresses, peers });
    if (text === this.#requestText) return;
    this.#requestText = text;
    if (addresses.length === 0) this.#readings = undefined;
    this.#ports.watch({ addresses, peers }, (readings) => {
      this.#readings = readings;
      this.#seen = null;
      this.tick();
    });
  }

  #observedNetworks(before: AttachmentReport): AttachmentReport["networks"] {
    if (this.#readings === undefined) return before.networks;
    const networks = this.#readings?.map((reading): NetworkReport => {
      const { network, nic, card, ownAddress, isFlushed } = reading;
      const old = before.networks?.find((one) => networkKey(one) === networkKey(reading));
      const link = {
        state: stateOf(reading),
        hasRouter: reading.router !== "none",
        ...(isFlushed && { isFlushed }),
      };
      const answered = old?.answered ?? null;
      return { network, nic, card, ownAddress, ...link, answered, betterThan: [] };
    });
    return networks ?? null;
  }

  #nextReport(attachments: Attachments, hasQuorum: boolean): AttachmentReport {
    const { node, engine, timers } = this.#context;
    const nowMs = timers.nowMs();
    const graceMs = attachmentGraceMs(clusterValue(engine.replica.cib, "pause-tolerance"));
    const observed = attachments.reports.get(node)!;
    const graces = new Map<string, AttachmentGrace>();
    const networks = observed.networks?.map((own): NetworkReport => {
      const segment = attachments.segments.find(({ reports }) => reports.get(node) === own);
      if (segment === undefined) return own;
      const grace = this.#graces.get(networkKey(own)) ?? new AttachmentGrace(node);
      graces.set(networkKey(own), grace);
      grace.update(segment, hasQuorum, nowMs);
      const betterThan: NodeName[] = [];
      for (const [other, endsMs] of grace.endsMs(graceMs)) {
        if (endsMs <= nowMs) betterThan.push(other);
        else this.#graceEndsMs = Math.min(this.#graceEndsMs, endsMs);
      }
      return { ...own, answered: segment.answered, betterThan: betterThan.toSorted() };
    });
    this.#graces = graces;
    const outlasted = new Set(networks?.flatMap(({ betterThan }) => betterThan));
    this.#successor.update([...outlasted].toSorted());
    const { current } = this.#successor;
    return {
      networks: networks ?? null,
      ...departures(engine.replica.cib, node, attachments),
      current,
    };
  }

  #noteReturns({ segments }: Attachments, before: AttachmentReport): void {
    if (before.networks === null) return;
    for (const { reports, addresses } of segments) {
      const own = reports.get(this.#context.node);
      if (own === undefined || own === null) continue;
      const old = before.networks.find((one) => networkKey(one) === networkKey(own));
      const [was, is] = [PROGRESS.indexOf(old?.state ?? "absent"), PROGRESS.indexOf(own.state)];
      if (is <= was || is < PROGRESS.indexOf("silent")) continue;
      this.#announcer.onReturn(addresses);
      if (was < PROGRESS.indexOf("silent")) this.#failures.onReturn(addresses);
    }
  }
}

/**
 * A network without a router may be a direct cable, whose carrier ends with the peer's power. Such
 * networks count only if there is no other, and all of them are lost.
 */
function lacksCarrier(attachments: Attachments, node: NodeName): boolean {
  const known = attachments.segments.filter(({ answered }) => answered !== null);
  const routed = known.filter(({ answered }) => answered === "router");
  const isLost = ({ reports, addresses }: Segment): boolean => {
    const { state } = reports.get(node) ?? {};
    const isDetached = (one: FloatingAddress): boolean => attachments.rankOf(one, node) !== null;
    return state === "no-carrier" || (state === "absent" && addresses.some(isDetached));
  };
  return routed.length > 0 ? routed.some(isLost) : known.length > 0 && known.every(isLost);
}

/** Updates the report's `left` and `oldMoves`, which keep a service from moving back by itself. */
function departures(
  cib: Cib,
  node: NodeName,
  attachments: Attachments,
): Pick<AttachmentReport, "left" | "oldMoves"> {
  const before = attachments.reports.get(node)!;
  const isDetached = (segment: Segment | undefined): boolean =>
    (segment?.ranks.get(node) ?? RANK.attached) < RANK.attached;
  if (before.left.length === 0 && !attachments.segments.some(isDetached))
    return { left: [], oldMoves: [] };
  const wasLeft = new Set(before.left);
  const left = floatingAddresses(cib)
    .filter((one) =>
      isActiveOn(cib, one.id, node) ? isDetached(attachments.segmentOf(one)) : wasLeft.has(one.id),
    )
    .map(({ id }) => id);
  const isLeaving = left.some((id) => !wasLeft.has(id));
  const oldMoves = (left.length === 0 ? [] : movesInForce(cib.root))
    .filter((move) => move.kind === "prefer" && move.node === node)
    .map(moveKey)
    .filter((key) => isLeaving || before.oldMoves.includes(key));
  return { left, oldMoves };
}
