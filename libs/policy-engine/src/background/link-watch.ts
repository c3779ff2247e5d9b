/** Records the links on which this node misses a running peer (node-state/link-faults.ts). */
import { LINK_FAULTS_LEVEL, type MonotonicMs, type NodeName } from "@quorate/core";
import type { LinkFault } from "@quorate/health";
import type { PeerReport } from "@quorate/membership";
import { LINK_FAULTS, linkFaultsNote } from "../node-state/link-faults.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import type { TaskContext } from "./task-context.ts";

export interface LinkPorts {
  /** True if the peer is configured to use this link. */
  readonly isOnLink: (peer: NodeName, link: string) => boolean;
  /** Returns the peers' nats-servers to which this node has no connection on a further link. */
  readonly unconnected: () => readonly {
    readonly node: NodeName;
    readonly link: string | null;
    readonly port: number;
  }[];
}

/** A shorter fault is usually a service that restarts, or a link that is being added. */
const LASTING_MS = 5_000;

export class LinkWatch {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  readonly #ports: LinkPorts | undefined;
  /** Since when each peer has been unreachable on each link. */
  #sinceMs: ReadonlyMap<string, MonotonicMs> = new Map();

  /** Without `ports`, a peer counts as being on the links on which it was ever reached. */
  constructor(context: TaskContext, attributes: AttributeWriter, ports?: LinkPorts) {
    this.#context = context;
    this.#attributes = attributes;
    this.#ports = ports;
  }

  tick(): void {
    const { node, engine, timers } = this.#context;
    const { replica, report } = engine;
    if (report === null || replica.featureLevel < LINK_FAULTS_LEVEL) return;
    const nowMs = timers.nowMs();
    const unconnected = this.#ports?.unconnected() ?? [];
    const faults = report.peers
      .filter(isSendingHeartbeats)
      .flatMap((peer) => this.#faultsWith(peer, unconnected));
    this.#sinceMs = new Map(
      faults.map(keyOf).map((key) => [key, this.#sinceMs.get(key) ?? nowMs] as const),
    );
    if (replica.nodes.get(node)?.condition !== "member") return;
    const lasting = faults.filter((one) => nowMs - this.#sinceMs.get(keyOf(one))! >= LASTING_MS);
    this.#attributes.set({ node, name: LINK_FAULTS, value: linkFaultsNote(lasting), dampenMs: 0 });
  }

  #faultsWith(
    { node: peer, links }: PeerReport,
    unconnected: ReturnType<LinkPorts["unconnected"]>,
  ): readonly LinkFault[] {
    const { node } = this.#context;
    return links.flatMap(({ link, up, silentMs }) => {
      if (!up)
        return (this.#ports?.isOnLink(peer, link) ?? silentMs !== null) ? { node, peer, link } : [];
      const closed = unconnected.find((one) => one.node === peer && one.link === link);
      return closed === undefined ? [] : { node, peer, link, busPort: closed.port };
    });
  }
}

/** False for a node that is off or stopped, or whose membership service is down. */
function isSendingHeartbeats({ state, links, heardBy }: PeerReport): boolean {
  if (state === "leaving") return false;
  return state === "alive" ? links.some(({ up }) => up) : heardBy.length > 0;
}

function keyOf({ peer, link }: LinkFault): string {
  return `${peer} ${link}`;
}
