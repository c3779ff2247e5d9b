/** Asks the nodes which shared secrets they have, and gives this node's answer. */
import { type NodeName, type SharedSecret, sharedSecrets } from "@quorate/core";
import {
  type Engine,
  type SecretCopies,
  type SecretCopyReport,
  workingPeers,
} from "@quorate/policy-engine";
import { readNamedSecret, secretDirectories, sharedSecretsDirectory } from "@quorate/runtime/input";
import type { NodeQueries } from "../bus/node-queries.ts";

export interface NodeSecrets extends SecretCopyReport {
  /** Compares the node's local file for the secret in the query with the shared value. */
  readonly local: "none" | "same" | "different";
}

/** The answers by node, sorted. Null for a node that is off, cut off or too slow. */
export type SecretAnswers = ReadonlyMap<NodeName, NodeSecrets | null>;

export interface SecretQueryParts {
  readonly node: NodeName;
  readonly engine: Pick<Engine, "replica" | "report" | "electorate">;
  readonly queries: Pick<NodeQueries, "ask">;
}

const ANSWER_MS = 2_000;

/** Asks every node, including the witnesses. `name` is the secret whose local files matter. */
export async function askForSecrets(parts: SecretQueryParts, name = ""): Promise<SecretAnswers> {
  const { engine, queries } = parts;
  const { voters, learners } = engine.electorate;
  const reachable = [parts.node, ...workingPeers(engine.report)];
  const ask = async (node: NodeName): Promise<readonly [NodeName, NodeSecrets | null]> => {
    if (!reachable.includes(node)) return [node, null];
    const answer = await queries.ask(node, { $case: "secrets", value: name }, ANSWER_MS);
    return [node, answer?.$case === "secrets" ? (JSON.parse(answer.value) as NodeSecrets) : null];
  };
  const nodes = new Set([...voters, ...learners, ...engine.replica.nodes.keys()]);
  return new Map(await Promise.all([...nodes].toSorted().map(ask)));
}

/** A node whose replica is ahead of the caller's may have a later version. */
export function hasSecret(
  { versions }: SecretCopyReport,
  name: string,
  { version }: Pick<SharedSecret, "version">,
): boolean {
  return versions.some(([other, present]) => other === name && present >= version);
}

/** Returns the nodes that have answered without the current version. */
export function lackingNodes(
  answers: SecretAnswers,
  name: string,
  secret: Pick<SharedSecret, "version">,
): { node: NodeName; why: string }[] {
  return [...answers].flatMap(([node, answer]) => {
    if (answer === null || hasSecret(answer, name, secret)) return [];
    const isKept = answer.kept.includes(name);
    const otherwise = isKept ? "it has a later value from before a recovery" : "it is catching up";
    return { node, why: answer.failure ?? otherwise };
  });
}

export async function ownSecrets(
  name: string,
  parts: {
    readonly data: string;
    readonly engine: Pick<Engine, "replica">;
    readonly copies: Pick<SecretCopies, "check">;
  },
): Promise<NodeSecrets> {
  const { data, engine, copies } = parts;
  const report = await new Promise<SecretCopyReport>((resolve) => copies.check(resolve));
  if (name === "") return { ...report, local: "none" };
  const directories = secretDirectories(data).filter((one) => one !== sharedSecretsDirectory(data));
  const file = await readNamedSecret(name, directories);
  if (!file.ok) return { ...report, local: file.isMissing ? "none" : "different" };
  const isSame = file.value === sharedSecrets(engine.replica.documents).get(name)?.value;
  return { ...report, local: isSame ? "same" : "different" };
}
