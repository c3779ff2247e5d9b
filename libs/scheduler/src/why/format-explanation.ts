/** Formats the output of `quorate why`, most important information first. Pure. */
import { INFINITY, scoreText } from "../model/score.ts";
import { publishedAssignment } from "../report/assignments.ts";
import type { ResourceExplanation } from "./explain-resource.ts";
import { asClause, failureText } from "./obstacles.ts";
import { plainId } from "./related-resources.ts";
import { CANDIDATES_MAX, candidateLines, promotionLines } from "./score-lines.ts";
import { utcText } from "./time-text.ts";
import type { FoundChange } from "./what-if.ts";

export interface PublishedExplanation extends ResourceExplanation {
  readonly lines: readonly string[];
}

/** Returns the explanation for output, both as lines and as the fields of its JSON. */
export function publishedExplanation(explanation: ResourceExplanation): PublishedExplanation {
  const assignments = explanation.assignments.map(publishedAssignment);
  return { ...explanation, assignments, lines: explanationLines(explanation) };
}

/** Formats an explanation. The first line gives the state and, if there is a problem, its cause. */
export function explanationLines(explanation: ResourceExplanation): string[] {
  const { resource, answer, obstacles, assignments, node, promoted } = explanation;
  if (explanation.silent !== undefined) return silentLines(explanation, explanation.silent);
  const { holds = [], now } = explanation;
  const held = section(
    "Held:",
    shortened(holds.map(({ summary, remedy }) => `    * ${summary}. ${remedy}`)),
  );
  // The scores and the plan do not apply while the resource itself is held
  if (holds.some((hold) => now.some((one) => plainId(one.resource) === plainId(hold.resource))))
    return [
      `${resource}: ${nowText(explanation)}, and is held`,
      ...held,
      ...section("Failures:", failureLines(explanation)),
    ];
  const [cause, ...others] = answer === "no" ? obstacles : ["", ...obstacles];
  const title = { there: "Notes:", coming: "Obstacles:", no: "Other obstacles:" }[answer];
  return [
    `${resource}: ${nowText(explanation)}${causeText(explanation, cause ?? "")}`,
    ...held,
    ...planLines(explanation),
    ...section(
      title,
      others.map((text) => `    * ${text}.`),
    ),
    ...(promoted ? promotionLines(assignments) : candidateLines(assignments, node)),
    ...section("Failures:", failureLines(explanation)),
    ...changeLines(explanation),
  ];
}

/** The CIB is outdated, so nothing that the scheduler derives from it is worth showing. */
function silentLines({ resource, now }: ResourceExplanation, silent: readonly string[]): string[] {
  const others = [...new Set(now.flatMap(({ nodes }) => nodes))].filter((n) => !silent.includes(n));
  const verb = silent.length === 1 ? "does" : "do";
  const rest = others.length === 0 ? "" : `; it also runs on ${others.join(", ")}`;
  return [
    `${resource}: was last seen on ${silent.join(", ")}, which ${verb} not respond${rest}`,
    "  It may be DOWN there. It starts elsewhere only after a fencing: see `quorate status -1`.",
  ];
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [`  ${title}`, ...lines];
}

/** Formats the cause as a continuation of the first line. */
function causeText(
  { now, node, promoted, plan, kind, lost }: ResourceExplanation,
  cause: string,
): string {
  if (cause === "") return "";
  const clause = asClause(cause);
  const nodes = now.flatMap((one) => one.nodes);
  if (promoted)
    return `, ${node === null ? "none promoted" : `not promoted on ${node}`}, because ${clause}`;
  if (nodes.length === 0) return `, because ${clause}`;
  if (nodes.every((one) => lost.includes(one))) return `; ${clause}`;
  if (node !== null && !nodes.includes(node)) return `, not on ${node}, because ${clause}`;
  if (nodes.length < now.length && kind === "group") return `, because ${clause}`;
  const leaves = plan.some(
    ({ task, blocked }) => !blocked && ["Stop", "Move", "Migrate"].includes(task),
  );
  return leaves ? `, but will not stay, because ${clause}` : `; ${clause}`;
}

function nowText({ now, kind, lost, plan }: ResourceExplanation): string {
  const active = now.filter(({ nodes }) => nodes.length > 0);
  const nodes = [...new Set(active.flatMap((one) => one.nodes))];
  const gone = nodes.filter((node) => lost.includes(node));
  const lossText =
    gone.length === 0
      ? ""
      : `, of which ${gone.join(", ")} ${gone.length === 1 ? "is" : "are"} lost`;
  const failed = `${nodes.length === gone.length ? "" : lossText}${now.some((one) => one.failed) ? ", FAILED" : ""}`;
  if (nodes.length > 0 && nodes.length === gone.length)
    return `was running on ${nodes.join(", ")}, which ${gone.length === 1 ? "is" : "are"} lost${failed}`;
  if (active.length === 0) return `runs nowhere${failed}`;
  const pending = now.flatMap((one) => one.pendingTask?.toLowerCase() ?? []);
  if (active.length === 1 && pending[0] !== undefined)
    return `is ${pending[0]} on ${nodes.join(", ")}${failed}`;
  if (now.some((one) => one.nodes.length > 1) && plan.some(({ task }) => task === "Migrate"))
    return `is migrating between ${nodes.join(" and ")}`;
  if (now.some((one) => one.nodes.length > 1))
    return `is active on ${nodes.join(" and ")} at the same time`;
  const promoted = [...new Set(now.flatMap((one) => (one.role === "Promoted" ? one.nodes : [])))];
  const roles = promoted.length === 0 ? "" : `, promoted on ${promoted.join(", ")}`;
  if (kind !== "group" || active.length === now.length)
    return `runs on ${nodes.join(", ")}${roles}${failed}`;
  const missing = now
    .filter((one) => one.nodes.length === 0)
    .map(({ resource }) => plainId(resource));
  return `only ${active.length} of ${now.length} members running, on ${nodes.join(", ")}${failed}; stopped: ${[...new Set(missing)].join(", ")}`;
}

function planLines({
  plan,
  fencing,
  assignments,
  answer,
  node,
  obstacles,
}: ResourceExplanation): string[] {
  const first =
    answer === "coming" && fencing.length > 0
      ? `, once fencing of ${fencing.map((one) => one.node).join(", ")} completes`
      : "";
  const heading = {
    there:
      plan.length === 0
        ? "It is running where it should."
        : "It is running, and these actions are planned:",
    coming: `It will run${node === null ? "" : ` on ${node}`} after these actions${first}:`,
    no: plan.length === 0 ? "No actions are planned for it." : "Planned actions:",
  }[answer];
  const lines = plan.map(
    ({ task, resource, from, to, blocked }) =>
      `    ${task} ${plainId(resource)}${placeText(from, to)}${blocked ? " (blocked)" : ""}`,
  );
  const shown = assignments.filter(({ to }) => to !== null || obstacles.length === 0);
  const reasons = [
    ...new Set(
      shown.map(
        ({ resource, to, reason }) =>
          `    ${plainId(resource)} ${to === null ? "will not run" : `is assigned to ${to}`}: ${reason}.`,
      ),
    ),
  ];
  // The obstacles and the table of nodes show these
  const exclusions = new Set(assignments.flatMap((one) => (one.listsExclusions ? one.reason : [])));
  const causes = [...new Set(plan.flatMap((one) => one.causes))].filter(
    (cause) => !exclusions.has(cause) && !reasons.some((line) => line.includes(cause)),
  );
  return [
    `  ${answer === "coming" && lines.length === 0 ? "It will run there." : heading}`,
    ...lines,
    ...causes.map((cause) => `      because ${cause}`),
    ...section("Why:", shortened(reasons)),
  ];
}

/**
 * Truncates the list to `CANDIDATES_MAX` lines. For a large clone, the first instances are
 * representative.
 */
function shortened(lines: readonly string[]): readonly string[] {
  return lines.length <= CANDIDATES_MAX
    ? lines
    : [...lines.slice(0, CANDIDATES_MAX), `    ... and ${lines.length - CANDIDATES_MAX} more`];
}

function placeText(from: string | null, to: string | null): string {
  if (from !== null && to !== null && from !== to) return ` ${from} -> ${to}`;
  return ` on ${to ?? from ?? "no node"}`;
}

function failureLines({ failures, failCounts }: ResourceExplanation): string[] {
  const dated = new Set(failures.filter(({ atMs }) => atMs !== null).map(failureText));
  const shown = failures.filter((one) => one.atMs !== null || !dated.has(failureText(one)));
  const operations = shown.map(
    (one) => `    * ${failureText(one)}${one.atMs === null ? "" : `, at ${utcText(one.atMs)}`}.`,
  );
  const counts = failCounts.map(({ resource, node, count, migrationThreshold, expiresAtMs }) => {
    const times = count >= INFINITY ? "permanently" : count === 1 ? "once" : `${count} times`;
    const limit =
      migrationThreshold >= INFINITY
        ? ""
        : `; its migration-threshold is ${scoreText(migrationThreshold)}`;
    return `    * ${plainId(resource)} has failed ${times} on ${node}${limit}${expiresAtMs === null ? "" : `; the fail count expires at ${utcText(expiresAtMs)}`}.`;
  });
  return [...new Set([...operations, ...counts])];
}

function changeLines({ change, node, answer, promoted }: ResourceExplanation): string[] {
  const goal = `${promoted ? "promote it" : "make it run"}${node === null ? "" : ` on ${node}`}`;
  if (answer === "there" || answer === "coming" || change === null) return [];
  const {
    found: [first, ...others],
    together,
    tried,
    more,
  } = change;
  if (first !== undefined)
    return [
      `  The smallest single change that would ${goal}:`,
      ...foundLines(first),
      ...section("Also possible:", others.flatMap(foundLines)),
    ];
  if (together.length > 0)
    return [
      `  No single change would ${goal}, but these changes together would:`,
      ...together.flatMap(foundLines),
    ];
  return [
    `  Found no single change that would ${goal} (${tried} tried${more ? ", more remain" : ""}).`,
  ];
}

function foundLines({ text, command, alsoMoves }: FoundChange): string[] {
  const shown = alsoMoves
    .slice(0, 3)
    .map(({ resource, from, to }) =>
      from === null
        ? `start ${resource} on ${to}`
        : to === null
          ? `stop ${resource} on ${from}`
          : `move ${resource} ${from} -> ${to}`,
    );
  const more =
    alsoMoves.length > shown.length ? ` and ${alsoMoves.length - shown.length} more` : "";
  const caution = command?.startsWith("quorate constraint delete ") ? ", if it is not needed" : "";
  return [
    `    * ${text}${caution}.`,
    ...(command === null ? [] : [`        ${command}`]),
    ...(shown.length === 0 ? [] : [`        It would also ${shown.join(", ")}${more}.`]),
  ];
}
