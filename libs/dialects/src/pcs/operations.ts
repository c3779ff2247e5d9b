/** Reads the operations of a resource from the command line, and adds pcs's defaults. */
import { parseIntervalMs } from "@quorate/cib";
import {
  type DraftElement,
  type OperationSpec,
  type Pairs,
  pairsIn,
  refuse,
  suggestion,
} from "@quorate/operations";
import type { KnownAgent } from "./agents.ts";
import type { Call } from "./call.ts";
import { TIME, isPair, readKnownPairs, refuseEmpty } from "./words.ts";
import type { PcsAgentAction } from "./world.ts";

/** The options of one operation, including its `name`. */
export type Operation = Pairs;

const CHECK_LEVEL = "OCF_CHECK_LEVEL";
const OPTIONS = [
  ..."id name interval timeout role on-fail enabled description start-delay".split(" "),
  "interval-origin",
  "record-pending",
  CHECK_LEVEL,
];
/** An agent lists these actions, but the cluster does not schedule them. */
const NOT_SCHEDULED = ["meta-data", "metadata", "status", "validate-all"];

/** Reads the `op` clauses. Each has one or more of `ACTION NAME=VALUE ...`. */
export function readOperations(clauses: readonly (readonly string[])[]): Operation[] {
  return clauses.flatMap((words) => {
    const starts = words.flatMap((word, at) => (isPair(word) ? [] : [at]));
    if (starts[0] !== 0)
      refuse("usage", "op needs an action first, such as op monitor interval=9s");
    return starts.map((start, at) => {
      const [action = "", ...options] = words.slice(start, starts[at + 1]);
      if (options.length === 0)
        refuse("usage", `op ${action} needs an option, such as timeout=60s`);
      return readOperation(action, options);
    });
  });
}

export function readOperation(action: string, words: readonly string[]): Operation {
  if (isPair(action)) refuse("usage", `expected an action such as monitor, found "${action}"`);
  const options = readKnownPairs([`name=${action}`, ...words], OPTIONS);
  refuseEmpty(options);
  for (const name of ["interval", "timeout"]) {
    const time = options.get(name);
    if (time !== undefined && !TIME.test(time))
      refuse("usage", `${name}=${time}: expected a time such as 10s`);
  }
  return options;
}

/** Adds the agent's advised operations for the actions that the user has not configured. */
export function withDefaultOperations(
  call: Call,
  given: readonly Operation[],
  { agent, isMinimal }: { readonly agent: KnownAgent | null; readonly isMinimal: boolean },
): Operation[] {
  const offered = agent?.actions.map(({ name }) => name) ?? [];
  const names = given.map((one) => one.get("name") ?? "");
  for (const name of names.filter((one) => agent !== null && !offered.includes(one)))
    call.unlessForced(`the agent has no action ${name}${suggestion(name, offered)}`);
  const advised = (agent?.actions ?? [])
    .filter(({ name }) => (isMinimal ? name === "monitor" : !NOT_SCHEDULED.includes(name)))
    .map(advisedOperation);
  if (!offered.includes("monitor")) advised.push(new Map([["name", "monitor"]]));
  const added = advised.filter((one) => !names.includes(one.get("name") ?? ""));
  return [...given.map((one) => inUsualCase(call, one)), ...withDistinctIntervals(added)].toSorted(
    (a, b) => Number(a.get("name")! > b.get("name")!) - Number(a.get("name")! < b.get("name")!),
  );
}

function advisedOperation(action: PcsAgentAction): Operation {
  const time = (ms: number | null = null): string | null => {
    if (ms === null) return null;
    return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`;
  };
  const options = Object.entries({
    name: action.name,
    interval: time(action.intervalMs),
    timeout: time(action.timeoutMs),
    "start-delay": time(action.startDelayMs),
    role: action.role?.replace(/^master$/i, "Promoted").replace(/^slave$/i, "Unpromoted") ?? null,
    [CHECK_LEVEL]: action.depth === 0 ? null : String(action.depth),
  });
  return new Map(options.filter((entry): entry is [string, string] => entry[1] !== null));
}

/** Agents may advise one interval for two roles, but the cluster tells monitors apart by it. */
function withDistinctIntervals(operations: readonly Operation[]): Operation[] {
  const used = new Set<string>();
  return operations.map((operation) => {
    const advisedMs = parseIntervalMs(intervalOf(operation));
    const keyOf = (ms: number): string => `${operation.get("name")} ${ms}`;
    let ms = advisedMs;
    while (ms > 0 && used.has(keyOf(ms))) ms += 1_000;
    used.add(keyOf(ms));
    return ms === advisedMs ? operation : new Map([...operation, ["interval", `${ms / 1_000}`]]);
  });
}

/** Only `create` accepts these values in any letter case. */
function inUsualCase(call: Call, operation: Operation): Operation {
  return new Map(
    [...operation].map(([name, value]) => {
      if (name === "role") return [name, call.role(value)];
      const isWord = ["on-fail", "enabled", "record-pending"].includes(name);
      return [name, isWord ? value.toLowerCase() : value];
    }),
  );
}

function intervalOf(operation: Operation): string {
  return operation.get("interval") ?? (operation.get("name") === "monitor" ? "60s" : "0s");
}

export function checkLevelOf(op: DraftElement): string | undefined {
  return pairsIn(op.named("instance_attributes")).get(CHECK_LEVEL);
}

export function specOf(operation: Operation): OperationSpec {
  const options = new Map(operation);
  options.delete("name");
  return { name: operation.get("name") ?? "", options };
}
