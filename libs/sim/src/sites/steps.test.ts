import { listedCalls } from "@quorate/access";
import { expect, test } from "vitest";
import { AgentFaults } from "./agent-faults.ts";
import { calmWorld } from "./calm-run.ts";
import { drawCarelessSite } from "./draw-careless-site.ts";
import { drawDiskSite } from "./draw-disk-site.ts";
import { drawPairedSite } from "./draw-paired-site.ts";
import { drawRetrySite } from "./draw-retry-site.ts";
import { drawSite } from "./draw-site.ts";
import type { Terminal } from "./step.ts";
import { INTENTS, STEPS } from "./steps.ts";

/** The gRPC methods that no step stands for, by the reason. */
const EXCUSED: Readonly<Record<string, string>> = {
  "changes nothing": `Query Check Verify ListVersions GetVersion DiffVersions Follow ListEvents
    Cursors Status Why FenceHistory ListDecisions GetDecision WatchStatus Readiness Budget Simulate
    Explain ListAgents DescribeAgent ResourceLog WhoAmI ListUsers PreviewAction PlanRun GetRun
    GetDrills GetDocument ListRecipients ListDeadLetters Describe Inspect Preflight PlanRecovery
    ListOperations DcWork Replication Databases FindDevices PlanDiskAcceptance
    ListFiles ReadFile ListSecrets ExportSecrets InspectDatabase`,
  "concerns only credentials, which neither the scheduler nor the DC reads": `PutUser RemoveUser
    CreateTicket OpenSession CloseSessions AskOwner ProveOwner Login Invite RotateKeys`,
  "concerns only events and their delivery": `CommitCursor RaiseAlarm TestRecipient TakeDeadLetters
    SilenceRecipients EndSilences`,
  "is made by one service to another, and not by an administrator": `PollAlarms MayLive Watch
    ReportProgress Seed Leave Submit WatchResults WatchAppearances Fence`,
  "faults/administrator.ts adds machines beside the site": "Enter Admit",
  "faults/file-editors.ts changes files beside the site":
    "PushFile ShareFile RestoreFile ForgetFile",
  "faults/secret-editors.ts changes secrets beside the site": "SetSecret RemoveSecret",
  "faults/database-operator.ts starts database runs": "StartDatabaseRun",
  "may lose acknowledged changes, and so has its own profile": "Recover",
  "only asks devices for their status, as the simulated device checks do": "RehearseFencing",
};

const LINES = Array.from({ length: 600 }, (_, seed) =>
  drawSite(seed, { kind: "scripted", nodes: 3 }).script.map((line) =>
    line
      .replaceAll(/(home|spare):\S+/g, "n1")
      .split(" ")
      .slice(1),
  ),
).flat();

/** Has every method, and does nothing. */
const IDLE = new Proxy({}, { get: () => () => IDLE });

test("every step is drawn", () => {
  const special = Array.from({ length: 50 }, (_, seed) => [
    drawPairedSite(seed),
    drawDiskSite(seed),
    drawDiskSite(seed + 50),
    drawRetrySite(seed),
    drawCarelessSite(seed),
    drawCarelessSite(seed + 50),
  ])
    .flat()
    .flatMap(({ script }) => script);
  const names = [...LINES.map(([name]) => name), ...special.map((line) => line.split(" ")[1])];
  expect(new Set(names)).toEqual(new Set(Object.keys(STEPS)));
});

test("every gRPC method is either drawn or excused", () => {
  const drawn = Object.values(STEPS).flatMap(({ calls = [] }) => calls);
  const excused = Object.values(EXCUSED).flatMap((names) => names.split(/\s+/));
  const methods = new Set(listedCalls().map((path) => path.split("/").at(-1)!));
  expect([...drawn, ...excused].toSorted()).toEqual([...methods].toSorted());
});

test("every kind of intent is drawn", () => {
  const world = calmWorld(drawSite(1, { kind: "scripted", nodes: 3 }), 1, null);
  world.nodes.get("n1")!.powerOn();
  const kinds = new Set<string>();
  const terminal: Terminal = {
    world,
    replica: world.nodes.get("n1")!.engine!.replica,
    agents: {
      faults: new AgentFaults(),
      onCleanedUp() {},
      onSeenStopped() {},
      onCrashLoop() {},
      onSilence() {},
    },
    hands: IDLE,
    exchange: IDLE,
    disks: IDLE,
    configurations: [],
    replace() {},
    restart() {},
    interruptAfter() {},
    wallMs: 0,
    parentOf: () => undefined,
    change: (...intents) => intents.forEach(({ kind }) => kinds.add(kind)),
    request() {},
  };
  for (const [name, ...words] of LINES) STEPS[name!]!.perform(terminal, ...words);
  expect(kinds).toEqual(new Set(Object.keys(INTENTS)));
});
