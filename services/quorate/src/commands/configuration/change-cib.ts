/**
 * Applies statements as a single CIB change. The result is validated as a whole, and the write is
 * retried if the CIB changed concurrently.
 */
import { askAgents, findMistakes, unitWarnings } from "@quorate/agent-discovery";
import {
  type Cib,
  type CibOperation,
  SCHEMA_NAME,
  type XmlElement,
  attribute,
  changedResources,
  child,
  defaultTimeoutMs,
  descendants,
  equalElements,
  formatVersion,
  makeCib,
  makeElement,
  replaceOperation,
  upgradeCib,
  withAttribute,
  withCanonicalCase,
  withSection,
  withoutPlaces,
} from "@quorate/cib";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  changesBetween,
  fetchCib,
  planIntents,
} from "@quorate/cli";
import {
  type Intent,
  changedDefinitions,
  promotedMonitorWarnings,
  withAdvisedOperations,
} from "@quorate/operations";
import { countText, issueLine, visibleLine } from "@quorate/terminal";
import { type Issue, QuorateError, isQuorateError } from "@quorate/core";
import { type ChangeMode, type ReadStatements, changeConfiguration } from "@quorate/dialects";
import { readState } from "@quorate/scheduler";
import { checkCib } from "../../targets/check/check-cib.ts";
import { type DescribedEffect, describeEffect } from "../../targets/dry-run/change-effect.ts";
import { checkChanges, inMemoryCluster } from "../../targets/dry-run/in-memory-cluster.ts";
import type { Target } from "../../targets/cib-target.ts";
import { twoNodeWarnings } from "./two-node-warnings.ts";

export interface CibChange {
  readonly read: ReadStatements;
  readonly mode: ChangeMode;
  /** If present, the change consists of these intents, and `read` is empty. */
  readonly intents?: readonly Intent[];
  /** The name of the input, for messages. */
  readonly name: string;
  readonly dryRun: boolean;
  /** The output format of a dry run. Default: text. */
  readonly outputAs?: OutputAs;
  /**
   * Present only for commands with pcs-style arguments, such as `resource create`. Those commands
   * reject likely mistakes unless `force` is true. All other commands only warn about likely
   * mistakes, so that existing scripts keep working.
   */
  readonly typed?: { readonly force: boolean };
}

/**
 * The maximum number of attempts to apply a change. An attempt fails if another client modifies the
 * CIB between the read and the write.
 */
export const ATTEMPTS_MAX = 10;

export async function changeCib(cli: Cli, target: Target, change: CibChange): Promise<number> {
  const { read, name, dryRun, outputAs = "text" } = change;
  reportIssues(cli, read.issues, change, target);
  if (read.statements.length === 0 && change.intents === undefined) {
    throw new CommandFailure(EXIT.badData, `${name} contains no statements; nothing was changed`);
  }
  let plan: Plan | null = null;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    const present = await fetchCib(target.client, { latest: attempt > 1 && target.file === null });
    const isCurrent: boolean =
      plan !== null && equalElements(plan.before, configurationOf(present.root));
    if (plan === null || !isCurrent) plan = await planOf(cli, target, { present, change });
    if (dryRun) return printPlan(cli, target, { present, plan, outputAs });
    if (plan.changes.length === 0) {
      cli.print("No changes needed");
      return EXIT.ok;
    }
    const after = withSection(present.root, plan.after);
    const version = await replaceCib(cli, target, after);
    if (version === null) continue;
    for (const line of plan.changes) cli.printLine(`  * ${line}`);
    cli.print(`CIB version is now ${formatVersion(version)}`);
    const roots = { before: present.root, after };
    const warnings = target.file === null ? await twoNodeWarnings(target.client, roots) : [];
    for (const text of warnings) cli.environment.writeError(`${visibleLine(`warning: ${text}`)}\n`);
    return EXIT.ok;
  }
  const message = "other clients keep modifying the CIB; nothing was changed. Try again";
  throw new CommandFailure(EXIT.error, message);
}

interface Planned {
  readonly present: Cib;
  readonly plan: Plan;
  readonly outputAs: OutputAs;
}

/** Prints a dry run: the configuration changes and the cluster's resulting actions. */
async function printPlan(
  cli: Cli,
  target: Target,
  { present, plan, outputAs }: Planned,
): Promise<number> {
  const operations = [replacementOf(withSection(present.root, plan.after))];
  if (plan.changes.length > 0) await checkChanges(target.client, { operations, calls: [] });
  const predicted =
    plan.changes.length === 0 ? null : await predictEffect(cli, target, { present, plan });
  const warnings = predicted?.warnings ?? [];
  if (outputAs === "json") {
    const effect = predicted?.effect ?? { fencing: [], actions: [], dropped: [] };
    cli.printJson({
      configuration: plan.changes,
      changes: predicted?.lines ?? [],
      ...effect,
      ...(warnings.length === 0 ? {} : { warnings }),
    });
    return EXIT.ok;
  }
  for (const line of plan.changes) cli.printLine(`  * ${line}`);
  if (predicted !== null) {
    const none = "Nothing would start, stop or move";
    cli.print(predicted.lines.length === 0 ? none : "What the cluster would do:");
    for (const line of predicted.lines) cli.printLine(`  * ${line}`);
  }
  for (const text of warnings) cli.environment.writeError(`${visibleLine(`warning: ${text}`)}\n`);
  const isNothing = plan.changes.length === 0;
  cli.print(isNothing ? "No changes needed" : "Dry run: nothing was changed");
  return EXIT.ok;
}

/**
 * Simulates the cluster's reaction to the change. Returns null if no node is online, as in a CIB
 * file that no cluster has used yet.
 */
async function predictEffect(
  cli: Cli,
  target: Target,
  { present, plan }: Pick<Planned, "plan" | "present">,
): Promise<DescribedEffect | null> {
  const nowMs = cli.environment.wallMs();
  if (!readState(present, nowMs).nodes.some(({ online }) => online)) return null;
  const tried = inMemoryCluster(target.client, present, nowMs);
  const root = withSection(present.root, plan.after);
  await replaceCib(cli, { ...target, client: tried.client }, root);
  return describeEffect(present, tried, nowMs);
}

/**
 * A computed configuration change. The change stays valid as long as the cluster's configuration
 * equals `before`, even if the status section changes.
 */
interface Plan {
  readonly before: XmlElement;
  readonly after: XmlElement;
  readonly changes: readonly string[];
}

async function planOf(
  cli: Cli,
  target: Target,
  { present, change }: { readonly present: Cib; readonly change: CibChange },
): Promise<Plan> {
  const before = withoutPlaces(present.root);
  const { root, issues, mistakes } = await changedRoot(cli, target, { before, change });
  const isRefused = ({ severity, message }: Issue): boolean =>
    change.typed?.force === false && severity === "warning" && mistakes.has(message);
  const refused = issues.filter(isRefused);
  const others = issues.filter((issue) => !isRefused(issue));
  writeIssues(cli, refused.map(asError), change, target);
  reportIssues(cli, others, change, target);
  if (refused.length > 0) {
    const message =
      "nothing was changed. Fix the errors, or use --force to apply the change anyway";
    throw new CommandFailure(EXIT.badData, message);
  }
  const [was, is] = [configurationOf(before), configurationOf(root)];
  return { before: was, after: is, changes: changesBetween(before, root) };
}

function asError(issue: Issue): Issue {
  return { ...issue, severity: "error" };
}

export function configurationOf(root: XmlElement): XmlElement {
  return child(root, "configuration") ?? makeElement("configuration");
}

/**
 * Replaces the CIB and returns the new CIB version. Returns null if another client changed the CIB
 * first. The new document carries the version from which it was derived, so no concurrent change is
 * lost. The status section is not sent, because the cluster keeps its current status.
 */
export async function replaceCib(
  cli: Cli,
  { client }: Target,
  root: XmlElement,
): Promise<Cib["version"] | null> {
  try {
    return (await client.cibApply(replacementOf(root), cli.environment.user)).version;
  } catch (error) {
    if (isQuorateError(error) && error.code === "QUORATE_CIB_STALE") return null;
    throw error;
  }
}

function replacementOf(root: XmlElement): CibOperation {
  return replaceOperation(withSection(root, makeElement("status")));
}

interface Upgraded {
  readonly root: XmlElement;
  readonly issues: readonly Issue[];
}

interface Changed extends Upgraded {
  /** The issues that this change introduces. Existing issues are omitted. */
  readonly issues: readonly Issue[];
  /**
   * The texts of the warnings that indicate a mistake in the user's input. All other warnings
   * describe the consequences of the change for the cluster.
   */
  readonly mistakes: ReadonlySet<string>;
}

async function changedRoot(
  cli: Cli,
  target: Target,
  { before, change }: { readonly before: XmlElement; readonly change: CibChange },
): Promise<Changed> {
  const { root: edited, asked, warnings } = await editedRoot(cli, target, { before, change });
  const { root, issues: notes } = upgraded(before, edited);
  const isLive = target.file === null;
  const nodeErrors = isLive ? await unknownNodes(target, before, root) : [];
  const touched = touchedBy(before, root);
  const found = (await checkCib(cli, root, isLive, touched)).issues;
  // Normally only the issues that the change introduces are reported. If the cluster has no
  // resources yet, report existing issues too
  const isFirst = resourcesOf(before).length === 0;
  const old =
    found.length === 0 || isFirst ? [] : (await checkCib(cli, before, isLive, touched)).issues;
  const known = new Set(old.map(keyOf));
  const own = found.filter((issue) => !known.has(keyOf(issue)));
  const changedOnes = changedResources(before, root);
  const checked = { before, after: root, factsOf: asked.factsOf, isLive };
  const validates = change.typed !== undefined;
  const mistakes = await findMistakes(cli.environment, { ...checked, validates });
  const { programs, wrong, doubtful } = mistakes;
  const units = isLive ? await unitWarnings(cli.environment, root, changedOnes) : [];
  const silent = asked.silent.map(noMetadataWarning);
  const written = [...mistakes.written, ...programs, ...wrong, ...silent];
  return {
    root,
    issues: [
      ...notes,
      ...nodeErrors,
      ...own,
      ...silent,
      ...missingMonitorWarnings(before, root),
      ...warnings.map((message): Issue => ({
        severity: "warning",
        path: "",
        place: null,
        message,
      })),
      ...programs,
      ...wrong,
      ...doubtful,
      ...units,
    ],
    mistakes: new Set(written.map(({ message }) => message)),
  };
}

interface Edited {
  readonly root: XmlElement;
  readonly asked: Awaited<ReturnType<typeof askAgents>>;
  readonly warnings: readonly string[];
}

/** Applies the intents or statements, and adds the operations that the agents advise. */
async function editedRoot(
  cli: Cli,
  target: Target,
  { before, change }: { readonly before: XmlElement; readonly change: CibChange },
): Promise<Edited> {
  const { intents } = change;
  if (intents !== undefined) {
    const cib = makeCib(before);
    const bare = planIntents(cli, cib, intents).root;
    const asked = await askAgents(cli.environment, changedDefinitions(before, bare));
    const { root, warnings } = planIntents(cli, cib, intents, { advice: asked.advice });
    return { root: withCanonicalCase(root), asked, warnings };
  }
  const changed = changeConfiguration(before, change.read.statements, change.mode);
  if (!changed.ok) {
    const { code, issues } = changed.error;
    const [only] = issues;
    if (issues.length === 1 && only?.place === null) {
      // For commands such as `constraint order`, cut the message at its colon, because the advice
      // after the colon applies only to `quorate configure`
      const isKnown = change.typed !== undefined && code === "QUORATE_EXISTS";
      throw new QuorateError(code, isKnown ? only.message.replace(/:.*/s, "") : only.message);
    }
    writeIssues(cli, issues, change, target);
    throw new QuorateError(code, `${change.name} cannot be applied (${countText(issues)})`);
  }
  const asked = await askAgents(cli.environment, changedDefinitions(before, changed.value));
  const root = withAdvisedOperations(before, changed.value, asked.advice);
  return { root, asked, warnings: promotedMonitorWarnings(before, root) };
}

/**
 * Returns the ids of the changed resources, so that only their agents are queried (a cluster may
 * have hundreds of resources). If the default operation timeout changed, returns undefined, which
 * means all resources.
 */
function touchedBy(before: XmlElement, after: XmlElement): ReadonlySet<string> | undefined {
  if (defaultTimeoutMs(before) !== defaultTimeoutMs(after)) return undefined;
  return new Set(changedResources(before, after).flatMap((one) => attribute(one, "id") ?? []));
}

function noMetadataWarning(name: string): Issue {
  const message =
    `cannot read the metadata of ${name} on this machine, so its parameters are not checked ` +
    "and operations without a timeout get 20 s";
  return { severity: "warning", path: "", place: null, message };
}

/**
 * Warns about new resources that have no monitor operation. A monitor is missing if the operations
 * that the agent advises could not be read.
 */
function missingMonitorWarnings(before: XmlElement, after: XmlElement): Issue[] {
  const known = new Set(resourcesOf(before).map((one) => attribute(one, "id")));
  const added = resourcesOf(after).filter(
    (one) =>
      !known.has(attribute(one, "id")) &&
      attribute(one, "class") !== "stonith" &&
      attribute(one, "template") === null &&
      ![...descendants(one)].some(
        ({ name, attributes }) => name === "op" && attributes["name"] === "monitor",
      ),
  );
  if (added.length === 0) return [];
  const names = added.map((one) => attribute(one, "id")).join(", ");
  const message = `${names}: no monitor, so failures go unnoticed; add op monitor interval=10s`;
  return [{ severity: "warning", path: "", place: null, message }];
}

function resourcesOf(root: XmlElement): readonly XmlElement[] {
  const resources = child(configurationOf(root), "resources");
  return resources === null
    ? []
    : [...descendants(resources)].filter(({ name }) => name === "primitive");
}

function keyOf({ severity, path, message }: Issue): string {
  return [severity, path, message].join("\n");
}

/**
 * Converts Pacemaker 1 options, which how-tos still use, to their current form by running the
 * schema upgrade on the changed CIB (`after`). Does nothing if the upgrade would also alter the
 * existing configuration (`before`).
 */
function upgraded(before: XmlElement, after: XmlElement): Upgraded {
  const asOld = (root: XmlElement): Upgraded =>
    upgradeCib(withAttribute(root, "validate-with", "pacemaker-2.10"));
  const isCurrent = attribute(before, "validate-with") === SCHEMA_NAME;
  const isStable = isCurrent && equalElements(asOld(before).root, before);
  return isStable ? asOld(after) : { root: after, issues: [] };
}

/**
 * Rejects `node` statements for nodes that are not in the cluster. Such statements are often copied
 * from a how-to. Nodes are added with `quorate join`, not through the CIB.
 */
async function unknownNodes(
  { client }: Target,
  before: XmlElement,
  after: XmlElement,
): Promise<Issue[]> {
  const nodesOf = (root: XmlElement): readonly XmlElement[] =>
    child(configurationOf(root), "nodes")?.children ?? [];
  const nameOf = (node: XmlElement): string => attribute(node, "uname") ?? "";
  const known = new Set(nodesOf(before).map(nameOf));
  const added = nodesOf(after).filter((node) => !known.has(nameOf(node)));
  if (added.length === 0) return [];
  const members = (await client.status()).nodes.map(({ name }) => name);
  const have = `the cluster has ${members.join(", ")}`;
  return added
    .filter((node) => !members.includes(nameOf(node)))
    .map(({ place, ...node }) => {
      const message = `unknown node ${nameOf({ place, ...node })}: ${have}`;
      return { severity: "error", path: "", place, message };
    });
}

/**
 * Prints the issues.
 * @throws QuorateError if any issue is an error.
 */
function reportIssues(cli: Cli, issues: readonly Issue[], change: CibChange, target: Target): void {
  writeIssues(cli, issues, change, target);
  if (issues.every(({ severity }) => severity === "warning")) return;
  throw new QuorateError(
    "QUORATE_CIB_INVALID",
    `${change.name} is not valid (${countText(issues)})`,
  );
}

function writeIssues(
  cli: Cli,
  issues: readonly Issue[],
  { name, typed }: CibChange,
  { file }: Target,
): void {
  for (const issue of issues) {
    const isOfText = issue.place !== null || issue.path === "";
    const place = isOfText ? name : (file ?? "live CIB");
    // Commands such as `resource create` have no input file, so print no line number
    const line =
      typed === undefined
        ? issueLine(place, issue)
        : visibleLine(`${issue.severity}: ${issue.message}`);
    cli.environment.writeError(`${line}\n`);
  }
}
