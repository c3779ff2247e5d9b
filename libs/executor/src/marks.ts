/** The meta attributes by which the DC qualifies an operation. No agent sees them. */
import { AT_THRESHOLD_META, LAST_NODE_META } from "./lasting-failure.ts";
import type { Operation } from "./types.ts";

/** On a probe or start: the ledger has a holder on this node. */
export const HOLDER_META = "quorate_holder";
/**
 * On a probe that follows maintenance. The value is the timeout, in ms, of the stop that a former
 * holder gets if it is found stopped, or 0 if it must not be touched.
 */
export const RECHECK_META = "quorate_recheck";
/** On such a probe: if it finds the copy running, the plan stays valid. */
export const CONFIRMS_META = "quorate_confirms";
/** On the probe of a holder: a monitor under the copy's own definition has found it not running. */
export const CRASHED_META = "quorate_crashed";
/** On a probe: the same definition runs on another node, so "not configured" is a local fault. */
export const SPARE_META = "quorate_spare";
/** On a probe: a provider seems to be stopped on this node, so a failure means "not running". */
export const UNPROVIDED_META = "quorate_unprovided";
/** Begins the exit reason of such a probe. Histories store it, so it must not be reworded. */
export const WITHOUT_PROVIDER = "assumed stopped, because a resource that it needs is stopped";
/**
 * On a stop: the conditions under which its failure fences no node, each a `Blocking`, separated by
 * spaces. The log has only the one that has decided.
 */
export const BLOCKS_META = "quorate_blocks";
/**
 * On a stop: it was deferred, and another node now needs the resource. On a start: the last one
 * has failed on this node, and a success ends that failure.
 */
export const RETRY_META = "quorate_retry";
/**
 * On a recurring monitor: it is called under the definition with which the copy runs. The value
 * names the parameters of the monitor's own `<op>`, separated by spaces.
 */
export const AS_RUNNING_META = "quorate_as_running";
/** On any action: the plan is valid only until it has ended. The value is an `Interim`. */
export const INTERIM_META = "quorate_interim";
/** On a start or recurring monitor: someone may migrate the resource by hand. */
export const MIGRATABLE_META = "quorate_migratable";
/** On an operation with a parameter `secret:NAME`: all nodes take that for a reference. */
export const SECRETS_META = "quorate_secrets";

const MARKS: ReadonlySet<string> = new Set([
  AT_THRESHOLD_META,
  LAST_NODE_META,
  HOLDER_META,
  RECHECK_META,
  CONFIRMS_META,
  CRASHED_META,
  SPARE_META,
  UNPROVIDED_META,
  BLOCKS_META,
  RETRY_META,
  AS_RUNNING_META,
  INTERIM_META,
  MIGRATABLE_META,
  SECRETS_META,
]);

/** See `FAILED_STOP_RULES`. Release 0.8.0 knows only the first three. */
export type Blocking =
  | ("always" | "rejection" | "beside-user")
  | ("never-ran" | "rejected-start" | "failed-probe" | "former-definition" | "fenced-before")
  | "failed-retry";

/** What follows the action: a new decision, or first probes of its resource on the other nodes. */
export type Interim = "decision" | "probes";

export function isRecheck({ meta }: Pick<Operation, "meta">): boolean {
  return meta[RECHECK_META] !== undefined;
}

export function isRetry({ meta }: Pick<Operation, "meta">): boolean {
  return meta[RETRY_META] !== undefined;
}

export function hasHolder({ meta }: Operation): boolean {
  return meta[HOLDER_META] !== undefined;
}

export function withoutMarks(operation: Operation): Operation {
  const meta = Object.entries(operation.meta).filter(([name]) => !MARKS.has(name));
  return { ...operation, meta: Object.fromEntries(meta) };
}
