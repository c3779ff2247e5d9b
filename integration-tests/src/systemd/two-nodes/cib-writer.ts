/** Changes the CIB through every node all the time, and remembers each acknowledged change. */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { isQuorateError } from "@quorate/core";
import { until } from "../../testbed/until.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";

const INTERVAL_MS = 500;
const WAIT = { timeoutMs: 2 * 60_000 };
const USER = "cib-writer";

export interface CibWriter {
  /** Waits until `node` has acknowledged a change that was requested after this call. */
  awaitChange(node: string): Promise<void>;
  /** Resolves when no request is in progress. */
  stop(): Promise<void>;
  /**
   * Returns the acknowledged changes that a node's CIB lacks, and then removes all changes. Call
   * after `stop`, when all nodes are up.
   */
  lostChanges(): Promise<readonly string[]>;
}

export function startCibWriter(cluster: ObservedCluster): CibWriter {
  const nodes = [...cluster.machines.keys()];
  const set = `writes-${randomUUID()}`;
  const acknowledged: { readonly node: string; readonly number: number }[] = [];
  let requests = 0;
  let isStopped = false;

  async function write(node: string): Promise<void> {
    requests += 1;
    const number = requests;
    const pair = `<nvpair id="${set}-${number}" name="write-${number}" value="${node}"/>`;
    const pairs = `<cluster_property_set id="${set}">${pair}</cluster_property_set>`;
    const xml = `<crm_config>${pairs}</crm_config>`;
    const operation = { kind: "modify", section: "crm_config", xml, allowCreate: true } as const;
    try {
      await cluster.client(node).cibApply(operation, USER);
      acknowledged.push({ node, number });
    } catch (error) {
      // The node is down or has no quorum. The change may be applied or not
      if (!isQuorateError(error)) throw error;
    }
  }

  async function keepWriting(node: string): Promise<void> {
    while (!isStopped) {
      if (cluster.machine(node).isOn()) await write(node);
      await sleep(INTERVAL_MS);
    }
  }

  const running = Promise.all(nodes.map(keepWriting));
  return {
    async awaitChange(node) {
      const before = requests;
      const isDone = (): boolean =>
        acknowledged.some((change) => change.node === node && change.number > before);
      await until(`${node} to acknowledge a change`, isDone, WAIT);
    },
    async stop() {
      isStopped = true;
      await running;
    },
    async lostChanges() {
      const lost: string[] = [];
      for (const reader of nodes) {
        const { xml } = await cluster.client(reader).cibQuery("crm_config", { latest: true });
        for (const { node, number } of acknowledged) {
          if (!xml.includes(`"${set}-${number}"`))
            lost.push(`${reader} lacks change ${number}, which ${node} acknowledged`);
        }
      }
      const xml = `<cluster_property_set id="${set}"/>`;
      await cluster
        .client(nodes[0]!)
        .cibApply({ kind: "delete", section: "crm_config", xml }, USER);
      return lost;
    },
  };
}
