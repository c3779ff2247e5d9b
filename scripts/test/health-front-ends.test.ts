/** For every entry of the catalogue of conditions, all front ends tell the same. */
import { emptyCib, serializeCib } from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { fakeClusterStatus } from "@quorate/fixtures/cluster-status";
import { CATALOGUE, findingNamed, healthReport, weigh } from "@quorate/health";
import { withRemedy } from "../../libs/notifier/src/remedy.ts";
import { directAlarms } from "../../libs/policy-engine/src/problems/direct-alarms.ts";
import { problemEvents } from "../../libs/policy-engine/src/problems/problem-events.ts";
import {
  problemsNote,
  readProblems,
} from "../../libs/policy-engine/src/problems/store-problems-in-attributes.ts";
import { renderStatus } from "@quorate/status-view";
import { clusterStatusFromProto, clusterStatusToProto } from "@quorate/wire";
import { describe, expect, test } from "vitest";
import { problemRows } from "../../services/console/src/model/problems.ts";
import { healthMetrics } from "../../services/policy-engine/src/metrics/quorate-metrics.ts";
import { wholeProgram } from "../../services/quorate/src/commands/help/whole-program.ts";
import { unmetCondition } from "../../services/quorate/src/commands/status/wait-goal.ts";
import { simpleStatus } from "../../services/quorate/src/compat/pacemaker/mon/simple-status.ts";
import { runCli } from "../../services/quorate/src/run-cli.ts";

const WEEK_MS = 7 * 86_400_000;
const VALUES = {
  node: "n2",
  resource: "db",
  id: "db",
  peer: "n3",
  verb: "drill",
  statusCommand: "quorate drill status",
};
/** `quorate fence` reads the nodes' names while it parses. */
const connect = async () =>
  ({ cibQuery: async () => ({ xml: serializeCib(emptyCib()) }) }) as unknown as QuorateClient;
const VERDICTS = ["OK", "WARNING", "CRITICAL"];

/** A cluster in which one condition has lasted for a week. */
function clusterWith(name: string) {
  const { scope } = CATALOGUE.get(name)!;
  const condition = findingNamed(name, VALUES);
  const replica = { documents: new Map() };
  const recorded =
    scope === "view" ? [] : readProblems(problemsNote([{ ...condition, sinceMs: 0 }]));
  const found = scope === "view" || scope === "cluster" ? [condition] : [];
  const status = () => {
    const report = healthReport({ node: "n1", found, recorded, replica, wallMs: WEEK_MS });
    const dc = name === "no-dc" ? null : "n1";
    return clusterStatusFromProto(
      clusterStatusToProto(fakeClusterStatus({ ...report, dc, atMs: WEEK_MS })),
    );
  };
  const client = {
    status: async () => status(),
    getDocument: async (document: string) => replica.documents.get(document) ?? null,
    putDocument: async (change: { name: string }) =>
      void replica.documents.set(change.name, change),
    close() {},
  } as unknown as QuorateClient;
  async function run(line: string) {
    let text = "";
    const write = (more: string): void => void (text += more);
    const env = { QUORATE_SOCKET: "unix:/nowhere" };
    const environment = fakeCliEnvironment({
      env,
      write,
      writeError: write,
      wallMs: () => WEEK_MS,
      connect: async () => client,
    });
    return { code: await runCli(line.split(" "), environment, "0"), text };
  }
  const events = () =>
    problemEvents(
      [],
      recorded.map((one) => weigh(one, replica, WEEK_MS)),
      WEEK_MS,
    );
  return { condition, status, run, events };
}

async function frontEnds({ status, run, events }: ReturnType<typeof clusterWith>) {
  const [check, health] = [await run("check"), await run("health --output-as json")];
  const [verdict] = renderStatus(status(), { inactive: false, time: String }).split("\n");
  const metrics = healthMetrics(status());
  const counts = { instances: 0 };
  return {
    levels: [
      check.code,
      health.code,
      VERDICTS.indexOf(verdict!.split(" ")[1]!),
      metrics[0]!.samples[0]!.value,
    ],
    listed: [JSON.parse(health.text).conditions, problemRows(status().conditions)]
      .flat()
      .map(({ severity }) => severity),
    problems: status().problems!.map(({ severity }) => severity),
    alerts: events().map(({ severity }) => severity),
    isAwaited: unmetCondition({ kind: "healthy" }, { ...status(), dc: "n1" }) !== null,
    output: {
      status: verdict,
      check: check.text.split(" | ")[0],
      "crm_mon -s": simpleStatus({ nodes: [], dc: status().dc, counts, live: status() }).line.split(
        ":",
      )[0],
      crm_mon: status().warnings[0],
      console: problemRows(status().conditions)[0]!.command,
      remedy: events().map((event) => withRemedy(event as never).data["remedy"])[0],
    },
  };
}

describe.each([...CATALOGUE])("%s", (name, entry) => {
  const {
    severity = "warning",
    scope,
    isAdvisory,
    hasOwnEvents,
    blocksWork = false,
    accept,
  } = entry;

  test("has the same weight in every front end, until it is accepted", async () => {
    const cluster = clusterWith(name);
    const { kind } = cluster.condition;
    const level = isAdvisory ? 0 : { info: 0, warning: 1, critical: 2 }[severity];
    const problems = scope === "view" || severity === "info" ? [] : [severity];
    const open = {
      levels: Array(4).fill(level),
      listed: [severity, severity],
      problems,
      alerts: hasOwnEvents ? [] : problems,
      isAwaited: blocksWork || kind === "cluster-stop",
    };
    const accepted = {
      levels: [0, 0, 0, 0],
      listed: ["info", "info"],
      problems: [],
      alerts: [],
      isAwaited: false,
    };
    expect(await frontEnds(cluster)).toMatchObject(open);
    await cluster.run(`health accept ${kind} --for 1h`);
    expect(await frontEnds(cluster)).toMatchObject(accept ? accepted : open);
    await cluster.run(`health revoke ${kind}`);
    expect(await frontEnds(cluster)).toMatchObject(open);
  });

  test("names only commands that exist", async () => {
    const { text, detail, command } = findingNamed(name, VALUES);
    await expectCommandsToParse([text, detail, command].join("\n"));
  });
});

test.each(["no-quorum", "no-dc", "disk", "membership"] as const)(
  "direct alarms for %s name only commands that exist",
  async (cause) => {
    const outage = { node: "n1", cause, silent: ["n2"], stalled: ["n1"], results: [] };
    const alarms = [null, { peer: "n2", phase: "fence-failed", message: "" }].flatMap((twoNodes) =>
      [null, "db"].flatMap((failedInPause) => directAlarms({ ...outage, twoNodes, failedInPause })),
    );
    await expectCommandsToParse(alarms.map(({ remedy }) => remedy).join("\n"));
  },
);

async function expectCommandsToParse(text: string): Promise<void> {
  for (const line of new Set(text.match(/\bquorate [a-z][^`\n]*/g))) {
    const reached = new Error("reached the action");
    const parser = wholeProgram(fakeCliEnvironment({ connect })).hook("preAction", () => {
      throw reached;
    });
    const [, ...words] = line.split(" ").filter((word) => word !== "--help");
    // The administrator supplies the device
    const rest = line === "quorate fence create" ? ["pdu", "apc-pdu-snmp"] : [];
    await expect(parser.parseAsync([...words, ...rest], { from: "user" }), line).rejects.toBe(
      reached,
    );
  }
}

test("the output of every front end is as recorded", async () => {
  let text = "";
  for (const name of CATALOGUE.keys()) {
    const lines = Object.entries((await frontEnds(clusterWith(name))).output).filter(
      ([, line]) => line,
    );
    text += `${name}\n${lines.map(([where, line]) => `  ${where}: ${line}\n`).join("")}`;
  }
  await expect(text).toMatchFileSnapshot("../../libs/health/testdata/front-ends.txt");
});

test.each([
  ["accept resource-stopped", 64, "cannot be accepted"],
  ["accept standby n9", 105, "no node or resource n9"],
  ["accept standby --for soon", 64, "A duration looks like"],
  ["revoke standby", 105, "no acceptance"],
])("health %s is refused", async (line, code, text) => {
  expect(await clusterWith("standby").run(`health ${line}`)).toEqual({
    code,
    text: expect.stringContaining(text),
  });
});
