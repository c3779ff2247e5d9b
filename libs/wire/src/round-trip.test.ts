/** Property tests: every value round-trips, and decoding fails only with QUORATE_WIRE_INVALID. */
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import type { CibOperation, CibSection } from "@quorate/cib";
import type { Command } from "@quorate/replica";
import type { Packet } from "@quorate/policy-engine";
import {
  EVENT_SEVERITIES,
  FEATURE_LEVEL,
  type Authority,
  type ClusterEvent,
  isQuorateError,
} from "@quorate/core";
import type {
  ExecutorReply,
  ExecutorReport,
  ExecutorRequest,
  Operation,
  OperationResult,
} from "@quorate/executor";
import type { FenceReply, FenceRequest } from "@quorate/fencing-gateway";
import type { Beat, MembershipReport, Progress } from "@quorate/membership";
import type { Entry, HardState, Message } from "@quorate/raft";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { cibOperationFromProto, cibOperationToProto } from "./log/cib-operation.ts";
import { clusterEventFromProto, clusterEventToProto } from "./events/cluster-event.ts";
import { CibOperationProto } from "./gen/quorate/cib/v1/cib.ts";
import { ClusterEventProto } from "./gen/quorate/events/v1/event.ts";
import { OperationProto, OperationResultProto } from "./gen/quorate/executor/v1/operation.ts";
import { MembershipReportProto } from "./gen/quorate/membership/v1/membership.ts";
import { ClusterStatusProto } from "./gen/quorate/policy/v1/status.ts";
import { MessageProto } from "./gen/quorate/raft/v1/raft.ts";
import {
  decodeHeartbeat,
  decodeCommand,
  decodeEntry,
  decodeExecutorReply,
  decodeExecutorReport,
  decodeExecutorRequest,
  decodeFenceReply,
  decodeFenceRequest,
  decodeHardState,
  decodeRaftPacket,
  encodeHeartbeat,
  encodeCommand,
  encodeEntry,
  decodeAddressClients,
  encodeAddressClients,
  encodeExecutorReply,
  encodeExecutorReport,
  encodeExecutorRequest,
  encodeFenceReply,
  encodeFenceRequest,
  encodeHardState,
  encodeRaftPacket,
  type AddressClients,
  type ClusterStatus,
  type FenceRecord,
  type NodeStatus,
  type ResourceStatus,
} from "./index.ts";
import {
  membershipReportFromProto,
  membershipReportToProto,
} from "./services/membership-report.ts";
import {
  operationFromProto,
  operationResultFromProto,
  operationResultToProto,
  operationToProto,
} from "./services/operation.ts";
import { messageFromProto, messageToProto } from "./log/raft-message.ts";
import { clusterStatusFromProto, clusterStatusToProto } from "./status/status-conversion.ts";
import { type ProtoCodec, decodeWire, encodeWire } from "./wire-field.ts";

/** Generates objects with a normal prototype, as production code does. */
function record<T>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }): fc.Arbitrary<T> {
  return fc.record(fields, { noNullPrototype: true }) as fc.Arbitrary<T>;
}

const line = fc.string({ unit: "grapheme", maxLength: 12 });
const name = fc.string({ unit: "grapheme", minLength: 1, maxLength: 12 });
const maybe = fc.option(name);
const names = fc.array(name, { maxLength: 3 });
const nat = fc.maxSafeNat();
const fromOne = nat.map((n) => Math.max(n, 1));
const nat32 = fc.nat();
const maybeNat = fc.option(nat);
const rc = fc.integer();
const flag = fc.boolean();
const bytes = fc.uint8Array({ maxLength: 20 });
const values = fc.dictionary(fc.oneof(name, fc.constant("__proto__")), line, {
  maxKeys: 3,
  noNullPrototype: true,
});
const few = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { maxLength: 2 });

const authority: fc.Arbitrary<Authority> = record({ term: fromOne, view: nat });
const action = fc.constantFrom("off", "on", "reboot", "status", "list", "monitor");
const severity = fc.constantFrom(...EVENT_SEVERITIES);

/** Generates values for the `doubt` field, which identifies a period in which a store is stale. */
const number = fc.integer({ min: 1, max: 2 ** 31 - 1 });
const orInDoubt = (state: HardState): fc.Arbitrary<HardState> =>
  fc.constantFrom(state, { ...state, doubt: 7 });
const entry: fc.Arbitrary<Entry> = record({ index: fromOne, term: fromOne, data: bytes });
const hardState: fc.Arbitrary<HardState> = record({
  term: nat,
  votedFor: maybe,
  commit: nat,
}).chain(orInDoubt);

const head = { from: name, to: name, term: nat };
const message: fc.Arbitrary<Message> = fc.oneof(
  record({
    ...head,
    kind: fc.constantFrom("preVote", "vote"),
    lastIndex: nat,
    lastTerm: nat,
    force: flag,
  }),
  record({ ...head, kind: fc.constantFrom("preVoteReply", "voteReply"), granted: flag }),
  record({
    ...head,
    kind: fc.constant("append"),
    prevIndex: nat32,
    prevTerm: nat,
    entries: few(entry),
    commit: nat,
    round: nat,
  }).map((append) => ({
    ...append,
    entries: append.entries.map((item, place) => ({
      ...item,
      index: append.prevIndex + 1 + place,
    })),
  })),
  record({ ...head, kind: fc.constant("appendReply"), accepted: flag, index: nat, round: nat }),
  record({ ...head, kind: fc.constant("timeoutNow") }),
  record({
    ...head,
    kind: fc.constant("snapshot"),
    at: record({ index: fromOne, term: fromOne }),
    checksum: nat32,
    offset: nat32,
    data: bytes,
    round: nat,
  }).map((part) => ({ ...part, size: Math.max(1, part.offset + part.data.length) })),
  record({
    ...head,
    kind: fc.constant("snapshot"),
    at: record({ index: fromOne, term: fromOne }),
    size: fc.constant(30),
    checksum: nat32,
    offset: fc.nat(10),
    data: bytes,
    round: nat,
    anew: fc.constant(true as const),
  }),
  record({ ...head, kind: fc.constant("snapshotReply"), index: nat, held: nat, round: nat }),
  record({ ...head, kind: fc.constant("read"), id: nat }),
  record({ ...head, kind: fc.constant("readReply"), id: nat, index: nat }),
  record({
    ...head,
    kind: fc.constant("preVote"),
    lastIndex: nat,
    lastTerm: nat,
    force: flag,
    doubt: number,
  }),
  record({ ...head, kind: fc.constant("voteReply"), granted: flag, doubt: number }),
  record({
    ...head,
    kind: fc.constant("append"),
    prevIndex: nat,
    prevTerm: nat,
    entries: fc.constant([]),
    commit: nat,
    round: nat,
    endsDoubt: number,
  }),
  record({
    ...head,
    kind: fc.constant("appendReply"),
    accepted: flag,
    index: nat,
    round: nat,
    doubt: number,
  }),
  record({
    ...head,
    kind: fc.constant("snapshotReply"),
    index: nat,
    held: nat,
    round: nat,
    doubt: number,
  }),
);
/** Adds an optional `version` field. */
function maybeWithVersion<T extends object>(value: T): fc.Arbitrary<T> {
  return name
    .map((version) => ({ ...value, version }))
    .chain((told) => fc.constantFrom(value, told));
}
/** Adds an optional `machine` field. */
function maybeWithMachine<T extends object>(value: T): fc.Arbitrary<T> {
  const machines = [{ firmware: "f" }, { machineId: "m" }, { firmware: "f", machineId: "m" }];
  return fc.constantFrom(value, ...machines.map((machine) => ({ ...value, machine })));
}
const hello = record({
  node: name,
  storeId: name,
  initialised: flag,
  configHash: name,
  clusterUuid: maybe,
  roster: fc.option(values),
});
const raftPacket: fc.Arbitrary<Packet> = fc.oneof(
  record({ clusterId: name, kind: fc.constant("raft"), message }),
  record({ clusterId: name, kind: fc.constant("hello"), hello }),
  record({
    clusterId: name,
    kind: fc.constant("hello"),
    hello: hello.map((said) => ({
      ...said,
      featureLevel: 10,
      foundingLevel: 9,
      learners: { n: "s" },
      changedAt: 5,
      founders: ["n", "m"],
      isOld: true as const,
    })),
    featureLevel: nat32.map((n) => n + 1),
    storeId: name,
    changedAt: fromOne,
    promises: fromOne,
    remembered: record({ storeId: name, count: fromOne }),
  }),
  record({
    clusterId: name,
    kind: fc.constant("leaseRequest"),
    from: name,
    id: name,
    bootId: name,
    announcedMs: fromOne,
  }),
  record({ clusterId: name, kind: fc.constant("leaseGrant"), from: name, id: name }),
  record({ clusterId: name, kind: fc.constant("bootQuery"), from: name, id: name }),
  record({ clusterId: name, kind: fc.constant("bootAnswer"), from: name, id: name, bootId: name }),
  record({
    clusterId: name,
    kind: fc.constant("digest"),
    from: name,
    index: fromOne,
    digest: nat32,
  }),
  record({
    clusterId: name,
    kind: fc.constant("propose"),
    from: name,
    data: fc.array(bytes, { minLength: 1, maxLength: 3 }),
  }),
);

const progress: fc.Arbitrary<Progress> = record({
  policyEngineAgeMs: maybeNat,
  executorAgeMs: maybeNat,
});
const cause = fc.constantFrom("paused", "cpu", "paging", "disk", "network", "unknown");
const beatWithoutDelay: fc.Arbitrary<Beat> = record({
  clusterId: name,
  from: name,
  bootId: name,
  session: name,
  sequence: nat,
  link: name,
  echoes: values,
  hears: names,
  suspects: names,
  suspectedLives: values,
  progress,
  state: fc.constantFrom("up", "leaving", "daemon-down"),
})
  .chain(maybeWithVersion)
  .chain(maybeWithMachine);
const beat: fc.Arbitrary<Beat> = fc
  .tuple(beatWithoutDelay, fc.option(record({ durationMs: nat, cause })))
  .map(([rest, delay]) => (delay === null ? rest : { ...rest, delay }));
const baseReport: fc.Arbitrary<MembershipReport> = record({
  node: name,
  bootId: name,
  session: name,
  sequence: nat,
  connectedQuorum: flag,
  peers: few(
    record({
      node: name,
      state: fc.constantFrom("pending", "alive", "suspected", "leaving"),
      bootId: maybe,
      session: maybe,
      suspectedBy: names,
      heardBy: names,
      majoritySuspects: flag,
      mutual: flag,
      progress: fc.option(progress),
      links: few(
        fc.oneof(
          record({ link: name, silentMs: maybeNat, up: flag }),
          record({ link: name, silentMs: maybeNat, up: flag, lost: fromOne }),
        ),
      ),
    })
      .chain(maybeWithVersion)
      .chain(maybeWithMachine),
  ),
})
  .chain(maybeWithVersion)
  .chain(maybeWithMachine);
const membershipReport: fc.Arbitrary<MembershipReport> = fc
  .tuple(
    baseReport,
    names,
    fc.option(record({ id: name, formerMs: maybeNat, lacking: names, foreign: names })),
    few(record({ node: name, durationMs: nat, cause, ageMs: nat })),
  )
  .map(([report, strangers, key, nearMisses]) => ({
    ...report,
    ...(nearMisses.length === 0 ? {} : { nearMisses }),
    ...(strangers.length === 0 ? {} : { strangers }),
    ...(key === null ? {} : { key }),
  }));

const agent = record({ class: name, provider: maybe, type: name });
const operation: fc.Arbitrary<Operation> = record({
  transitionKey: name,
  resource: name,
  agent,
  task: name,
  intervalMs: nat,
  timeoutMs: nat,
  targetRc: rc,
  parameters: values,
  meta: values,
});
const plainResult: fc.Arbitrary<OperationResult> = record({
  operation,
  callId: nat,
  status: fc.constantFrom("done", "timeout", "error", "cancelled", "lost"),
  rc,
  exitReason: line,
  startedAtMs: nat,
  rcChangedAtMs: nat,
  execMs: nat,
  queueMs: nat,
});
const reload: fc.Arbitrary<NonNullable<OperationResult["reload"]>> = record({
  action: name,
  restartParameters: fc.array(name),
});
const result: fc.Arbitrary<OperationResult> = fc.oneof(
  plainResult,
  fc.tuple(plainResult, reload).map(([plain, support]) => ({ ...plain, reload: support })),
  fc
    .tuple(plainResult, fc.constantFrom("refusal", "timeout", "disk"))
    .map(([plain, cause]) => ({ ...plain, cause })),
);
const session = { authority, session: name };
const executorRequest: fc.Arbitrary<ExecutorRequest> = fc.oneof(
  record({ kind: fc.constant("claim"), authority, dc: name }),
  record({ kind: fc.constant("claim"), authority, dc: name, loggedDigest: name }),
  record({ kind: fc.constant("execute"), ...session, sequence: fromOne, budgetMs: nat, operation }),
  record({
    kind: fc.constant("cancel"),
    ...session,
    sequence: fromOne,
    resource: name,
    task: name,
    intervalMs: nat,
  }),
  record({ kind: fc.constant("forget"), ...session, sequence: fromOne, resource: name }),
  record({ kind: fc.constant("acknowledge"), ...session, reportSequence: nat }),
  record({ kind: fc.constant("executeLocal"), operation }),
  record({ kind: fc.constant("restartLocal"), operation }),
  record({ kind: fc.constant("repeatResults") }),
  record({ kind: fc.constant("look"), operations: few(operation) }),
  record({ kind: fc.constant("stopIsolated"), bootId: fc.uuid() }),
  record({ kind: fc.constant("close"), ...session }),
);
const refusal = fc.constantFrom(
  "stale-authority",
  "wrong-session",
  "out-of-order",
  "no-quorum",
  "not-claimed",
  "closed",
  "overloaded",
  "fenced",
  "invalid",
);
const anyAuthority = record({ term: nat, view: nat });
const executorReply: fc.Arbitrary<ExecutorReply> = fc.oneof(
  record({
    kind: fc.constant("claimed"),
    node: name,
    bootId: name,
    session: name,
    authority: anyAuthority,
    history: few(result),
    inFlight: few(operation),
  }),
  record({
    kind: fc.constant("claimed"),
    node: name,
    bootId: name,
    session: name,
    authority: anyAuthority,
    history: fc.constant([]),
    inFlight: few(operation),
    loggedDigest: name,
  }),
  record({ kind: fc.constant("accepted"), sequence: nat }),
  record({
    kind: fc.constant("looked"),
    answers: few(
      record({ transitionKey: name, resource: name, rc: fc.option(fc.nat(255)), execMs: fc.nat() }),
    ),
  }),
  record({
    kind: fc.constant("refused"),
    reason: refusal,
    authority: anyAuthority,
    session: line,
    expected: nat,
    message: line,
  }),
);
const executorReport: fc.Arbitrary<ExecutorReport> = record({
  node: name,
  bootId: name,
  session: name,
  authority: anyAuthority,
  sequence: nat,
  results: few(result),
});

const fenceFields = {
  authority,
  fenceId: name,
  action,
  target: name,
  targetBootId: maybe,
  devices: few(record({ id: name, agent: name, parameters: values })),
  timeoutMs: nat,
};
const fenceRequest: fc.Arbitrary<FenceRequest> = fc.oneof(
  record(fenceFields),
  record({ ...fenceFields, deviceTimeoutMs: nat }),
  record({ ...fenceFields, staleOffMs: record({ bmc: nat }) }),
);
const fenceReply: fc.Arbitrary<FenceReply> = record({
  fenceId: name,
  outcome: fc.constantFrom("succeeded", "failed", "unknown", "refused"),
  device: maybe,
  detail: line,
  powered: fc.option(flag),
  targets: names,
  elapsedMs: nat,
});

const section: fc.Arbitrary<CibSection> = fc.constantFrom(
  "all",
  "configuration",
  "crm_config",
  "nodes",
  "resources",
  "constraints",
  "fencing-topology",
  "acls",
  "tags",
  "alerts",
  "rsc_defaults",
  "op_defaults",
  "status",
);
const cibOperation: fc.Arbitrary<CibOperation> = fc.oneof(
  record({ kind: fc.constant("replace"), section, xml: name, force: flag }),
  record({ kind: fc.constant("modify"), section, xml: name, allowCreate: flag }),
  record({ kind: fc.constant("create"), section, xml: name, parentId: maybe }),
  record({ kind: fc.constant("delete"), section, xml: name }),
);

const clusterEvent: fc.Arbitrary<ClusterEvent> = record({
  index: fromOne,
  ordinal: nat32,
  type: name,
  severity,
  atMs: nat,
  node: maybe,
  resource: maybe,
  message: line,
  data: values,
}).chain((event) => fc.constantFrom(event, { ...event, original: event }));

const gone = record({ node: name, reason: line, how: fc.constantFrom("lost", "left") }).chain(
  (one) => fc.constantFrom(one, { ...one, silentMs: 648 }),
);
const reason = record({
  resource: name,
  task: name,
  from: maybe,
  to: maybe,
  causes: names,
  candidates: names,
});
const at = { atMs: nat };
const RUN_BASIS = { revision: 7, view: 5 };
const RUN_TURN = {
  node: "n1",
  bootId: "b",
  phase: "step",
  step: "hook",
  isDrained: true,
  activity: "a",
  task: { id: 7, action: "hook", nodes: ["n1"] },
  moves: [{ resource: "web", node: "n2" }],
  expected: ["web"],
  knownFailures: ["f"],
};
const RUN_PROGRESS = { kind: "progress", basis: RUN_BASIS, state: "halted", reason: "r" };
const RUN_STEP = {
  node: "n1",
  action: "a",
  text: "t",
  resumeFrom: 1,
  stopsCopy: true,
  timeoutMs: 5,
};
const RUN_CHANGES = [
  {
    kind: "start",
    runKind: "database",
    options: { hook: "", ifNeeded: false, settleMs: 0, timeoutMs: 1, hookTimeoutMs: 2 },
    nodes: ["n1"],
    work: {
      database: "d",
      verb: "v",
      job: "j",
      needs: ["n1"],
      steps: [RUN_STEP],
      undo: [RUN_STEP],
    },
  },
  { kind: "control", run: 3, control: "abort", isForced: true },
  ...[null, { node: "n1", text: "t" }].map((skipped) => ({
    ...RUN_PROGRESS,
    turn: null,
    finished: null,
    facts: {},
    move: { at: 0, skipped },
  })),
  {
    kind: "report",
    task: 7,
    basis: RUN_BASIS,
    report: { node: "n1", outcome: "ok", detail: "" },
    facts: { a: "b" },
  },
  {
    kind: "start",
    runKind: "reboot",
    options: { hook: "apt", ifNeeded: true, settleMs: 0, timeoutMs: 1, hookTimeoutMs: 2 },
    nodes: ["n1", "n2"],
  },
  { kind: "control", run: 3, control: "abort" },
  { ...RUN_PROGRESS, turn: RUN_TURN, finished: null, facts: { a: "b" } },
  { ...RUN_PROGRESS, turn: null, finished: { node: "n1", outcome: "done", detail: "" }, facts: {} },
  { kind: "report", task: 7, basis: RUN_BASIS, report: { node: "n1", outcome: "no", detail: "d" } },
];
const asked = { atMs: nat, requestId: name };
const command: fc.Arbitrary<Command> = fc.oneof(
  record({
    kind: fc.constant("view"),
    ...at,
    dc: name,
    members: few(record({ node: name, bootId: name }).chain(maybeWithMachine)),
    gone: few(gone),
  }).chain((view) =>
    fc.constantFrom(view, { ...view, isRestored: true }, { ...view, onOtherMachines: [view.dc] }),
  ),
  record({
    kind: fc.constant("joined"),
    ...at,
    node: name,
    bootId: name,
    session: name,
    history: few(result),
  }),
  record({
    kind: fc.constant("joined"),
    ...at,
    node: name,
    bootId: name,
    session: name,
    history: fc.constant([]),
    isUnchanged: fc.constant(true),
  }),
  record({
    kind: fc.constant("results"),
    ...at,
    node: name,
    session: name,
    reportSequence: nat,
    results: few(result),
  }),
  record({ kind: fc.constant("cib"), ...asked, by: line, operation: cibOperation }),
  record({
    kind: fc.constant("fenceStarted"),
    ...at,
    fenceId: name,
    target: name,
    bootId: maybe,
    action,
    gateway: name,
    devices: names,
    reason: line,
  }),
  record({
    kind: fc.constant("fenceEnded"),
    ...at,
    fenceId: name,
    outcome: fc.constantFrom("succeeded", "failed", "unknown"),
    device: maybe,
    detail: line,
  }),
  record({
    kind: fc.constant("fenceEnded"),
    ...at,
    fenceId: name,
    outcome: fc.constant("succeeded"),
    device: name,
    detail: line,
    offTime: record({ devicesDigest: name, elapsedMs: fc.nat() }),
  }),
  record({ kind: fc.constant("fenceConfirmed"), ...asked, target: name, by: line }),
  record({ kind: fc.constant("fenceConfirmed"), ...asked, target: name, by: line, refused: line }),
  record({ kind: fc.constant("fenceConfirmed"), ...asked, target: name, by: line, bootId: name }),
  record({
    kind: fc.constant("transitionStarted"),
    ...at,
    transition: nat,
    trigger: line,
    reasons: few(reason),
  }),
  record({
    kind: fc.constant("transitionEnded"),
    ...at,
    transition: nat,
    outcome: fc.constantFrom("complete", "aborted", "failed"),
    detail: line,
  }),
  record({
    kind: fc.constant("transitionEnded"),
    ...at,
    transition: nat,
    outcome: fc.constant("complete"),
    detail: line,
    settled: record({ index: fromOne, except: names }),
  }),
  record({
    kind: fc.constant("drill"),
    ...asked,
    by: line,
    change: fc.oneof(
      record({
        kind: fc.constant("request"),
        id: name,
        target: name,
        devices: few(name),
        devicesDigest: name,
        returnMs: nat32,
      }),
      record({
        kind: fc.constant("switch"),
        id: name,
        gateways: few(name),
        boots: few(record({ node: name, bootId: name })),
        holdMs: nat32,
      }),
      record({ kind: fc.constant("seenOff"), id: name, devices: few(name) }),
      record({ kind: fc.constant("rebooting"), id: name }),
      record({
        kind: fc.constant("end"),
        id: name,
        phase: fc.constantFrom("checking", "switching", "rebooting"),
        outcome: fc.constantFrom("passed", "wrong-machine", "no-effect", "failed"),
        detail: line,
        quarantine: few(record({ node: name, device: name, plug: line, cause: line })),
      }),
      record({
        kind: fc.constant("starts"),
        starts: few(
          record({ resource: name, node: name, definition: name, failure: fc.option(line) }),
        ),
      }),
      record({ kind: fc.constant("clear"), nodes: few(name) }),
    ),
  }),
  record({ kind: fc.constant("cleanup"), ...asked, resource: name, node: maybe, by: line }),
  record({ kind: fc.constant("attribute"), ...asked, node: name, name, value: fc.option(line) }),
  record({
    kind: fc.constant("attribute"),
    ...asked,
    node: name,
    name,
    value: fc.option(line),
    order: record({ action: fc.constantFrom("off", "reboot"), by: line }),
  }),
  record({
    kind: fc.constant("alarm"),
    ...asked,
    type: name,
    severity,
    node: maybe,
    resource: maybe,
    message: line,
    data: values,
  }),
  record({
    kind: fc.constant("members"),
    ...asked,
    change: fc.constantFrom("add", "remove", "replace", "promote", "demote"),
    node: name,
    by: line,
  }),
  record({
    kind: fc.constant("members"),
    ...asked,
    change: fc.constant("add"),
    node: name,
    by: line,
    members: fc.dictionary(name, record({ storeId: name, votes: flag }), {
      maxKeys: 3,
      noNullPrototype: true,
    }),
  }),
  record({
    kind: fc.constant("featureLevel"),
    ...asked,
    level: fc.integer({ min: 1, max: FEATURE_LEVEL }),
    by: line,
  }),
  record({ kind: fc.constant("document"), ...asked, name, expected: nat, text: line, by: line }),
  record({
    kind: fc.constant("rolling"),
    ...asked,
    by: line,
    change: fc.constantFrom(...RUN_CHANGES),
  }),
  record({
    kind: fc.constant("cibPatch"),
    ...asked,
    by: line,
    patchId: fc.uuid(),
    base: fromOne,
    part: fc.nat(),
    isLast: flag,
    text: line,
    changes: line,
  }),
  record({
    kind: fc.constant("plugs"),
    ...asked,
    node: name,
    mapped: few(name),
    readings: few(
      record({
        plug: name,
        bootId: name,
        isOn: flag,
        isEarly: flag,
        hasShownOn: flag,
        isDisproved: flag,
      }),
    ),
  }),
  record({ kind: fc.constant("letters"), ...asked, ids: few(fromOne), forget: flag, by: line }),
  record({ kind: fc.constant("cursor"), recipient: name, index: nat, ordinal: nat32 }),
);

const node: fc.Arbitrary<NodeStatus> = record({
  name,
  online: flag,
  standby: flag,
  standbyOnFail: flag,
  maintenance: flag,
  pending: flag,
  unclean: flag,
  shutdown: flag,
  state: line,
  bootId: maybe,
  links: few(record({ name, up: flag, silentMs: maybeNat })),
  resourceCount: nat32,
  attributes: values,
}).chain(maybeWithVersion);
const leaf = {
  id: name,
  kind: fc.constantFrom("primitive", "group", "clone", "bundle", "unknown"),
  promotable: flag,
  agent: fc.option(agent),
  role: fc.constantFrom("Unknown", "Stopped", "Started", "Unpromoted", "Promoted"),
  nodes: names,
  failed: flag,
  blocked: flag,
  unmanaged: flag,
  disabled: flag,
  orphan: flag,
  pendingTask: maybe,
} as const;
const tree = (levels: number): fc.Arbitrary<ResourceStatus> =>
  record({ ...leaf, children: levels === 0 ? fc.constant([]) : few(tree(levels - 1)) });
/** A clone of groups of primitives. */
const resource = tree(2);
const fence: fc.Arbitrary<FenceRecord> = record({
  fenceId: name,
  target: name,
  action: fc.constantFrom("off", "on", "reboot", "unknown"),
  gateway: maybe,
  device: maybe,
  outcome: fc.constantFrom("pending", "succeeded", "failed", "unknown", "confirmed"),
  reason: line,
  detail: line,
  startedAtMs: nat,
  endedAtMs: maybeNat,
});
const failedOperation = record({
  node: name,
  resource: name,
  task: line,
  intervalMs: nat,
  rc,
  status: line,
  exitReason: line,
  atMs: maybeNat,
  execMs: maybeNat,
});
const clusterStatus: fc.Arbitrary<ClusterStatus> = record({
  cluster: name,
  stack: line,
  node: name,
  atMs: nat,
  dc: maybe,
  haveQuorum: flag,
  votes: record({ present: nat32, expected: nat32, needed: nat32 }),
  featureLevel: nat32,
  cibVersion: record({ adminEpoch: nat, epoch: nat, numUpdates: nat }),
  lastChange: fc.option(record({ atMs: nat, by: maybe })),
  options: record({
    stonithEnabled: flag,
    maintenanceMode: flag,
    symmetricCluster: flag,
    noQuorumPolicy: line,
  }),
  view: fc.option(record({ id: nat, members: names })),
  nodes: few(node),
  resources: few(resource),
  failedOperations: few(failedOperation),
  failCounts: few(
    record({
      node: name,
      resource: name,
      count: nat,
      migrationThreshold: nat,
      lastFailureMs: maybeNat,
    }),
  ),
  fencingHistory: few(fence),
  pendingFencing: few(fence),
  warnings: names,
  pendingNodes: few(record({ node: name, secondsLeft: nat32 })),
  notes: names,
  conditions: fc.constant([]),
  timers: record({ deadTimeMs: nat32, beatIntervalMs: nat32, electionMs: nat32 }),
  twoNodes: record({
    peer: name,
    phase: name,
    message: line,
    leftMs: fc.option(nat32),
    failoverReady: flag,
    gaps: few(record({ kind: name, text: line, remedy: line })),
  }),
  problems: few(
    record({
      kind: name,
      severity: fc.constantFrom("warning", "critical"),
      node: maybe,
      resource: maybe,
      text: line,
      sinceMs: nat,
    }),
  ),
}).chain((status) =>
  fromOne.map((level) =>
    level % 2 ** 31 === 0 ? status : { ...status, featureLevelKnown: level % 2 ** 31 },
  ),
);

interface WireType {
  readonly name: string;
  readonly arbitrary: fc.Arbitrary<unknown>;
  readonly encode: (value: unknown) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => unknown;
}

function wireType<T>(
  type: string,
  arbitrary: fc.Arbitrary<T>,
  encode: (value: T) => Uint8Array,
  decode: (bytes: Uint8Array) => T,
): WireType {
  return { name: type, arbitrary, encode: (value) => encode(value as T), decode };
}

/** Builds the test case for a type that only occurs inside other messages. */
function part<T, P>(
  type: string,
  arbitrary: fc.Arbitrary<T>,
  {
    codec,
    to,
    from,
  }: {
    readonly codec: ProtoCodec<P>;
    readonly to: (value: T) => P;
    readonly from: (proto: P) => T;
  },
): WireType {
  return wireType(
    type,
    arbitrary,
    (value) => encodeWire(type, codec, to(value)),
    (encoded) => from(decodeWire(type, codec, encoded)),
  );
}

const address = fc.constantFrom("0a000005", "20010db8000000000000000000000005");
const port = fc.nat(65_535);
const addressClients: fc.Arbitrary<AddressClients> = record({
  address,
  clients: few(record({ address, port, serverPort: port })),
});

const TYPES: readonly WireType[] = [
  wireType("AddressClients", addressClients, encodeAddressClients, decodeAddressClients),
  wireType("Entry", entry, encodeEntry, decodeEntry),
  wireType("HardState", hardState, encodeHardState, decodeHardState),
  part("Message", message, { codec: MessageProto, to: messageToProto, from: messageFromProto }),
  wireType("RaftPacket", raftPacket, encodeRaftPacket, decodeRaftPacket),
  wireType("Beat", beat, encodeHeartbeat, decodeHeartbeat),
  part("MembershipReport", membershipReport, {
    codec: MembershipReportProto,
    to: membershipReportToProto,
    from: membershipReportFromProto,
  }),
  part("Operation", operation, {
    codec: OperationProto,
    to: operationToProto,
    from: operationFromProto,
  }),
  part("OperationResult", result, {
    codec: OperationResultProto,
    to: operationResultToProto,
    from: operationResultFromProto,
  }),
  wireType("ExecutorRequest", executorRequest, encodeExecutorRequest, decodeExecutorRequest),
  wireType("ExecutorReply", executorReply, encodeExecutorReply, decodeExecutorReply),
  wireType("ExecutorReport", executorReport, encodeExecutorReport, decodeExecutorReport),
  wireType("FenceRequest", fenceRequest, encodeFenceRequest, decodeFenceRequest),
  wireType("FenceReply", fenceReply, encodeFenceReply, decodeFenceReply),
  part("CibOperation", cibOperation, {
    codec: CibOperationProto,
    to: cibOperationToProto,
    from: cibOperationFromProto,
  }),
  part("ClusterEvent", clusterEvent, {
    codec: ClusterEventProto,
    to: clusterEventToProto,
    from: clusterEventFromProto,
  }),
  wireType("Command", command, encodeCommand, decodeCommand),
  part("ClusterStatus", clusterStatus, {
    codec: ClusterStatusProto,
    to: clusterStatusToProto,
    from: clusterStatusFromProto,
  }),
];

describe.each(TYPES)("$name", ({ arbitrary, encode, decode }) => {
  const runs = { numRuns: 100 };

  test("round-trips, and equal values give equal bytes", async () => {
    await fc.assert(
      fc.property(arbitrary, (value) => {
        const encoded = encode(value);
        expect(decode(encoded)).toStrictEqual(value);
        expect(encode(decode(encoded))).toStrictEqual(encoded);
      }),
      runs,
    );
  });

  test("ignores unknown fields from a newer version", async () => {
    await fc.assert(
      fc.property(arbitrary, nat32, line, (value, number, words) => {
        const unknown = new BinaryWriter()
          .uint32((1999 << 3) | 0)
          .uint32(number)
          .uint32((2000 << 3) | 2)
          .string(words)
          .finish();
        expect(decode(joined(encode(value), unknown))).toStrictEqual(value);
      }),
      { numRuns: 30 },
    );
  });

  test("truncated or corrupted bytes are decoded or rejected, without other errors", async () => {
    await fc.assert(
      fc.property(arbitrary, nat32, fc.integer({ min: 1, max: 255 }), (value, place, change) => {
        const encoded = encode(value);
        const cut = encoded.slice(0, place % (encoded.length + 1));
        const damaged = encoded.slice();
        if (damaged.length > 0)
          damaged[place % damaged.length] = (damaged[place % damaged.length] ?? 0) ^ change;
        for (const bad of [cut, damaged]) expect(readsOrRefuses(() => decode(bad))).toBe(true);
      }),
      runs,
    );
  });

  test("random bytes are decoded or rejected, without other errors", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), (noise) => readsOrRefuses(() => decode(noise))),
      runs,
    );
  });
});

function joined(a: Uint8Array, b: Uint8Array): Uint8Array {
  return new Uint8Array([...a, ...b]);
}

function readsOrRefuses(read: () => unknown): boolean {
  try {
    read();
    return true;
  } catch (error) {
    return isQuorateError(error) && error.code === "QUORATE_WIRE_INVALID";
  }
}
