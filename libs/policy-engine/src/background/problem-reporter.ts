/**
 * Maintains the list of problems (store-problems-in-attributes.ts). Each node records its own problems, and
 * the DC raises an event when any problem of the cluster begins or ends.
 */
import type { MonotonicMs, NodeName, Time, WallMs } from "@quorate/core";
import {
  ACCEPTED_DOCUMENT,
  type Finding,
  type ProgressQuery,
  type Recorded,
  type ServiceOutlook,
  ServiceWatch,
  conditionKey,
  covers,
  entryOf,
  linkFindings,
  maskedProblems,
  parseAcceptances,
  weigh,
  withoutConsequences,
} from "@quorate/health";
import { transientAttribute } from "@quorate/replica";
import { clusterFindings, voteFindings } from "../problems/cluster-findings.ts";
import {
  ANNOUNCED_PROBLEMS,
  OWN_PROBLEMS,
  announcedProblems,
  knownProblems,
  mergeProblems,
  ownProblems,
  problemsNote,
  readProblems,
} from "../problems/store-problems-in-attributes.ts";
import { ProblemDebounce } from "../problems/problem-debounce.ts";
import { problemEvents } from "../problems/problem-events.ts";
import { sharedDiskFindings } from "../problems/shared-disks.ts";
import { linkFaults } from "../node-state/link-faults.ts";
import { isClusterStopped } from "../node-state/stopped-cluster.ts";
import type { AttributeWriter } from "./attribute-writer.ts";
import { type TaskContext, isDc, submitInOrder, timeOf } from "./task-context.ts";
import { lastingHolds, withHolds } from "../problems/reported-holds.ts";
import { assumptionsOf } from "../planning/plan-transition.ts";
import { schedulerInput } from "../snapshot/scheduler-input.ts";

const OWN_TIMES = { beginMs: 2_000, endMs: 5_000 };
/**
 * Debounce times for cluster-wide problems. The times are long enough that an ordinary failover
 * raises no problem.
 */
const CLUSTER_TIMES = { beginMs: 3_000, endMs: 10_000 };
/**
 * A former DC keeps its list of announced problems for this long, so that the next DC can read the
 * list.
 */
const HANDOVER_MS = 30_000;
const OF_READINESS: ReadonlySet<string> = new Set([
  "no-failover",
  "domain-loss",
  "power-loss",
  "failover-fault",
  "crm-tools-missing",
  "lustre-setup",
  "nfs-setup",
  "boot-start",
  "guest-migration",
  "guest-mismatch",
  "guest-state",
  "guest-cpu",
  "guest-autostart",
  "guest-file",
  "guest-unguarded",
  "guest-needs-libvirt",
  "guest-pause-unseen",
]);

export interface ProblemSources {
  /** The findings of this node. */
  readonly own: () => Iterable<Finding>;
  /** Null until this DC has evaluated the readiness. */
  readonly unready: () => readonly Finding[] | null;
  /** True if `unready` rests on the checks of all nodes. */
  readonly coversAllNodes?: () => boolean;
  /** Null until this DC has looked for servers that share a node. */
  readonly shared?: () => readonly Finding[] | null;
  /** The reachable nodes that have an empty store. */
  readonly storeless: () => readonly NodeName[];
  readonly progress: ProgressQuery;
}

/** The state that exists only while this node is the DC, from its first decision on. */
interface DcState {
  readonly services: ServiceWatch;
  /** Made at the first tick, which must see the inherited problems without a gap. */
  debounce?: ProblemDebounce;
  announced: readonly Recorded[];
}

export class ProblemReporter {
  readonly #context: TaskContext;
  readonly #attributes: AttributeWriter;
  readonly #sources: ProblemSources;
  readonly #ownDebounce: ProblemDebounce;
  #own: readonly Recorded[] = [];
  #dc: DcState | null = null;
  #wasDcAtMs: MonotonicMs;
  #lastRecorder: NodeName | null = null;
  /** The list of `lastRecorder`, which the cluster forgets when that node is fenced. */
  #lastNote: string | null = null;
  #isSubmitting = false;

  constructor(context: TaskContext, attributes: AttributeWriter, sources: ProblemSources) {
    this.#context = context;
    this.#attributes = attributes;
    this.#sources = sources;
    this.#wasDcAtMs = context.timers.nowMs();
    this.#ownDebounce = new ProblemDebounce(OWN_TIMES, [], this.#wasDcAtMs);
  }

  /** All recorded conditions that this node knows of, worst first. */
  get problems(): readonly Recorded[] {
    return mergeProblems([
      knownProblems(this.#context.engine.replica, this.#lastRecorder),
      this.#own,
    ]);
  }

  onDecision(outlook: ServiceOutlook): void {
    const nowMs = this.#context.timers.nowMs();
    this.#dc ??= {
      services: new ServiceWatch(schedulerInput, assumptionsOf),
      announced: mergeProblems([
        announcedProblems(this.#context.engine.replica),
        readProblems(this.#lastNote).filter(isInGrace),
      ]),
    };
    this.#dc.services.onDecision(outlook, nowMs);
  }

  tick(): void {
    const { engine, node } = this.#context;
    const { cib, view } = engine.replica;
    if (view.dc !== null && transientAttribute(cib, view.dc, ANNOUNCED_PROBLEMS) !== null)
      this.#lastRecorder = view.dc;
    if (view.dc !== null && view.dc === this.#lastRecorder)
      this.#lastNote = transientAttribute(cib, view.dc, ANNOUNCED_PROBLEMS);
    if (this.#isSubmitting || isClusterStopped(engine.replica)) return;
    const time = timeOf(this.#context);
    const own = [...this.#sources.own()].filter((one) => entryOf(one).scope === "node");
    this.#own = this.#ownDebounce.update(own.map(withoutDetail), time);
    this.#record(OWN_PROBLEMS, this.#own);
    if (isDc(this.#context)) {
      this.#wasDcAtMs = time.nowMs;
      if (this.#dc !== null) this.#announce(this.#dc, time);
      return;
    }
    // A leader that has lost its quorum for a moment continues without a new decision
    if (engine.raftStatus.role !== "leader") this.#dc = null;
    if (time.nowMs - this.#wasDcAtMs <= HANDOVER_MS || engine.raftStatus.leader === null) return;
    if (transientAttribute(engine.replica.cib, node, ANNOUNCED_PROBLEMS) !== null)
      this.#record(ANNOUNCED_PROBLEMS, []);
  }

  #announce(dc: DcState, time: Time): void {
    const { engine, log } = this.#context;
    const { replica } = engine;
    const { unready, shared, storeless, progress } = this.#sources;
    const { announced } = dc;
    const { wallMs } = time;
    const wasRenewing = dc.services.reading.isRenewing;
    const services = dc.services.findings(replica, time, { progress, announced });
    if (!wasRenewing) this.#continueReading(dc);
    const found = [
      ...ownProblems(replica),
      ...this.#own,
      ...withHolds(services, lastingHolds(engine, progress, wallMs), replica),
      ...clusterFindings(replica, wallMs),
      ...sharedDiskFindings(replica),
      ...linkFindings(linkFaults(replica)),
      ...voteFindings(replica, storeless()),
      ...(unready() ?? announced.filter(isOfReadiness)),
      ...(shared?.() ?? announced.filter(({ kind }) => kind === "shared-node")),
    ];
    const isComplete = this.#sources.coversAllNodes?.() ?? false;
    const present = new Set(found.map(conditionKey));
    // A record outlasts its cause. The end of a grace period or acceptance then raises no alert
    const asBefore = (one: Recorded): Recorded => {
      const before = announced.find((old) => conditionKey(old) === conditionKey(one));
      // An outdated prediction may name a constraint that is gone, so only its alert stays open
      const hidden = one.evidence === "simulated" && { isMasked: true as const };
      return { ...one, ...hidden, severity: before?.severity ?? one.severity };
    };
    dc.debounce ??= new ProblemDebounce(
      CLUSTER_TIMES,
      announced.filter(({ kind }) => kind !== "recovering"),
      time.nowMs,
    );
    const problems = dc.debounce
      .update(withoutConsequences(found, announced), time, maskedProblems(replica, found, wallMs))
      .map((one) => (present.has(conditionKey(one)) ? weigh(one, replica, wallMs) : asBefore(one)))
      .concat(dc.services.recovering);
    this.#isSubmitting = true;
    submitInOrder(this.#context, problemEvents(announced, problems, wallMs), (error) => {
      this.#isSubmitting = false;
      if (error !== null)
        return log.warn({ why: error.message }, "cannot announce a problem; retrying");
      dc.announced = problems;
      this.#record(ANNOUNCED_PROBLEMS, problems);
      this.#dropEndedAcceptances(found, wallMs, isComplete);
    });
  }

  /** Leaves a turn to the policy loop between two slices. */
  #continueReading(dc: DcState): void {
    const { reading } = dc.services;
    if (!reading.isRenewing || this.#dc !== dc) return;
    this.#context.timers.after(0, () => {
      reading.advance();
      this.#continueReading(dc);
    });
  }

  /**
   * A state that the upgrade accepted counts again if it ends and is set anew. `found` is not
   * complete before the readiness of all nodes has been evaluated.
   */
  #dropEndedAcceptances(found: readonly Finding[], atMs: WallMs, isComplete: boolean): void {
    const { version: expected = 0, text } =
      this.#context.engine.replica.documents.get(ACCEPTED_DOCUMENT) ?? {};
    const all = parseAcceptances(text, atMs);
    const kept = all.filter(
      (one) =>
        one.isInherited !== true ||
        (!isComplete && OF_READINESS.has(one.kind)) ||
        found.some((it) => covers(one, it)),
    );
    if (kept.length === all.length) return;
    const change = { name: ACCEPTED_DOCUMENT, expected, text: JSON.stringify(kept) };
    this.#isSubmitting = true;
    this.#context.submit({ kind: "document", atMs, by: "the cluster", ...change }, () => {
      this.#isSubmitting = false;
    });
  }

  /**
   * Stores the problems in a transient attribute. Does nothing unless this node is a member,
   * because only members have transient attributes.
   */
  #record(name: string, problems: readonly Recorded[]): void {
    const { engine, node } = this.#context;
    if (engine.replica.nodes.get(node)?.condition !== "member") return;
    const value = problemsNote(problems);
    if (this.#attributes.get(node, name) !== value)
      this.#attributes.set({ node, name, value, dampenMs: 0 });
  }
}

function isOfReadiness(one: Recorded): boolean {
  return OF_READINESS.has(one.kind) && entryOf(one).scope === "dc";
}

/** True if the condition is judged by the time of its beginning. */
function isInGrace(one: Recorded): boolean {
  return one.kind === "recovering" || entryOf(one).graceMs !== undefined;
}

/** The detail may change every second, so it is not replicated. */
function withoutDetail(found: Finding): Finding {
  const { detail, ...rest } = found;
  return detail === undefined ? found : rest;
}
