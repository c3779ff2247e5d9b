/** Plans and judges the text of `quorate apply`. Runs in the reviewer's thread. */
import { type Caller, isRestricted } from "@quorate/access";
import { type AgentEnvironment, askAgents, reviewChange } from "@quorate/agent-discovery";
import {
  type Cib,
  type XmlElement,
  configurationOf,
  makeCib,
  requireLoadableSize,
  touchedPart,
} from "@quorate/cib";
import { type Issue, QuorateError, SECRET_MASK } from "@quorate/core";
import { readStatements } from "@quorate/dialects";
import { fenceableNodes } from "@quorate/fencing-gateway";
import { type NodeAddress, changeConflicts } from "@quorate/health";
import {
  ChangeRefused,
  type Facts,
  type Finding,
  type Intent,
  type Prepared,
  type Statement,
  StatementsRefused,
  applyErrors,
  edit,
  keptSettings,
  omittedProtected,
  prepareChecked,
  removalObstacles,
  removedDefinitions,
  someOf,
  survivorsOf,
} from "@quorate/operations";
import { type ClusterState, readState } from "@quorate/scheduler";
import { predictApplication } from "./predict-application.ts";

export interface ApplicationJob {
  readonly text: string;
  /** The name of the text in messages. */
  readonly name: string;
  /** These are planned before the text. */
  readonly intents: readonly Intent[];
  readonly prune: boolean;
  readonly allowRestart: boolean;
  readonly force: boolean;
  readonly exact: boolean;
  readonly dryRun: boolean;
  readonly caller: Caller;
  readonly agents: AgentEnvironment;
  readonly witnesses: readonly string[];
  readonly nodeAddresses: readonly NodeAddress[];
}

export interface Application {
  /** The new `configuration` element, or null if it equals the present one. */
  readonly configuration: XmlElement | null;
  readonly summary: readonly string[];
  readonly actions: readonly string[];
  readonly kept: readonly string[];
  readonly warnings: readonly string[];
  /** The reasons why the change must not be stored. */
  readonly obstacles: readonly string[];
}

const ERRORS_MAX = 10;

/** @throws QuorateError QUORATE_CIB_INVALID */
export async function planApplication(
  cib: Cib,
  nowMs: number,
  job: ApplicationJob,
): Promise<Application> {
  const { statements, issues: found } = readStatements(job.text);
  // A misplaced parameter may be a secret
  const issues = found.map((one) => ({
    ...one,
    message: one.message.replace(/("[\w-]+=).*"/s, `$1${SECRET_MASK}"`),
  }));
  requireValid(issues, job);
  requireValid(applyErrors(statements, cib.root), job);
  let state: ClusterState | undefined;
  const facts = { nowMs, state: () => (state ??= readState(cib, nowMs)) };
  const { prepared, mistakes } = await prepare(cib, statements, { facts, job });
  const { summary, root: after } = prepared;
  const kept = keptSettings(statements, job.exact ? after : cib.root);
  const unnamed = about(
    job.exact ? omittedProtected(statements, cib.root) : [],
    (settings) => `--exact does not reset ${settings}. Add that to the file as a property`,
  );
  const slips = job.force ? [] : mistakes.map((issue) => issueText(issue, job));
  const warnings = [...issues, ...prepared.issues]
    .map((issue) => issueText(issue, job))
    .filter((text) => !slips.includes(text));
  if (summary.length === 0)
    return { configuration: null, summary, actions: [], kept, warnings, obstacles: unnamed };

  const change = { before: cib.root, after };
  const survivors = survivorsOf(cib.root, after, facts);
  const stored =
    survivors.intents.length === 0 ? after : edit(after, survivors.intents, facts).root;
  const predicted = predictApplication({ ...change, after: stored }, nowMs);
  const fenceable = fenceableNodes(after);
  const unfenceable = fenceableNodes(cib.root).filter((node) => !fenceable.includes(node));
  const disks = changeConflicts(change, nowMs);
  const refused = job.force ? [] : disks.filter(({ isCertain }) => isCertain);
  const obstacles = [
    ...unnamed,
    ...about(
      unfenceable,
      (nodes) => `${nodes} could no longer be fenced. Add the fence devices to the file`,
    ),
    ...(isRestricted(makeCib(after), job.caller)
      ? ["you would no longer be an administrator. Add your acl_target to the file"]
      : []),
    ...removalObstacles(change, facts),
    ...[...slips.slice(0, ERRORS_MAX), ...refused.map(({ message }) => message)].map(
      (text) => `${text}${text.endsWith("?") ? "" : "."} To accept that, use --force`,
    ),
    ...(slips.length > ERRORS_MAX
      ? [`there are ${slips.length - ERRORS_MAX} more such mistakes`]
      : []),
    ...about(
      job.prune ? [] : removedDefinitions(change, { countsProperties: !job.exact }),
      (titles) => `the file lacks ${titles}. To delete that, use --prune`,
    ),
    ...about(
      job.allowRestart ? [] : predicted.interruptions,
      (steps) => `the cluster would ${steps}. To accept that, use --allow-restart`,
    ),
  ];
  return {
    configuration: configurationOf(after),
    summary,
    actions: predicted.actions,
    kept,
    warnings: [
      ...warnings,
      ...disks.filter((one) => !refused.includes(one)).map(({ message }) => message),
      ...survivors.warnings,
      ...predicted.warnings,
    ],
    obstacles,
  };
}

async function prepare(
  cib: Cib,
  statements: readonly Statement[],
  { facts, job }: { readonly facts: Facts; readonly job: ApplicationJob },
): Promise<{ readonly prepared: Prepared; readonly mistakes: readonly Finding[] }> {
  const environment = { ...job.agents, witnesses: job.witnesses, wallMs: () => facts.nowMs };
  const intents = [
    ...job.intents,
    { kind: "define", statements, mode: "apply", isExact: job.exact } as const,
  ];
  let findings: readonly Finding[] = [];
  try {
    const prepared = await prepareChecked(
      cib,
      { intents, refuses: "nothing", dryRun: job.dryRun },
      {
        factsOf: () => facts,
        advise: async (definitions) => (await askAgents(environment, definitions)).advice,
        // The caller reports these, because a refusal must come with the differences
        conflicts: () => [],
        async review(before, { root: after, changes }, dryRun) {
          if (changes.length === 0) return [];
          for (const { xml } of changes) requireLoadableSize(xml);
          const part = touchedPart({ before, after });
          findings = await reviewChange(environment, {
            ...part,
            isLive: true,
            validates: true,
            mayWrite: !dryRun,
            nodeAddresses: job.nodeAddresses,
          });
          return findings;
        },
      },
    );
    const mistakes = findings.filter(({ mistake = "uncertain" }) => mistake !== "uncertain");
    return { prepared, mistakes };
  } catch (error) {
    if (error instanceof ChangeRefused || error instanceof StatementsRefused)
      requireValid(error.issues, job);
    throw error;
  }
}

function requireValid(issues: readonly Issue[], job: ApplicationJob): void {
  const errors = issues.filter(({ severity }) => severity === "error");
  if (errors.length === 0) return;
  const more = errors.length > ERRORS_MAX ? ` (${errors.length - ERRORS_MAX} more errors)` : "";
  const lines = [
    ...errors.slice(0, ERRORS_MAX).map((issue) => issueText(issue, job)),
    `${job.name} is not valid${more}; nothing was changed`,
  ];
  throw new QuorateError("QUORATE_CIB_INVALID", lines.join("\n"));
}

function issueText({ place, message }: Issue, { name }: ApplicationJob): string {
  return place === null ? message : `${name}:${place.line}:${place.column}: ${message}`;
}

function about(items: readonly string[], textOf: (list: string) => string): readonly string[] {
  return items.length === 0 ? [] : [textOf(someOf(items))];
}
