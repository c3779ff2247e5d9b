/**
 * The steps of every change: read the CIB, plan, validate, store, and start again if another client
 * was faster. A node runs them for the API and for the command. The command runs them itself on a
 * file or an older node. All effects are the host's.
 */
import {
  type Advice,
  type Cib,
  type CibOperation,
  type CibVersion,
  type DocumentPair,
  SCHEMA_NAME,
  type Upgraded,
  type XmlElement,
  attribute,
  changedPart,
  clusterValue,
  configurationOf,
  equalElements,
  makeCib,
  upgradeCib,
  withAttribute,
  withCanonicalCase,
  withSection,
  withoutPlaces,
} from "@quorate/cib";
import { type Issue, QuorateError, isQuorateError } from "@quorate/core";
import { changedDefinitions, definitionsOf } from "./advised-operations.ts";
import { ChangeRefused, warningOf } from "./change-refused.ts";
import { changesBetween } from "./describe-changes.ts";
import type { Intent } from "./intent.ts";
import type { LiveCluster } from "./live-cluster.ts";
import { sparesUsers } from "./ordered-deletion.ts";
import { type Plan, edit, plan, replacementBy } from "./plan.ts";
import type { Facts } from "./planning.ts";
import { metaMistakes } from "./set-attributes.ts";

export interface ChangeRequest {
  readonly intents: readonly Intent[];
  /**
   * The findings that refuse the change, besides errors: all likely mistakes, only values that an
   * agent rejects, or nothing. `unchecked` is for routine changes, such as disabling a resource.
   * They must work in an emergency, so they run no agent and do not conflict with other changes.
   */
  readonly refuses: "mistakes" | "rejected" | "nothing" | "unchecked";
  /**
   * Refuses a change that certainly gives a disk or address two owners, as `mistakes` does anyway.
   */
  readonly refusesDoubleMounts?: boolean;
  readonly dryRun: boolean;
  readonly planner?: Planner;
}

/** Plans and validates a change elsewhere, after the intents. It may delete resources. */
export interface Planner {
  prepare(before: Cib, intents: readonly Intent[]): Promise<Prepared>;
  /** How long to wait for deleted resources to stop. */
  readonly waitSeconds: number;
}

export interface Finding extends Issue {
  /**
   * Present if the warning is a likely mistake in the input, and not just a consequence.
   * `uncertain`: another machine, or a node that joins later, may make it right.
   */
  readonly mistake?: "written" | "rejected" | "conflict" | "uncertain";
}

export interface Prepared extends Plan {
  /** The CIB on which the plan is based. */
  readonly before: Cib;
  /** One line for each changed object. Empty if the configuration stays as it is. */
  readonly summary: readonly string[];
  /** The warnings of the plan and of its validation. */
  readonly issues: readonly Issue[];
}

export interface Performed extends Prepared {
  /** The version after the change, or null if nothing was stored. */
  readonly version: CibVersion | null;
  /** In a dry run, the operations that would stop resources before they are deleted. */
  readonly stops?: readonly CibOperation[];
  /** In a dry run, true if the cluster would order the stops of deleted resources. */
  readonly ordersDeletions?: boolean;
  /** In a dry run, true for `delete --no-stop`. */
  readonly sparesUsers?: boolean;
}

export interface ChangeHost {
  /** Absent for a CIB file, where nothing runs. */
  readonly live?: LiveCluster | undefined;
  /** Returns the CIB as the user may read it. After attempt 1, it must be the latest. */
  read(attempt: number): Promise<Cib>;
  factsOf(cib: Cib): Facts;
  /**
   * Asks the agents of these primitives and templates which operations they advise. `unadvised`
   * returns the plan without advice, so that a node can check the user's rights before agents run.
   */
  advise(definitions: readonly XmlElement[], unadvised: () => Plan): Promise<Advice>;
  /** Finds the nodes that cannot be fenced. Routine changes get this check too. */
  fencingWarnings(root: XmlElement): readonly Issue[];
  /** Finds the disks and addresses that two resources newly share. It takes whole, valid CIBs. */
  conflicts(change: DocumentPair): readonly { message: string; isCertain: boolean }[];
  /** Returns the problems that the plan introduces. Fails if the user may not make the change. */
  review(before: XmlElement, plan: Plan, dryRun: boolean): Promise<readonly Finding[]>;
  /**
   * `root` is the CIB that the changes lead to.
   * @throws QuorateError QUORATE_CIB_STALE if another client has changed the CIB first
   */
  store(
    changes: readonly CibOperation[],
    transient: Plan["transient"],
    root?: XmlElement,
    options?: { readonly sparesUsers: boolean },
  ): Promise<CibVersion | null>;
}

/** The report that the command prints about a change. A node sends it as JSON. */
export interface ChangeDetails extends Pick<Plan, "pairs" | "moves" | "cleared"> {
  readonly enablesTwoNode: boolean;
}

/** An attempt fails if another client modifies the CIB between the read and the write. */
export const ATTEMPTS_MAX = 10;

/** These intents give no resource a disk, so an emergency need not wait for that check. */
const WITHOUT_DISKS: ReadonlySet<Intent["kind"]> = new Set([
  "move",
  "ban",
  "clear",
  "node",
  "property",
]);

/**
 * `beforeStoring` sees each attempt's plan, and may throw to prevent it.
 * @throws Refusal, ChangeRefused, or the host's errors
 */
export async function performAtOnce(
  request: ChangeRequest,
  host: ChangeHost,
  beforeStoring?: (prepared: Prepared) => Promise<void>,
): Promise<Performed> {
  let last: Prepared | null = null;
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt += 1) {
    const before = await host.read(attempt);
    try {
      if (request.planner !== undefined)
        last = await request.planner.prepare(before, request.intents);
      else
        last =
          request.refuses === "unchecked"
            ? prepareUnchecked(before, request, host)
            : (carriedOver(last, before) ?? (await prepareChecked(before, request, host)));
      await beforeStoring?.(last);
      const version = request.dryRun
        ? null
        : await host.store(last.changes, last.transient, last.root, {
            sparesUsers: sparesUsers(request.intents),
          });
      return { ...last, version };
    } catch (error) {
      if (!isQuorateError(error) || error.code !== "QUORATE_CIB_STALE") throw error;
    }
  }
  const message = "other clients keep modifying the CIB; nothing was changed. Try again";
  throw new QuorateError("QUORATE_CIB_STALE", message);
}

export function detailsOf({ before, root, pairs, moves, cleared }: Prepared): ChangeDetails {
  return { pairs, moves, cleared, enablesTwoNode: enablesTwoNode(before.root, root) };
}

export function enablesTwoNode(before: XmlElement, after: XmlElement): boolean {
  return !clusterValue(makeCib(before), "two-node") && clusterValue(makeCib(after), "two-node");
}

function prepareUnchecked(before: Cib, request: ChangeRequest, host: ChangeHost): Prepared {
  const { intents } = request;
  const planned = plan(edit(before.root, intents, host.factsOf(before)), () => null);
  // Disabling a fence device or its group may leave a node that cannot be fenced
  const known = new Set(host.fencingWarnings(before.root).map(({ message }) => message));
  const ofFencing = host.fencingWarnings(planned.root).filter(({ message }) => !known.has(message));
  const warnings = [...metaMistakes(planned.pairs), ...planned.warnings];
  const ofConflicts = intents.every(({ kind }) => WITHOUT_DISKS.has(kind))
    ? []
    : conflictFindings(host, { before: before.root, after: planned.root });
  const issues = judged([...warnings.map(warningOf), ...ofFencing, ...ofConflicts], request);
  return { ...planned, before, summary: changesBetween(before.root, planned.root), issues };
}

/** The result is stored as a whole, so that exactly what was validated takes effect. */
export async function prepareChecked(
  before: Cib,
  request: ChangeRequest,
  host: Pick<ChangeHost, "factsOf" | "advise" | "review" | "conflicts">,
): Promise<Prepared> {
  const { intents, dryRun } = request;
  const old = withoutPlaces(before.root);
  const edited = edit(old, intents, host.factsOf(before));
  const unadvised = (): Plan => asDocument(old, plan(edited)).planned;
  const isExact = intents.some((one) => one.kind === "define" && one.isExact);
  const definitions = isExact ? definitionsOf(edited.root) : changedDefinitions(old, edited.root);
  const advice = await host.advise(definitions, unadvised);
  const { planned, summary, notes } = asDocument(old, plan(edited, advice));
  const found: Finding[] = [
    ...notes,
    ...planned.warnings.map(warningOf),
    ...(await host.review(old, planned, dryRun)),
  ];
  const ofConflicts = found.some(isError)
    ? []
    : conflictFindings(host, { before: old, after: planned.root });
  return { ...planned, before, summary, issues: judged([...found, ...ofConflicts], request) };
}

function conflictFindings(host: Pick<ChangeHost, "conflicts">, change: DocumentPair): Finding[] {
  return host
    .conflicts(change)
    .map(({ message, isCertain }) =>
      isCertain ? { ...warningOf(message), mistake: "conflict" } : warningOf(message),
    );
}

/**
 * Returns the findings as warnings.
 * @throws ChangeRefused if there is an error, or a mistake that the request refuses
 */
function judged(found: readonly Finding[], request: ChangeRequest): readonly Issue[] {
  const { refuses, refusesDoubleMounts = false } = request;
  const isRefused = (mistake: Finding["mistake"]): boolean =>
    (refuses === "mistakes" ? mistake !== undefined : refuses === mistake) ||
    (refusesDoubleMounts && mistake === "conflict");
  const issues = found.map(({ mistake, ...issue }): Issue =>
    isRefused(mistake) ? { ...issue, severity: "error" } : issue,
  );
  if (issues.some(isError)) throw new ChangeRefused(issues, !found.some(isError));
  return issues;
}

/** Makes a plan replace the whole document, in its current form. `notes` tell of conversions. */
function asDocument(
  old: XmlElement,
  given: Plan,
): { planned: Plan; summary: readonly string[]; notes: readonly Issue[] } {
  const { root, issues: notes } = upgraded(old, withCanonicalCase(given.root));
  const summary = changesBetween(old, root);
  const changes = summary.length === 0 ? [] : [replacementBy(root)];
  return { planned: { ...given, root, changes }, summary, notes };
}

/**
 * Keeps the last attempt's plan if only the status has changed since. Validation is slow, so
 * repeating it would lose the race against a busy cluster every time.
 */
function carriedOver(last: Prepared | null, before: Cib): Prepared | null {
  if (last === null) return null;
  if (!equalElements(configurationOf(last.before.root), configurationOf(before.root))) return null;
  const root = withSection(before.root, configurationOf(last.root));
  return { ...last, before, root, changes: [replacementBy(root)] };
}

/**
 * Converts Pacemaker 1 options, which how-tos still use, to their current form by running the
 * schema upgrade on the changed CIB. Does nothing if that would also alter the old configuration.
 */
function upgraded(before: XmlElement, after: XmlElement): Pick<Upgraded, "root" | "issues"> {
  const asOld = (root: XmlElement): Upgraded =>
    upgradeCib(withAttribute(root, "validate-with", "pacemaker-2.10"));
  const { after: part } = changedPart(configurationOf(before), configurationOf(after));
  const tried = asOld(part);
  if (
    tried.issues.length === 0 &&
    equalElements(configurationOf(tried.root), configurationOf(part))
  )
    return { root: after, issues: [] };
  const isCurrent = attribute(before, "validate-with") === SCHEMA_NAME;
  const isStable = isCurrent && equalElements(asOld(before).root, before);
  return isStable ? asOld(after) : { root: after, issues: [] };
}

function isError({ severity }: Issue): boolean {
  return severity === "error";
}
