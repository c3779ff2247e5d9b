/** Permanent node attributes, stored in the CIB configuration. Writes wait for the commit. */
import {
  attribute,
  makeElement,
  nodeAttributePairs,
  nodeAttributeXml,
  serializeXml,
} from "@quorate/cib";
import type { Engine } from "@quorate/policy-engine";
import { type NodeName, reasonOf } from "@quorate/core";
import type { Clock } from "@quorate/runtime";
import type { Requests } from "./submit-to-log.ts";
import type { AttributeSetting } from "@quorate/policy-engine";

export interface PermanentAttributes {
  get(node: NodeName, name: string): string | null;
  /** Returns the reason for a failure, or null on success. */
  set(change: AttributeSetting): Promise<string | null>;
  /** Runs `work` after all earlier work has ended, so that it reads what that has written. */
  inTurn<T>(work: () => Promise<T>): Promise<T>;
}

/** The author shown in the change event. */
const BY = "an agent";

export function createPermanentAttributes(options: {
  readonly engine: Pick<Engine, "replica">;
  readonly requests: Pick<Requests, "submit">;
  readonly clock: Clock;
}): PermanentAttributes {
  const { engine, requests, clock } = options;
  let lastTurn: Promise<unknown> = Promise.resolve();

  async function change(section: "nodes", xml: string, isRemoval: boolean): Promise<string | null> {
    const operation = isRemoval
      ? ({ kind: "delete", section, xml } as const)
      : ({ kind: "modify", section, xml, allowCreate: true } as const);
    try {
      const about = { atMs: clock.wallMs(), by: BY, operation };
      await requests.submit((requestId) => ({ kind: "cib", requestId, ...about }));
      return null;
    } catch (error) {
      return reasonOf(error);
    }
  }

  return {
    inTurn(work) {
      const turn = lastTurn.then(work, work);
      lastTurn = turn;
      return turn;
    },
    get(node, name) {
      const [pair] = nodeAttributePairs(engine.replica.cib.root, { node, name });
      return pair === undefined ? null : attribute(pair, "value");
    },
    async set({ node, name, value }) {
      const { root } = engine.replica.cib;
      const [pair] = nodeAttributePairs(root, { node, name });
      if ((pair === undefined ? null : attribute(pair, "value")) === value) return null;
      if (value === null) {
        const id = attribute(pair!, "id") ?? "";
        return change("nodes", serializeXml(makeElement("nvpair", { id })), true);
      }
      const xml = nodeAttributeXml(root, { node, name, value, isByAgent: true });
      return xml === null ? `the CIB has no node ${node}` : change("nodes", xml, false);
    },
  };
}
