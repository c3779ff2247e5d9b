/**
 * The language of the twin's scenarios. An `@` in any text stands for a prefix that is unique to
 * the scenario's run, so that no resource or attribute inherits the history of another.
 */

export type Node = "node1" | "node2" | "node3";
export const NODES: readonly Node[] = ["node1", "node2", "node3"];

/** One action of a scenario. Without a node, an act applies to all nodes. */
export type Act =
  /** Applies statements in crmsh's syntax. */
  | { readonly kind: "configure"; readonly text: string }
  | { readonly kind: "command"; readonly line: string; readonly node?: Node }
  /** Starts, promotes or ends a resource behind the cluster's back. */
  | { readonly kind: "state"; readonly subject: string; readonly role: Role; readonly node?: Node }
  /** Tells an agent how to answer: see `obey` in agents/record.sh. */
  | { readonly kind: "order"; readonly file: string; readonly text: string; readonly node?: Node }
  /** Waits until an agent has begun this action. */
  | { readonly kind: "await"; readonly subject: string; readonly action: string }
  | { readonly kind: "node"; readonly node: Node; readonly event: NodeEvent };

type Role = "" | "started" | "promoted";
/** `stop` and `start` concern the cluster manager, which does not start at boot. */
type NodeEvent = "stop" | "start" | "power-cut" | "unplug";

/** The cluster settles after each step, and its state is recorded. */
export interface Step {
  readonly acts: readonly Act[];
  /** The step lasts at least until this subject is monitored again, if it is monitored at all. */
  readonly monitored?: { readonly subject: string; readonly node?: Node };
  readonly waitMs?: number;
  /** The step lasts at least until a line of the state or a call matches this pattern. */
  readonly until?: string;
  /** The cluster cannot finish its work, so the step does not wait for that. */
  readonly isStuck?: boolean;
  /** Records whether the first call that changes something came later than this. */
  readonly delayMs?: number;
}

export interface Scenario {
  /** Unique, and usable as a file name. */
  readonly name: string;
  readonly steps: readonly Step[];
  /** True if it concerns only its own primitives, and can share the cluster with others. */
  readonly isLocal?: boolean;
  /** The node on which commands run and the state is read. Default: node2. */
  readonly observer?: Node;
  /** Sets of resources that depend on each other, so that the order of their calls matters. */
  readonly dependent?: readonly (readonly string[])[];
  /** Records the largest number of calls of this action that run at once. */
  readonly countsConcurrency?: string;
}

type Options = Omit<Scenario, "name" | "steps">;

export function scenario(name: string, steps: readonly Step[], options: Options = {}): Scenario {
  return { name, steps, ...options };
}

export function local(name: string, steps: readonly Step[], options: Options = {}): Scenario {
  return { name, steps, isLocal: true, ...options };
}

/** Joins steps into one, so that the cluster does not settle in between. */
export function together(...steps: readonly Partial<Step>[]): Step {
  const options: Partial<Step> = Object.assign({}, ...steps);
  return { ...options, acts: steps.flatMap(({ acts = [] }) => acts) };
}

export function configure(...statements: readonly string[]): Step {
  return { acts: [{ kind: "configure", text: statements.join("\n") }] };
}

export function command(line: string, node?: Node): Step {
  return { acts: [{ kind: "command", line, ...on(node) }] };
}

export function wait(waitMs: number): Step {
  return { acts: [], waitMs };
}

export function crash(subject: string, node?: Node): Step {
  return {
    acts: [{ kind: "state", subject, role: "", ...on(node) }],
    monitored: { subject, ...on(node) },
  };
}

export function launch(subject: string, node: Node, role: Role = "started"): Step {
  return { acts: [{ kind: "state", subject, role, node }] };
}

interface Order {
  /** Default: the call does its work. */
  readonly exit?: number;
  readonly seconds?: number;
  readonly isLasting?: boolean;
  readonly node?: Node;
}

/** Changes the next call of an action on each node, or all calls. A probe is `probe`. */
export function order(subject: string, action: string, wanted: Order): Step {
  const { exit = "work", seconds = 0, isLasting = false, node } = wanted;
  const text = `${exit} ${seconds} ${isLasting ? "always" : "once"}\n`;
  const acts: Act[] = [{ kind: "order", file: `${subject}.${action}`, text, ...on(node) }];
  return /^(monitor|status)/.test(action)
    ? { acts, monitored: { subject, ...on(node) } }
    : { acts };
}

/** Makes the next call of an action on one node return this exit code. */
export function fail(subject: string, action: string, exit = 1, node: Node = "node1"): Step {
  return order(subject, action, { exit, node });
}

export function awaitCall(subject: string, action: string): Step {
  return { acts: [{ kind: "await", subject, action }] };
}

export function stopNode(node: Node): Step {
  return { acts: [{ kind: "node", node, event: "stop" }], until: `^node ${node}: offline` };
}

export function startNode(node: Node): Step {
  return { acts: [{ kind: "node", node, event: "start" }], until: `^node ${node}: online` };
}

export function loseNode(node: Node, event: "power-cut" | "unplug" = "power-cut"): Step {
  return { acts: [{ kind: "node", node, event }], ...untilFenced(node) };
}

export function untilFenced(node: Node): Pick<Step, "until"> {
  return { until: `^node ${node}: offline(?!.*unclean)` };
}

function on(node: Node | undefined): { readonly node?: Node } {
  return node === undefined ? {} : { node };
}
