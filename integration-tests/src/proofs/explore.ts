/**
 * Enumerates the histories of a model of three database servers, and checks an agent's rules in
 * every election that can end one. The rules run as they ship, in their own interpreter.
 */
import { spawnSync } from "node:child_process";

export const NODES = ["n1", "n2", "n3"] as const;
export type Node = (typeof NODES)[number];
export const SUBSETS: readonly (readonly Node[])[] = Array.from({ length: 8 }, (_, mask) =>
  NODES.filter((_node, index) => (mask >> index) & 1),
);

export type Step<State> = readonly [event: string, next: State];

export interface Election<State> {
  readonly name: string;
  /** All that the running servers know, as one line for the rules. */
  readonly input: string;
  /** The running servers that lack an acknowledged commit. */
  readonly unsafe: readonly Node[];
  readonly hasProof: boolean;
  promote(node: Node): Iterable<Step<State>>;
}

export interface Model<State> {
  readonly initial: readonly Step<State>[];
  events(state: State): Iterable<Step<State>>;
  elections(state: State): Iterable<Election<State>>;
}

/** Returns the servers that may be promoted, for each input. */
export type Rules = (inputs: readonly string[]) => readonly (readonly Node[])[];

/** For one input, a shortest history that forbids each server, and one that demands a promotion. */
export type Demands = Partial<Record<Node | "proof", string>>;

export interface Exploration {
  readonly states: number;
  readonly demands: ReadonlyMap<string, Demands>;
  readonly faults: readonly string[];
}

const BATCH_SIZE = 500;
const RULES_MS = 240_000;

export function explore<State>(model: Model<State>, rules: Rules, depth: number): Exploration {
  const seen = new Set<string>();
  const demands = new Map<string, Demands>();
  const verdicts = new Map<string, readonly Node[]>();
  let level = model.initial;
  for (let length = 0; length <= depth; length++) {
    const found = level.map(([history, state]) => ({
      history,
      state,
      elections: [...model.elections(state)],
    }));
    const all = found.flatMap(({ elections }) => elections.map(({ input }) => input));
    const inputs = [...new Set(all)].filter((input) => !verdicts.has(input));
    rules(inputs).forEach((elected, index) => verdicts.set(inputs[index]!, elected));
    const next: Step<State>[] = [];
    for (const { history, state, elections } of found) {
      for (const election of elections) noteDemands(demands, election, history);
      if (length === depth) continue;
      const promotions = elections.flatMap((one) =>
        verdicts.get(one.input)!.flatMap((node) => [...one.promote(node)]),
      );
      for (const [event, after] of [...model.events(state), ...promotions]) {
        const key = JSON.stringify(after);
        if (!seen.has(key)) next.push([`${history}; ${event}`, after]);
        seen.add(key);
      }
    }
    level = next;
  }
  const faults = [...demands].flatMap(([input, one]) => faultOf(one, verdicts.get(input)!) ?? []);
  return { states: seen.size, demands, faults };
}

/** Applies other rules to the elections of an exploration. */
export function firstFault({ demands }: Exploration, rules: Rules): string | null {
  const inputs = [...demands.keys()];
  for (let start = 0; start < inputs.length; start += BATCH_SIZE) {
    const batch = inputs.slice(start, start + BATCH_SIZE);
    for (const [index, elected] of rules(batch).entries()) {
      const fault = faultOf(demands.get(batch[index]!)!, elected);
      if (fault !== null) return fault;
    }
  }
  return null;
}

/** The program reads one election on each line, and prints the elected servers. */
export function rulesOf(program: string, args: readonly string[]): Rules {
  return (inputs) => {
    const input = inputs.map((line) => `${line}\n`).join("");
    const options = { input, encoding: "utf8", timeout: RULES_MS, maxBuffer: 1 << 28 } as const;
    const { status, stdout, stderr } = spawnSync(program, args, options);
    const lines = stdout.split("\n").slice(0, -1);
    if (status !== 0 || stderr !== "" || lines.length !== inputs.length)
      throw new Error(`the rules failed with ${status}: ${stderr.slice(0, 500)}`);
    return lines.map((line) => NODES.filter((node) => line.includes(node)));
  };
}

/** Removes a step from the source of the rules. */
export function mutated(source: string, [old, replacement]: readonly [string, string]): string {
  if (source.split(old).length !== 2) throw new Error(`expected this text once: ${old}`);
  return source.replace(old, () => replacement);
}

export function isPrefix(part: readonly string[], whole: readonly string[]): boolean {
  return part.every((item, index) => whole[index] === item);
}

function noteDemands<State>(
  all: Map<string, Demands>,
  election: Election<State>,
  history: string,
): void {
  const demands = all.get(election.input) ?? {};
  const text = `${history}; ${election.name}`;
  for (const node of election.unsafe) demands[node] ??= text;
  if (election.hasProof) demands.proof ??= text;
  all.set(election.input, demands);
}

function faultOf(demands: Demands, elected: readonly Node[]): string | null {
  const wrong = elected.find((node) => demands[node] !== undefined);
  if (wrong !== undefined) return `${wrong} is promoted without a commit: ${demands[wrong]}`;
  return elected.length === 0 && demands.proof ? `no server is promoted: ${demands.proof}` : null;
}
