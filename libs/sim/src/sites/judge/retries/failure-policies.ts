/** Reads how the administrator wants each primitive's failures to be handled. */
import type { XmlElement } from "@quorate/cib";
import { descendants, idOf, pairsOf } from "../elements.ts";
import type { Rules } from "../rules.ts";

export interface FailurePolicy {
  /** The setting that turns retries off, or null. */
  readonly optOut: string | null;
  /** `migration-threshold`, or null if it is not set. */
  readonly threshold: number | null;
  /** False if an `on-fail` other than `restart` decides what follows a failure. */
  readonly restarts: boolean;
  /** The node that it prefers, or null. */
  readonly home: string | null;
}

export function readFailurePolicies(
  configuration: XmlElement,
  { primitives }: Rules,
): ReadonlyMap<string, FailurePolicy> {
  const all = descendants(configuration);
  return new Map([...primitives].map(([id, { path }]) => [id, readPolicy(all, path)]));
}

function readPolicy(all: readonly XmlElement[], path: readonly string[]): FailurePolicy {
  const elements = path.map((id) => all.find((one) => idOf(one) === id)!);
  const meta = Object.assign({}, ...elements.map((one) => pairsOf(one, "meta_attributes")));
  const restarts = descendants(elements.at(-1)!).every(
    ({ attributes }) => (attributes["on-fail"] ?? "restart") === "restart",
  );
  const setting = ["failure-timeout", "migration-threshold"].find((name) => name in meta);
  const preference = all.find(
    ({ name, attributes: { rsc = "", score } }) =>
      name === "rsc_location" && path.includes(rsc) && Number(score) > 0,
  );
  return {
    optOut: setting ?? (restarts ? null : "on-fail"),
    threshold: "migration-threshold" in meta ? Number(meta["migration-threshold"]) : null,
    restarts,
    home: preference?.attributes["node"] ?? null,
  };
}
