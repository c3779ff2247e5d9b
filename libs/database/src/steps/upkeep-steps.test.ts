/** Runs the planned steps on an existing database, against a cluster in memory. */
import { describe, expect, test } from "vitest";
import { STANDBY_NAMES, settingIn, standbyNames, withSettings } from "../config-text.ts";
import { debianServer } from "../layout.ts";
import { planRecopy, planRemoveNode, planRestore } from "../plans/plan-upkeep.ts";
import { parseRecord } from "../record.ts";
import { runTask } from "../task.ts";
import { runStep } from "./run-step.ts";

const NODES = ["n1", "n2", "n3"];
const SERVER = debianServer("15/shop", 5432);
const PLACE = { data: ["PG_VERSION"], system: "1", disk: "/", recordedDisk: "/" };

/** The primary is on n1. Its monitor records the names that it has loaded. */
class Site {
  nodes = NODES;
  record = { generation: "3", primary: "n1", standbys: "n2,n3", acks: "1", system: "1" };
  roles = { n1: "primary", n2: "standby", n3: "standby" };
  shared = withSettings("", { [STANDBY_NAMES]: standbyNames(NODES) });
  loaded = this.shared;
  meta = {};
  scores = {};
  bans = new Set();
  files = new Map();
  isRecovering = false;
  nowMs = 0;

  get database() {
    const managed = { server: SERVER, nodes: this.nodes };
    const isDisabled = this.meta["target-role"] === "Stopped";
    const isInMaintenance = this.meta.maintenance === "true";
    const names = { name: "shop", clone: "shop-ha" };
    return { ...names, server: SERVER, record: this.record, managed, isDisabled, isInMaintenance };
  }

  get situation() {
    const copies = Object.entries(this.roles).map(([node, role]) => ({
      node,
      role: this.nodes.includes(node) ? role : "stopped",
      isPromotable: true,
      startFailure: null,
    }));
    return { id: "id", database: this.database, nodes: this.nodes, copies };
  }

  monitor() {
    const names = settingIn(this.loaded, STANDBY_NAMES).match(/n\d/g);
    this.record = { ...this.record, standbys: names.filter((one) => one !== "n1").join() };
  }

  apply({ kind, rules, settings, node, nodes }) {
    if (kind === "add-constraint") this.nodes = rules[0].match(/n\d/g);
    if (kind === "set") Object.assign(this.meta, settings);
    if (kind === "property") this.record = parseRecord(settings.shop_SYNC_STATE);
    if (kind === "node") this.scores[nodes[0]] = settings["master-shop"];
    if (kind === "ban") this.bans.add(node);
    if (kind === "clear") this.bans.delete(node);
  }

  async run(job, steps, ports = {}) {
    for (const { node, action } of steps) {
      const task = runStep(action, { job: JSON.parse(job), node, facts: {} });
      await runTask(task, { ...this.portsOn(node), ...ports });
    }
  }

  portsOn(node) {
    return {
      readDefinition: () => ({ database: this.database, record: this.record }),
      readCopies: () => this.situation.copies,
      change: (changes) => changes.forEach((one) => this.apply(one)),
      readShared: () => this.shared,
      share: ([{ text }]) => void (this.shared = text),
      isRunning: () => this.isRecovering || this.roles[node] !== "stopped",
      reload: () => node === "n1" && (this.loaded = this.shared),
      read: (path) => this.files.get(path) ?? null,
      write: (path, text) => this.files.set(path, text),
      removeFile: (path) => this.files.delete(path),
      list: () => null,
      start: () => void (this.isRecovering = true),
      stop: () => void (this.isRecovering = false),
      readState: () => {
        this.files.delete(`${SERVER.dataDirectory}/recovery.signal`);
        return { isInRecovery: false };
      },
      readControl: () => ({ system: "1", isShutDown: true, checkpoint: 9n, checkpointTimeline: 1 }),
      configured: () => "",
      forgetRecoveryTargets: () => {},
      grantReplication: () => {},
      cleanUp: () => {},
      progress: () => {},
      nowMs: () => this.nowMs,
      sleep: () => {
        this.nowMs += 15_000;
        this.monitor();
      },
    };
  }
}

const cut = () => {
  throw new Error("cut");
};

describe("remove-node", () => {
  const plan = ({ situation, database }) =>
    planRemoveNode(situation, database.managed, { node: "n3", current: ["n2", "n3"] }).work;

  test("ends only when a failover would no longer wait for the node", async () => {
    const site = new Site();
    const { job, steps } = plan(site);
    await site.run(job, steps);
    expect(site.record.standbys).toBe("n2");
  });

  test.each([
    ["change", ["n2", "n3"]],
    ["share", ["n2"]],
    ["reload", ["n2"]],
  ])("an abort at %s leaves the record with the standbys that may run", async (call, standbys) => {
    const site = new Site();
    const { job, steps, undo } = plan(site);
    await expect(site.run(job, steps, { [call]: cut })).rejects.toThrow("cut");
    await site.run(job, undo);
    site.monitor();
    expect([site.nodes, site.record.standbys]).toEqual([["n1", ...standbys], standbys.join()]);
  });
});

test.each([
  [{ n1: "stopped", n2: "primary", n3: "standby" }, "n2 has become the primary"],
  [{ n1: "primary", n2: "standby", n3: "stopped" }, "commits need the standby on n2"],
])("a recopy of n2 that resumes with %j stops nothing", async (roles, reason) => {
  const site = new Site();
  const request = { node: "n2", place: PLACE, current: ["n2", "n3"] };
  const { job, steps } = planRecopy(site.situation, request).work;
  site.roles = roles;
  const first = steps[steps.find(({ stopsCopy }) => stopsCopy).resumeFrom];
  expect(first.stopsCopy).toBe(false);
  await expect(site.run(job, [first], { findFaults: () => [] })).rejects.toThrow(reason);
});

test("the abort of add-node does not need the files to reach the new node", async () => {
  const job = {
    verb: "add-node",
    name: "shop",
    server: SERVER,
    nodes: [...NODES, "n4"],
    node: "n4",
  };
  let receivers;
  const share = (_files, nodes) => void (receivers = nodes);
  await new Site().run(JSON.stringify(job), [{ node: "n1", action: "exclude" }], { share });
  expect(receivers).toEqual(NODES);
});

test("create does not end while a copy would admit no standby", async () => {
  const job = JSON.stringify({ verb: "create", server: SERVER, nodes: NODES });
  const findFaults = () => [{ node: "n3", text: "n3 admits no standby", isSetup: true }];
  const steps = [{ node: "n1", action: "await-commit" }];
  await expect(new Site().run(job, steps, { findFaults, commitAt: () => {} })).rejects.toThrow(
    "n3 admits no standby",
  );
});

describe("a restore on n2, while the last primary is offline", () => {
  function begin() {
    const site = new Site();
    site.roles = { n2: "stopped", n3: "stopped" };
    site.scores = { n1: "1001" };
    site.files.set(`${SERVER.dataDirectory}/recovery.signal`, "");
    const others = [
      { node: "n1", place: null },
      { node: "n3", place: PLACE },
    ];
    const place = { ...PLACE, data: ["recovery.signal"] };
    return { site, ...planRestore(site.situation, { node: "n2", place, others }).work };
  }

  test("takes that node's score, which the agent would read as a later promotion", async () => {
    const { site, job, steps } = begin();
    await site.run(job, steps.slice(0, 3));
    expect(site.scores).toEqual({ n1: null, n2: "1001", n3: null });
  });

  test("leaves no ban of its own after an abort, and keeps an earlier one", async () => {
    const { site, job, steps, undo } = begin();
    site.bans.add("n3");
    await site.run(job, undo);
    expect([...site.bans]).toEqual(["n3"]);
    await site.run(job, [...steps.slice(0, 3), ...undo]);
    expect([...site.bans]).toEqual([]);
  });

  test("ends the recovery and the maintenance at an abort, also after an enable", async () => {
    const { site, job, steps, undo } = begin();
    await expect(site.run(job, steps, { readState: cut })).rejects.toThrow("cut");
    site.meta["target-role"] = "Started";
    await site.run(job, undo);
    expect([site.isRecovering, site.meta.maintenance]).toEqual([false, null]);
  });
});
