/** Checks the sender of each packet from a peer, and passes the packet on. */
import { FEATURE_LEVEL, type Time } from "@quorate/core";
import { cannotLead } from "../consensus/raft-driver.ts";
import { senderOf } from "../consensus/local-store.ts";
import { removalNoticeFor } from "../consensus/recovered-state.ts";
import { type Packet, isLeasePacket } from "../io/packet.ts";
import type { EngineParts } from "./engine-parts.ts";

export class PacketReceiver {
  readonly #parts: EngineParts;
  /** Ends the engine, so that it is restarted. */
  readonly #end: () => void;
  #answeredNonMemberAtMs = Number.NEGATIVE_INFINITY;

  constructor(parts: EngineParts, end: () => void) {
    this.#parts = parts;
    this.#end = end;
  }

  onPacket(packet: Packet, time: Time): void {
    const {
      contacts,
      levels,
      store,
      stores,
      twoNode,
      members,
      promotion,
      out,
      observations,
      clientRequests,
      maintenance,
    } = this.#parts;
    if (isLeasePacket(packet)) return; // the policy loop passes lease packets to `leases`
    const sender = senderOf(packet);
    const { nowMs } = time;
    contacts.note(sender, nowMs);
    levels.note(sender, packet.featureLevel);
    if (levels.isIgnored(sender, this.#parts.replica.featureLevel)) return;
    store.checkRememberedCount(packet.remembered);
    const senderStore = store.senderStoreOf(packet);
    if (senderStore !== "known") stores.note(sender, senderStore, nowMs);
    if (packet.kind !== "hello") {
      const isOurs = packet.clusterId === store.clusterUuid && store.isFromMember(packet);
      if (!isOurs || !store.observeWriteCount(packet, nowMs)) return this.#answerNonMember(packet);
    }
    if (senderStore === "known" && !store.hasOldWriteCount(packet))
      stores.note(sender, senderStore, nowMs);
    if (twoNode.peerFailover.ignoresPeer) return;
    switch (packet.kind) {
      case "hello":
        return this.#onHello(packet.hello, nowMs);
      case "raft":
        members.forget(sender);
        if (!twoNode.onMessage(packet.message, nowMs)) return;
        promotion.onPacket(packet);
        out.raft({ kind: "message", message: packet.message });
        // Each message of a leader renews the lease during which this node refuses to vote
        if (cannotLead(observations.report, sender)) out.raft({ kind: "peerDead", node: sender });
        return;
      case "propose":
        if (observations.leads) clientRequests.acceptForwarded(packet, time);
        return;
      case "digest":
        // Compare only within one feature level, because other versions may keep more state
        if (packet.featureLevel === FEATURE_LEVEL) maintenance.onDigest(packet);
        return;
      case "bootQuery":
        return this.#parts.answerBootQuery(packet);
      case "bootAnswer":
        return this.#parts.plugs.onBootAnswer(packet);
    }
  }

  #onHello(hello: Extract<Packet, { kind: "hello" }>["hello"], nowMs: number): void {
    const { store, twoNode, members, staleStore, config } = this.#parts;
    store.bootstrap.receive(hello);
    // This node was removed from the cluster. Restart the engine, so that it stops following a
    // leader that was removed too
    if (store.isRemovedBy(hello)) this.#end();
    else twoNode.onHello(hello);
    if (!hello.initialised) members.note(hello, nowMs);
    if (hello.isOld === true) staleStore.note(hello.node, nowMs);
    // Answer only nodes that are looking for a cluster, or two members would exchange hellos
    // forever
    if (!hello.initialised && store.isMember && hello.node !== config.node)
      store.sendHello(hello.node);
  }

  /** Sends the member list to a node that is not a member but behaves as if it were. */
  #answerNonMember(packet: Packet): void {
    const { observations, config, store, foreignContacts } = this.#parts;
    const { tickedAtMs } = observations;
    const isQuiet = tickedAtMs - this.#answeredNonMemberAtMs < config.helloIntervalMs;
    const notice = removalNoticeFor(packet.clusterId, store.identity);
    if (notice === null) foreignContacts.note(senderOf(packet), tickedAtMs);
    if (notice === null || isQuiet) return;
    this.#answeredNonMemberAtMs = tickedAtMs;
    store.sendHello(senderOf(packet), notice);
  }
}
