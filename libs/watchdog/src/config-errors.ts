/**
 * Rejects a `stonith-watchdog-timeout` that is too short for the watchdog of one of the nodes, or
 * shorter than any possible watchdog setting needs. The DC would have to wait longer than such a
 * value says, so the error is reported at configuration time.
 */
import {
  type XmlElement,
  attribute,
  child,
  children,
  configuredWait,
  descendants,
  leastWaitMs,
  noticeOf,
} from "@quorate/cib";
import type { Issue } from "@quorate/core";
import { resetsWithinMs } from "./lease-times.ts";

const NAMES: ReadonlySet<string> = new Set([
  "fencing-watchdog-timeout",
  "stonith-watchdog-timeout",
]);
/**
 * The DC's minimum wait for a watchdog that has the shortest lease and device timeout that
 * quorate.yaml accepts.
 */
const SHORTEST_MS = leastWaitMs({
  resetsWithinMs: resetsWithinMs({ leaseMs: 2_000, timeoutMs: 2_000 }),
});

/**
 * Returns the errors in the configuration `root`. `state` is the CIB whose status section holds the
 * reset times that the nodes' watchdogs have promised.
 */
export function watchdogErrors(root: XmlElement, state: XmlElement = root): Issue[] {
  const configured = configuredWait(root);
  if (configured === "as needed" || configured === 0) return [];
  const status = child(state, "status");
  const nodes = (status === null ? [] : children(status, "node_state")).flatMap(
    (element) => attribute(element, "uname") ?? [],
  );
  const problems = nodes.flatMap((node) => {
    const notice = noticeOf(state, node);
    const leastMs = notice === null || notice.sbd !== undefined ? 0 : leastWaitMs(notice);
    return configured < leastMs ? [tooShortText(node, configured, leastMs)] : [];
  });
  if (problems.length === 0 && configured < SHORTEST_MS) {
    problems.push(tooShortText("any node", configured, SHORTEST_MS));
  }
  const place = placeOf(root);
  const path = "/cib/configuration/crm_config";
  return problems.map((message) => ({ severity: "error", path, place, message }));
}

function tooShortText(node: string, configuredMs: number, leastMs: number): string {
  return (
    `stonith-watchdog-timeout is ${configuredMs} ms, but the watchdog of ${node} needs up to ` +
    `${leastMs} ms. Increase the timeout, or set it to -1 to wait as long as each node needs`
  );
}

function placeOf(root: XmlElement): XmlElement["place"] {
  const options = child(child(root, "configuration") ?? root, "crm_config");
  const pairs = options === null ? [] : [...descendants(options)];
  return pairs.find((pair) => NAMES.has(attribute(pair, "name") ?? ""))?.place ?? null;
}
