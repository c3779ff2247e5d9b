/**
 * Rotates the cluster key. The new key travels between policy-engines encrypted with the current
 * key (encrypt-secret.ts of @quorate/runtime), and each node writes it to its key file. The previous
 * key stays valid meanwhile (key-ring.ts), so the order of nodes does not matter and an interrupted
 * rotation can be resumed. A key that anyone can compute encrypts nothing, so it is never used here.
 */
import { randomBytes } from "node:crypto";
import type { Engine } from "@quorate/policy-engine";
import {
  type BusSubjects,
  type NodeName,
  QuorateError,
  isQuorateError,
  reasonOf,
} from "@quorate/core";
import { weakKeyFinding } from "@quorate/health";
import {
  type KeyRing,
  type LiveRing,
  type Logger,
  type QuorateConfig,
  computableSecrets,
  encryptSecret,
  keepCommonKey,
  keyId,
  decryptSecret,
  replaceKey,
} from "@quorate/runtime";
import {
  type KeyAnswerProto,
  type KeyHolder,
  type KeyOrderProto,
  type KeyProgress,
  decodeKeyAnswer,
  decodeKeyBoxes,
  decodeKeyOrder,
  encodeKeyAnswer,
  encodeKeyBoxes,
  encodeKeyOrder,
} from "@quorate/wire";
import type { BusConfigSync } from "./bus-config-sync.ts";
import type { FallbackRoutes } from "./fallback-routes.ts";

export interface KeyExchange {
  /**
   * Advances the key rotation by one step. If `begin` is true and no rotation is in progress,
   * starts a new rotation.
   * @throws QuorateError QUORATE_UNSAFE while a key is valid that anyone can compute
   */
  rotate(begin: boolean): Promise<KeyProgress>;
  /** Answers another policy-engine. The answer is empty if the two nodes share no key. */
  answer(payload: Uint8Array): Promise<Uint8Array>;
}

export interface KeyExchangeParts {
  readonly config: Pick<QuorateConfig, "cluster" | "node" | "paths">;
  readonly engine: Pick<Engine, "electorate" | "report">;
  readonly ring: LiveRing;
  /**
   * Null unless the cluster has `secure: true`, because only then does the bus depend on the
   * cluster key.
   */
  readonly busConfig: Pick<BusConfigSync, "keyStatus"> | null;
  readonly fallbackRoutes: Pick<FallbackRoutes, "busTo">;
  readonly subjects: Pick<BusSubjects, "keys">;
  readonly log: Logger;
}

const NAME = "cluster.key";
const KEY_BYTES = 32;
const ASK_TIMEOUT_MS = 3_000;

/** A node's key rotation status with an explanation. Also used for a node that did not answer. */
type Silence = Pick<KeyHolder, "standing" | "detail">;
type Answer = KeyAnswerProto | Silence;

export function createKeyExchange(parts: KeyExchangeParts): KeyExchange {
  const { config, engine, ring, log } = parts;
  const computable = computableSecrets(config.cluster, "cluster key");

  /** Returns the valid keys that can protect a message, the current one first. */
  function secretKeys(): readonly string[] {
    const { key, former } = ring.ring;
    return (former === null ? [key] : [key, former]).filter((one) => !computable.has(one));
  }

  function refuseComputableKey({ key, former }: KeyRing): void {
    if (!computable.has(key) && !computable.has(former ?? key)) return;
    const which = computable.has(key) ? "current" : "previous";
    const { text } = weakKeyFinding(config.node, { which, file: config.paths.keyFile });
    const message = `a rotation would send the new key under the old one. ${text}`;
    throw new QuorateError("QUORATE_UNSAFE", message);
  }

  async function rotate(begin: boolean): Promise<KeyProgress> {
    refuseComputableKey(await ring.reload());
    const { voters, learners } = engine.electorate;
    const nodes = [...new Set([config.node, ...voters, ...learners])].toSorted();
    const known = await askAll(nodes, { name: NAME, take: undefined });
    const target = targetOf([...known.values()].filter(isAnswer), begin);
    const lacking = nodes.filter((node) => {
      const answer = known.get(node);
      return answer !== undefined && isAnswer(answer) && answer.key !== target;
    });
    // Write the new key on this node first, so that the key is not lost if this call is interrupted
    const [own, others] = [lacking.filter(isSelf), lacking.filter((node) => !isSelf(node))];
    const taken = new Map(known);
    for (const some of [own, others]) {
      const answers = await askAll(some, { name: NAME, take: target });
      for (const [node, answer] of answers) taken.set(node, answer);
      if ([...answers.values()].some(hasProblem)) break;
    }
    const holders = [...taken].map(([node, answer]) => ({
      node,
      ...rotationStatusOf(answer, target),
    }));
    return {
      name: NAME,
      done: holders.every(({ standing }) => standing === "done"),
      nodes: holders,
    };
  }

  const isSelf = (node: NodeName): boolean => node === config.node;

  /**
   * Chooses the key to distribute. While a rotation is in progress, every node that calls this
   * function chooses the same key.
   */
  function targetOf(answers: readonly KeyAnswerProto[], begin: boolean): string {
    const keys = [...new Set(answers.map(({ key }) => key))];
    const isSettled = keys.length === 1 && answers.every(({ hasFormer }) => !hasFormer);
    if (isSettled && begin) {
      log.info({}, "generating a new cluster key");
      return randomBytes(KEY_BYTES).toString("hex");
    }
    // A saved copy or a restored file can bring a computable key back to one node
    const changed = answers
      .filter(({ key, hasFormer }) => hasFormer && !computable.has(key))
      .map(({ key }) => key);
    const [first] = changed.toSorted((a, b) => (keyId(a) < keyId(b) ? -1 : 1));
    return first ?? ring.ring.key;
  }

  async function askAll(
    nodes: readonly NodeName[],
    order: KeyOrderProto,
  ): Promise<ReadonlyMap<NodeName, Answer>> {
    const answers = nodes.map(async (node): Promise<[NodeName, Answer]> => {
      return [node, isSelf(node) ? await carryOut(order) : await ask(node, order)];
    });
    return new Map(await Promise.all(answers));
  }

  async function ask(node: NodeName, order: KeyOrderProto): Promise<Answer> {
    const context = orderContext(config.cluster, node);
    const keys = secretKeys();
    const boxes = keys.map((one) => encryptSecret(one, context, encodeKeyOrder(order)));
    const subject = parts.subjects.keys(node);
    try {
      const bus = parts.fallbackRoutes.busTo(node);
      const sealed = await bus.request(subject, encodeKeyBoxes(boxes), ASK_TIMEOUT_MS);
      for (const [at, one] of keys.entries()) {
        const content = decryptSecret(one, answerContext(context, boxes[at]!), sealed);
        if (content !== null) return decodeKeyAnswer(content);
      }
      return { standing: "failed", detail: FOREIGN };
    } catch (error) {
      log.debug({ node, why: reasonOf(error) }, "key request was not answered");
      return { standing: "away", detail: silenceOf(node) };
    }
  }

  function silenceOf(node: NodeName): string {
    const peer = engine.report?.peers.find((one) => one.node === node);
    return peer?.state === "alive"
      ? "its policy-engine does not answer: it may be restarting"
      : "it is unreachable. The previous key stays valid until it has the new one";
  }

  async function carryOut({ take }: KeyOrderProto): Promise<KeyAnswerProto> {
    let problem: string | undefined;
    await ring.reload(); // an administrator may have just replaced the key file
    if (take !== undefined && take !== null && take !== ring.ring.key) {
      try {
        if (engine.report?.key === undefined)
          throw new QuorateError("QUORATE_UNSAFE", NO_MEMBERSHIP);
        // Save the current key first, so that the key is not lost when the key file is replaced
        if (ring.ring.former === null) await keepCommonKey(config.paths, ring.ring.key);
        await replaceKey(config.paths, take);
        log.info({}, "installed the new cluster key");
      } catch (error) {
        problem = isQuorateError(error) ? error.message : "the key file cannot be written";
        log.error({ why: problem }, "cannot install the new cluster key");
      }
    }
    const { key, former } = await ring.reload();
    // The membership service signs the heartbeats in another process, so check which key that
    // service reports
    const inUse = engine.report?.key?.id === keyId(key);
    const bus = parts.busConfig?.keyStatus();
    return {
      key,
      hasFormer: former !== null || bus?.acceptsFormer === true,
      inUse: inUse && bus?.isLoaded !== false,
      problem: problem ?? bus?.fault ?? undefined,
    };
  }

  return {
    rotate,
    async answer(payload) {
      const context = orderContext(config.cluster, config.node);
      for (const box of decodeKeyBoxes(payload)) {
        for (const one of secretKeys()) {
          const content = decryptSecret(one, context, box);
          if (content === null) continue;
          const answer = await carryOut(decodeKeyOrder(content));
          return encryptSecret(one, answerContext(context, box), encodeKeyAnswer(answer));
        }
      }
      log.warn({}, "refused a key request that was encrypted with an unknown or weak cluster key");
      return new Uint8Array();
    },
  };
}

const NO_MEMBERSHIP = "its membership service is down: restart it first";
const FOREIGN = "it uses another cluster key: copy cluster.key from here to that node by hand";

function hasProblem(answer: Answer): boolean {
  return isAnswer(answer) && (answer.problem ?? "") !== "";
}

function isAnswer(answer: Answer): answer is KeyAnswerProto {
  return "key" in answer;
}

function rotationStatusOf(answer: Answer, target: string): Silence {
  if (!isAnswer(answer)) return answer;
  if (answer.problem !== undefined && answer.problem !== null) {
    return { standing: "failed", detail: answer.problem };
  }
  if (answer.key !== target || !answer.inUse) return { standing: "waiting", detail: "" };
  return { standing: answer.hasFormer ? "ready" : "done", detail: "" };
}

function orderContext(cluster: string, node: NodeName): string {
  return `keys of ${cluster}, to ${node}`;
}

/**
 * Returns the encryption context that binds an answer to its request, so that a replayed answer
 * cannot be decrypted.
 */
function answerContext(context: string, order: Uint8Array): string {
  return `${context}, answer to ${Buffer.from(order.subarray(0, 28)).toString("hex")}`;
}
