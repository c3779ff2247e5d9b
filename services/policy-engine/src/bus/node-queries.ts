/** Asks any node, including this one, for information that only that node has. */
import { type BusSubjects, type NodeName, reasonOf } from "@quorate/core";
import type { Logger } from "@quorate/runtime";
import {
  type NodeAnswerProto,
  type NodeQueryProto,
  decodeNodeAnswer,
  decodeNodeQuery,
  encodeNodeAnswer,
  encodeNodeQuery,
} from "@quorate/wire";
import type { FallbackRoutes } from "./fallback-routes.ts";

export type NodeQuery = NonNullable<NodeQueryProto["kind"]>;
export type NodeAnswer = NonNullable<NodeAnswerProto["kind"]>;

export interface NodeQueries {
  /** Resolves with null if the node does not answer in time, or does not know the query. */
  ask(node: NodeName, query: NodeQuery, timeoutMs?: number): Promise<NodeAnswer | null>;
  /** Answers a request from another policy-engine. */
  answer(payload: Uint8Array): Promise<Uint8Array>;
}

export interface NodeQueryParts {
  readonly node: NodeName;
  readonly answerLocally: (query: NodeQuery) => Promise<NodeAnswer>;
  readonly fallbackRoutes: Pick<FallbackRoutes, "busTo">;
  readonly subjects: Pick<BusSubjects, "query">;
  readonly log: Logger;
}

const TIMEOUT_MS = 4_000;

export function createNodeQueries(parts: NodeQueryParts): NodeQueries {
  const { answerLocally, fallbackRoutes, subjects, log } = parts;

  async function askPeer(
    node: NodeName,
    kind: NodeQuery,
    timeoutMs: number,
  ): Promise<NodeAnswer | null> {
    const bus = fallbackRoutes.busTo(node);
    const reply = await bus.request(subjects.query(node), encodeNodeQuery({ kind }), timeoutMs);
    return decodeNodeAnswer(reply).kind ?? null;
  }

  const ask: NodeQueries["ask"] = (node, query, timeoutMs = TIMEOUT_MS) =>
    (node === parts.node ? answerLocally(query) : askPeer(node, query, timeoutMs)).catch(
      (error: unknown) => {
        log.debug(
          { node, query: query.$case, why: reasonOf(error) },
          "a node did not answer a query",
        );
        return null;
      },
    );

  return {
    ask,
    async answer(payload) {
      const { kind } = decodeNodeQuery(payload);
      return encodeNodeAnswer({ kind: kind ? await ask(parts.node, kind) : null });
    },
  };
}
