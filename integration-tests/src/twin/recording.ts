/** The recording of one scenario under one cluster manager, and its file format. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Scenario } from "./scenario.ts";

export interface Call {
  readonly kind: "resource" | "fence" | "alert";
  /** The node on which the agent ran. */
  readonly node: string;
  /** The resource, the fence device, or the recipient of the alert. */
  readonly subject: string;
  readonly action: string;
  /** The time since the step's acts were done. */
  readonly beginMs: number;
  /** Null, like `exit`, if the agent was killed. */
  readonly endMs: number | null;
  readonly exit: number | null;
  /** The agent's environment, or the input of a fence agent. */
  readonly variables: Readonly<Record<string, string>>;
}

export interface RecordedStep {
  /** The exit codes of the step's commands. */
  readonly exits: readonly number[];
  /** In the order of their beginning. A read-only call is kept once for each result. */
  readonly calls: readonly Call[];
  /** The settled state, as sorted lines: see cluster-state.ts. */
  readonly state: readonly string[];
}

export interface Recording {
  /** The program and its version. */
  readonly manager: string;
  /** The `fingerprintOf` the scenario when it was recorded. */
  readonly fingerprint: string;
  readonly steps: readonly RecordedStep[];
}

export const KEPT_RECORDINGS: string = join(import.meta.dirname, "recordings");

export function isReadOnly({ kind, action, variables }: Call): boolean {
  if (kind === "alert") return false;
  const isRecurring = (variables["OCF_RESKEY_CRM_meta_interval"] ?? "0") !== "0";
  return isRecurring || ["probe", "monitor", "status", "list"].includes(action);
}

export function fingerprintOf({ steps, observer }: Scenario): string {
  const acts = JSON.stringify([steps.map((step) => step.acts), observer]);
  return createHash("sha256").update(acts).digest("hex").slice(0, 12);
}

/** Returns null if there is no recording of the scenario as it is now. */
export function readRecording(dir: string, scenario: Scenario): Recording | null {
  const file = join(dir, `${scenario.name}.json`);
  if (!existsSync(file)) return null;
  const recording = JSON.parse(readFileSync(file, "utf8")) as Recording;
  return recording.fingerprint === fingerprintOf(scenario) ? mapCalls(recording, expanded) : null;
}

/** Writes one line for each call, so that two recordings can be compared with `diff`. */
export function writeRecording(dir: string, { name }: Scenario, recording: Recording): void {
  const text = JSON.stringify(mapCalls(recording, shortened)).replaceAll(
    /\{"(?:kind|exits)":|"state":/g,
    "\n$&",
  );
  mkdirSync(dir, { recursive: true });
  writeFileSync(join(dir, `${name}.json`), `${text}\n`);
}

/** In a file, a call may list only what has changed since the last call of that kind and action. */
type StoredCall = Call & { readonly changed?: Readonly<Record<string, string | null>> };

/** `map` gets each call with the variables of the last such call, and updates those in place. */
function mapCalls(
  recording: Recording,
  map: (call: StoredCall, last: Map<string, string>) => StoredCall,
): Recording {
  const lastOf = new Map<string, Map<string, string>>();
  const mapped = (call: Call): Call => {
    const key = `${call.kind} ${call.action}`;
    const last = lastOf.get(key) ?? new Map<string, string>();
    lastOf.set(key, last);
    return map(call, last);
  };
  const steps = recording.steps.map((step) => ({ ...step, calls: step.calls.map(mapped) }));
  return { ...recording, steps };
}

function shortened({ variables, ...call }: Call, last: Map<string, string>): StoredCall {
  const names = [...new Set([...last.keys(), ...Object.keys(variables)])];
  const changes = names.filter((name) => last.get(name) !== variables[name]);
  const changed = Object.fromEntries(changes.map((name) => [name, variables[name] ?? null]));
  apply(changed, last);
  return { ...call, changed } as StoredCall;
}

function expanded({ changed, ...call }: StoredCall, last: Map<string, string>): Call {
  if (changed === undefined) return call;
  apply(changed, last);
  return { ...call, variables: Object.fromEntries(last) };
}

function apply(changed: NonNullable<StoredCall["changed"]>, variables: Map<string, string>): void {
  for (const [name, value] of Object.entries(changed))
    if (value === null) variables.delete(name);
    else variables.set(name, value);
}
