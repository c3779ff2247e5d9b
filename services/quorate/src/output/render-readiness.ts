/** Formats the table of `quorate readiness`, with one row for each node and loss. Pure. */
import { elapsedText } from "@quorate/health";
import { distinctObstacles, namesText, weakest } from "@quorate/policy-engine";
import { labelled, labelledAdvice, spanText, visibleLine } from "@quorate/terminal";
import type {
  Evidence,
  FenceEvidence,
  LossReadiness,
  NodeReadiness,
  Obstacle,
  Readiness,
} from "@quorate/wire";

const HEADINGS = ["IF LOST", "FAILOVER", "AT MOST"] as const;
const VERDICTS = { yes: "works", no: "FAILS", unknown: "unknown" } as const;
const ANSWERS = {
  yes: "READY: the cluster would survive",
  no: "NOT READY: the cluster would not recover from",
  unknown: "UNKNOWN: the cluster may not recover from",
} as const;
const NAMES_MAX = 6;

type Row = NodeReadiness | LossReadiness;

export function renderReadiness(readiness: Readiness, columns: number): readonly string[] {
  const { nodes, atMs, domains, asked } = readiness;
  if (asked !== null) return renderAsked(readiness, asked, columns);
  const cells = [...nodes, ...domains].map((row) => [
    visibleLine(nameOf(row)),
    VERDICTS[row.verdict],
    row.maxMs === null ? "-" : boundText(row.maxMs),
  ]);
  const widths = HEADINGS.map((heading, at) =>
    Math.max(heading.length, ...cells.map((row) => row[at]!.length)),
  );
  const lead = (row: readonly string[]): string =>
    row.map((cell, at) => `${cell.padEnd(widths[at]!)}  `).join("");
  const fold = (text: string, first: string): string[] => labelled(first, text, columns);
  const down = distinctObstacles(readiness).filter(({ kind }) => kind === "down");
  /** The first row that shows each cause. */
  const firstRows = new Map<string, string>();
  const causesOf = (node: NodeReadiness): string[] => {
    const own = node.obstacles.filter(({ kind }) => kind !== "down");
    const earlier = [...new Set(own.flatMap(({ cause }) => firstRows.get(cause) ?? []))];
    const fresh = own.filter(({ cause }) => !firstRows.has(cause));
    for (const { cause } of fresh) firstRows.set(cause, node.node);
    return [
      ...fresh.flatMap((obstacle) => obstacleLines(obstacle, node.staysDown, atMs, columns)),
      ...(earlier.length === 0 ? [] : fold(`as for ${namesText(earlier)}`, "  Cause: ")),
    ];
  };
  const rows = nodes.flatMap((node, at) => [
    ...fold(effectText(node), lead(cells[at]!)),
    ...causesOf(node),
    ...(node.verdict === "no" ? [] : fold(basisText(node, atMs), "  Basis: ")),
  ]);
  return [
    ...fold(headline(readiness, down), ""),
    ...unavailableLines(readiness, columns),
    ...down.flatMap((obstacle) => obstacleLines(obstacle, obstacle.resources, atMs, columns)),
    ...(readiness.verdict === "yes" ? fold(proofText(readiness), "") : []),
    "",
    `${lead(HEADINGS)}WHAT WOULD HAPPEN`,
    ...rows,
    ...domains.flatMap((domain, at) => [
      ...fold(effectText(domain), lead(cells[nodes.length + at]!)),
      ...fold(membersText(domain), "  Lost:  "),
      ...lossCauseLines(
        [...domain.obstacles.filter(({ kind }) => kind !== "down"), ...domain.doubts],
        columns,
      ),
    ]),
    ...noteLines(readiness, columns),
  ];
}

function renderAsked(readiness: Readiness, loss: LossReadiness, columns: number): string[] {
  const { name, verdict, maxMs, obstacles, doubts } = loss;
  const bound = maxMs === null ? "" : ` (at most ${boundText(maxMs)})`;
  return [
    ...labelled("", `${ANSWERS[verdict]} the loss of ${name}`, columns),
    ...unavailableLines(readiness, columns),
    "",
    ...labelled("  Lost:  ", membersText(loss), columns),
    ...labelled("  Then:  ", effectText(loss) + bound, columns),
    ...lossCauseLines([...obstacles, ...doubts], columns),
    ...noteLines(readiness, columns),
  ];
}

function membersText({ nodes, devices, storage }: LossReadiness): string {
  const parts = [...nodes, ...devices, ...storage.map((id) => `the storage of ${id}`)];
  return namesText(parts, 2 * NAMES_MAX);
}

/** The nodes of one room usually share their remedy, which is then shown once. */
function lossCauseLines(causes: LossReadiness["doubts"], columns: number): string[] {
  const lines = [...Map.groupBy(causes, ({ remedy }) => remedy)].flatMap(([remedy, same]) => [
    ...same.flatMap(({ cause }) => labelled("  Cause: ", cause, columns)),
    ...remedy.split("\n").flatMap((step) => labelledAdvice("  Fix:   ", step, columns)),
  ]);
  return [...lines, "  Basis: simulated"];
}

function unavailableLines({ unavailable }: Readiness, columns: number): string[] {
  const without = unavailable.map(({ node, state }) => `${node} (${state})`);
  return without.length === 0 ? [] : labelled("Not counted on: ", without.join(", "), columns);
}

function noteLines({ notChecked, warnings, domains, asked }: Readiness, columns: number): string[] {
  const subjects = new Set([...domains, asked].flatMap((loss) => loss?.notChecked ?? []));
  const unchecked = [
    ...(subjects.size === 0 ? [] : [[...subjects].join("; ")]),
    ...notChecked.map(
      ({ resources, nodes, reason }) =>
        `${namesText(resources, NAMES_MAX)} on ${namesText(nodes)}: ${reason}`,
    ),
  ];
  const notes = [
    ...unchecked.flatMap((text) => labelled("Not checked: ", text, columns)),
    ...warnings.flatMap((warning) => labelledAdvice("Warning: ", warning, columns)),
  ];
  return notes.length === 0 ? [] : ["", ...notes];
}

function nameOf(row: Row): string {
  return "node" in row ? row.node : row.name;
}

function boundText(maxMs: number): string {
  return spanText(Math.ceil(maxMs / 1_000) * 1_000);
}

function headline(readiness: Readiness, down: readonly Obstacle[]): string {
  const { verdict, nodes, domains, unavailable, unfencedWithoutPower } = readiness;
  const scope = unavailable.length === 0 ? "" : " that is up";
  if (verdict === "yes" && unfencedWithoutPower.length > 0)
    return `READY for a crash of any one node${scope}, but NOT for a power loss of ${namesText(unfencedWithoutPower)}`;
  if (verdict === "yes")
    return `${ANSWERS.yes} the loss of any one node${scope}${domains.length === 0 ? "" : " or failure domain"}`;
  if (down.length > 0)
    return `NOT READY: down already: ${namesText(down.flatMap(({ resources }) => resources))}`;
  const deciding = [...nodes, ...domains].filter((one) => one.verdict === verdict);
  if (verdict === "no" && deciding.length === 0)
    return "NOT READY: guests could not move as they are: see the first warning";
  const names = namesText(deciding.map(nameOf)) || "some failure domains";
  return verdict === "no"
    ? `NOT READY: a failover would fail for ${names}`
    : `UNKNOWN: the failover for ${names} could not be checked`;
}

function proofText({ nodes, domains, atMs }: Readiness): string {
  const evidence = weakest(
    nodes.map((node) => node.evidence),
    atMs,
  );
  const subject = domains.length === 0 ? "" : " for a node";
  const advice = evidence.level === "drilled" ? "" : " Only `quorate drill` proves a failover.";
  return `Weakest evidence${subject}: ${evidenceText(evidence, atMs)}.${advice}`;
}

function basisText({ moves, fencing }: NodeReadiness, nowMs: number): string {
  const ofMoves = weakest(
    moves.map(({ evidence }) => evidence),
    nowMs,
  );
  const parts = [
    ...(fencing === null ? [] : [fencingText(fencing, nowMs)]),
    ...(moves.length === 0 ? [] : [`start ${evidenceText(ofMoves, nowMs)}`]),
  ];
  return parts.join("; ") || "simulated";
}

function fencingText({ state, atMs, isStatusOnly }: FenceEvidence, nowMs: number): string {
  if (state === "unchecked" || atMs === null) return "fence device not checked";
  const limit = isStatusOnly === true ? " (permission to switch not checked)" : "";
  return `fence device ${state} ${ageText(nowMs - atMs)}${limit}`;
}

function evidenceText({ level, atMs }: Evidence, nowMs: number): string {
  return level === "simulated" ? level : `${level} ${ageText(nowMs - atMs)}`;
}

function ageText(ageMs: number): string {
  return ageMs < 60_000 ? "just now" : `${elapsedText(ageMs)} ago`;
}

function effectText({ moves, staysDown, verdict, obstacles }: Row): string {
  const isStale = obstacles.some(({ kind }) => kind === "replication");
  const fate = isStale ? "would stay down or lose data" : "would stay down";
  const byTarget = new Map<string, string[]>();
  for (const { resource, to, isPromotion, isNeedless } of moves) {
    // The first members of a group would start, but its service would not
    if (staysDown.includes(resource)) continue;
    const target = `${isPromotion ? "promoted on" : "->"} ${to.join(" ")}${isNeedless ? " (needlessly)" : ""}`;
    byTarget.set(target, [...(byTarget.get(target) ?? []), resource]);
  }
  const parts = [
    ...(staysDown.length === 0 ? [] : [`${namesText(staysDown, NAMES_MAX)} ${fate}`]),
    ...[...byTarget].map(([target, resources]) => `${namesText(resources, NAMES_MAX)} ${target}`),
  ];
  if (parts.length > 0 || verdict !== "no") return parts.join("; ") || "nothing would move";
  const hasQuorum = obstacles.every(({ kind }) => kind === "fencing");
  return hasQuorum ? "nothing would move, but the fencing would fail" : "the cluster would stop";
}

function obstacleLines(
  { resources, cause, remedy, source, evidence }: Obstacle,
  staysDown: readonly string[],
  nowMs: number,
  columns: number,
): string[] {
  const subject = resources.length === staysDown.length ? "" : `${namesText(resources)}: `;
  const basis =
    source === "ledger"
      ? `a real attempt ${ageText(nowMs - evidence.atMs)}`
      : evidenceText(evidence, nowMs);
  return [
    ...labelled("  Cause: ", `${subject}${cause}`, columns),
    ...remedy.split("\n").flatMap((step) => labelledAdvice("  Fix:   ", step, columns)),
    ...labelled("  Basis: ", basis, columns),
  ];
}
