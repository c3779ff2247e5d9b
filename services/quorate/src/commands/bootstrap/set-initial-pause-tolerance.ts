/**
 * Sets the property `pause-tolerance` in the cluster that `quorate init` creates. Running `init`
 * again must not change the timing of an existing cluster, so the property is written only while a
 * marker file shows that the cluster is still being created. The marker file holds the value of the
 * `--pause-tolerance` option, if that option was given.
 */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import {
  type Cib,
  type CibOperation,
  attribute,
  child,
  clusterOption,
  clusterValue,
  descendants,
  pauseToleranceProblem,
  readClusterOption,
  setPropertyOperation,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { CommandFailure, EXIT, fetchCib } from "@quorate/cli";
import { type Platform, platformText, recommendedPauseTolerance } from "@quorate/health";
import { timeZoneDefault } from "@quorate/machine/agents";

export interface ToleranceChoice {
  /**
   * The value of `pause-tolerance`, or null if the cluster already existed and does not set that
   * property.
   */
  readonly value: string | null;
  readonly source: "platform" | "option" | "existing";
  readonly platform: Platform;
}

export interface ToleranceRequest {
  readonly dataDir: string;
  /** The value of `--pause-tolerance`. */
  readonly given: string | undefined;
  readonly platform: Platform;
  readonly by: string;
}

const NAME = "pause-tolerance";
const MARKER = "pause-tolerance.pending";
/**
 * The least stickiness: no resource moves only to balance the nodes, and location preferences still
 * count. The set has the id that `quorate configure rsc_defaults` changes.
 */
const DEFAULT_STICKINESS: CibOperation = {
  kind: "modify",
  section: "rsc_defaults",
  xml:
    '<rsc_defaults><meta_attributes id="rsc-options">' +
    '<nvpair id="rsc-options-resource-stickiness" name="resource-stickiness" value="1"/>' +
    "</meta_attributes></rsc_defaults>",
  allowCreate: true,
};

/** @throws CommandFailure if the value of `--pause-tolerance` is invalid */
export function checkToleranceOption(given: string | undefined): void {
  const problem = given === undefined ? null : pauseToleranceProblem(given);
  if (problem !== null) throw new CommandFailure(EXIT.usage, `--${NAME} ${given}: ${problem}`);
}

export async function markTolerancePending(dataDir: string, given = ""): Promise<void> {
  const { writeDurable } = await import("@quorate/runtime");
  await writeDurable(join(dataDir, MARKER), given, 0o600);
}

/**
 * Sets `pause-tolerance`, `time-zone` and the default stickiness in a new cluster, and returns the
 * tolerance in effect.
 * @throws CommandFailure if the value given with `--pause-tolerance` would change an existing
 *   cluster
 */
export async function applyInitialTolerance(
  client: QuorateClient,
  { dataDir, given, platform, by }: ToleranceRequest,
): Promise<ToleranceChoice> {
  const { exists, readText } = await import("@quorate/runtime");
  const marker = join(dataDir, MARKER);
  const cib = await fetchCib(client);
  const current = clusterOption(cib, NAME);
  if (await exists(marker)) {
    const usual = recommendedPauseTolerance(platform);
    // A cluster starts with its platform's value. Any other was set after an interrupted `init`
    const isUntouched = (current ?? usual) === usual;
    const chosen = given ?? (isUntouched ? await readText(marker) : "");
    const value = chosen || (current ?? usual);
    const zone = timeZoneDefault(cib);
    if (zone !== null) await client.cibApply(zone, by);
    if (!hasDefaultStickiness(cib)) await client.cibApply(DEFAULT_STICKINESS, by);
    if (value !== current)
      await client.cibApply(setPropertyOperation(cib.root, { name: NAME, value }), by);
    await rm(marker, { force: true });
    if (chosen) return { value, source: "option", platform };
    return { value, source: isUntouched ? "platform" : "existing", platform };
  }
  await rm(marker, { force: true });
  if (given !== undefined && readClusterOption(NAME, given) !== clusterValue(cib, NAME)) {
    const advice = `run \`quorate property set ${NAME}=${given}\``;
    const message = `the cluster already exists, and init does not change its timing: ${advice}`;
    throw new CommandFailure(EXIT.exists, message);
  }
  return { value: current, source: "existing", platform };
}

/** An administrator may have set one between an interrupted `init` and its repetition. */
function hasDefaultStickiness({ root }: Cib): boolean {
  const defaults = child(child(root, "configuration") ?? root, "rsc_defaults");
  const elements = defaults === null ? [] : [...descendants(defaults)];
  return elements.some((one) => attribute(one, "name") === "resource-stickiness");
}

/** Returns a text that explains the chosen `pause-tolerance` and how to change it. */
export function toleranceText({ value, source, platform }: ToleranceChoice): string {
  const change = `To change it: quorate property set ${NAME}=TIME`;
  if (source === "existing") return `${NAME} stays ${value ?? "unset"}. ${change}`;
  const reason =
    source === "option" ? "as requested" : `because this node runs ${platformText(platform)}`;
  return [
    `${NAME} is ${value}, ${reason}.`,
    "A silent node has that long to resume, unless its fence device reports it off.",
    change,
  ].join("\n");
}
