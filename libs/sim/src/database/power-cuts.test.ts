/** Cuts the power of each node before each call of `quorate database create`. */
import { QuorateError } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { DEFAULT_SERVER } from "./model-machine.ts";
import { ModelSite } from "./model-site.ts";

const NODES = ["n1", "n2", "n3"];

/** Performs the steps from `from` on. Returns the step that halts the run, or null. */
function advance(site, run, steps, from, isCut = () => false) {
  for (let at = from; at < steps.length; at += 1) {
    const result = site.perform({ ...steps[at], facts: run.facts, isCut: () => isCut(steps[at]) });
    if (result.outcome !== "ok") return { at, ...result };
    run.facts = { ...run.facts, ...result.facts };
  }
  return null;
}

/** Yields a site for each call and node, in which that node has lost its power before that call. */
function* interrupted(origin) {
  for (let calls = 0; ; calls += 1) {
    for (const victim of NODES) {
      const site = new ModelSite(NODES, origin);
      const run = { facts: {} };
      let left = calls;
      const halt = advance(site, run, site.work.steps, 0, () => left-- === 0);
      if (halt === null) return;
      expect(halt.outcome).toBe("cut");
      site.machines.get(victim).reboot();
      const title = `${victim} before ${halt.text} in step ${halt.at}`;
      yield { site, run, title, resumeFrom: site.work.steps[halt.at].resumeFrom };
    }
  }
}

describe.each(["new", "adopted"])("a %s database", (origin) => {
  test("is completed by a resume after a power cut of any node at any point", () => {
    let count = 0;
    for (const { site, run, title, resumeFrom } of interrupted(origin)) {
      expect(advance(site, run, site.work.steps, resumeFrom), title).toBeNull();
      expect(site.isHandedOver, title).toBe(true);
      count += 1;
    }
    expect(count).toBeGreaterThan(300);
  });

  test("is undone by an abort after such a cut, unless the cluster runs it already", () => {
    const before = new ModelSite(NODES, origin).source;
    const configOf = ({ entries }) =>
      new Map([...entries].filter(([path]) => path.startsWith(DEFAULT_SERVER.configDirectory)));
    for (const { site, run, title } of interrupted(origin)) {
      const dataOf = (machine) => machine.data(site.job.server.dataDirectory);
      const machines = [...site.machines.values()];
      const copies = machines.map(dataOf);
      const rule = site.source.files.read(`${site.job.server.configDirectory}/conf.d/quorate.conf`);
      const isServing = site.source.running.has(site.job.server.dataDirectory);
      expect(isServing && rule?.includes("ANY "), `commits hang: ${title}`).toBeFalsy();
      expect(advance(site, run, site.work.undo, 0), title).toBeNull();
      if (site.isHandedOver) {
        expect(machines.map(dataOf), title).toEqual(copies);
        continue;
      }
      expect(configOf(site.source), title).toEqual(configOf(before));
      expect([...site.source.running], title).toEqual([DEFAULT_SERVER.dataDirectory]);
      expect(site.source.data(DEFAULT_SERVER.dataDirectory).hasReplicationRole, title).toBe(false);
      expect(site.shared.size, title).toBe(0);
      const paths = machines.flatMap(({ entries }) => [...entries.keys()]);
      expect(
        paths.filter((path) => path.includes(".new")),
        title,
      ).toEqual([]);
    }
  });
});

test("a copy that needs WAL which the source has dropped is made again, and kept", () => {
  const site = new ModelSite(NODES, "adopted");
  const run = { facts: {} };
  const { steps } = site.work;
  advance(site, run, steps, 0, ({ action }) => action === "ready");
  site.machines.get("n2").reboot();
  site.commit(10_000);
  site.machines.get("n3").setData(DEFAULT_SERVER.dataDirectory, { position: 10_000 });
  expect(advance(site, run, steps, 0)).toBeNull();
  expect(site.machines.get("n2").systems.toSorted()).toEqual(["1", "1", "2"]);
  expect(site.machines.get("n3").systems.toSorted()).toEqual(["1", "3"]);
});

test.each(["", ".new"])(
  "a directory DATA%s that appears after the plan is left alone",
  (suffix) => {
    const site = new ModelSite(NODES, "new");
    const { files } = site.machines.get("n2");
    const path = `${site.job.server.dataDirectory}${suffix}`;
    files.makeDirectory(path);
    files.write(`${path}/precious`, "rows");
    const run = { facts: {} };
    expect(advance(site, run, site.work.steps, 0).text).toContain("this run has not made it");
    expect(advance(site, run, site.work.undo, 0)).toBeNull();
    expect(files.read(`${path}/precious`)).toBe("rows");
  },
);

test("a default server that has got data since the plan keeps running", () => {
  const site = new ModelSite(NODES, "adopted");
  const machine = site.machines.get("n3");
  machine.setData(DEFAULT_SERVER.dataDirectory, { position: 1 });
  expect(advance(site, { facts: {} }, site.work.steps, 0).text).toContain("no longer empty");
  expect([...machine.running]).toEqual([DEFAULT_SERVER.dataDirectory]);
});

test.each([
  "listen_addresses = '192.0.2.1'",
  "primary_conninfo = 'host=old'",
  "primary_slot_name = 'a'",
])("a later line %s halts an adoption while the server still serves", (line) => {
  for (const node of ["n1", "n3"]) {
    const site = new ModelSite(NODES, "adopted");
    const file = `${DEFAULT_SERVER.configDirectory}/conf.d/site.conf`;
    site.machines.get(node).files.write(file, `${line}\n`);
    const halt = advance(site, { facts: {} }, site.work.steps, 0);
    expect(halt?.text).toContain(`set ${line.split(" ")[0]}`);
    expect([...site.source.running]).toEqual([DEFAULT_SERVER.dataDirectory]);
  }
});

test("a new database keeps the settings of an earlier one", () => {
  const site = new ModelSite(NODES, "new");
  const directory = `${site.job.server.configDirectory}/conf.d`;
  site.source.files.makeDirectory(directory);
  site.source.files.write(`${directory}/settings.conf`, "work_mem = '1GB'\n");
  expect(advance(site, { facts: {} }, site.work.steps, 0)).toBeNull();
  expect(site.source.files.read(`${directory}/settings.conf.old`)).toBe("work_mem = '1GB'\n");
});

describe("the hand-over of an adopted server", () => {
  const CLUSTER_CALLS = new Set(["share", "change", "readDefinition"]);
  const isAdding = ({ name, args }) => name === "change" && args[0][0].kind === "create";

  function handOver(disturb) {
    const site = new ModelSite(NODES, "adopted");
    const run = { facts: {} };
    const { steps } = site.work;
    const { at } = advance(site, run, steps, 0, ({ action }) => action === "hand-over");
    const { outcome } = site.perform({
      ...steps[at],
      ...run,
      disturb: (call) => disturb(call, site),
    });
    expect(outcome).toBe("failed");
    return { site, run };
  }

  test.each(["configured", "readControl"])(
    "returns it to service if the quorum is lost at %s, and can be resumed",
    (first) => {
      let isLost = false;
      const { site, run } = handOver(({ name }) => {
        isLost ||= name === first;
        if (isLost && CLUSTER_CALLS.has(name)) throw new QuorateError("QUORATE_NO_QUORUM", "lost");
      });
      expect(site.source.cluster("15/main")).toMatchObject({ isRunning: true, startMode: "auto" });
      const file = `${DEFAULT_SERVER.configDirectory}/conf.d/quorate.conf`;
      expect(site.source.files.read(file)).not.toContain("synchronous_standby_names");
      expect(advance(site, run, site.work.steps, 0)).toBeNull();
    },
  );

  test.each([
    ["QUORATE_UNSAFE", false, true],
    ["QUORATE_TIMEOUT", false, false],
    ["QUORATE_INTERNAL", true, false],
  ])("after %s, with the resources stored: %s, starts it: %s", (code, isStored, isRunning) => {
    const { site } = handOver((call, disturbed) => {
      if (!isAdding(call)) return;
      disturbed.isHandedOver = isStored;
      throw new QuorateError(code, "failed");
    });
    expect(site.source.cluster("15/main").isRunning).toBe(isRunning);
  });

  test("is not undone after the resources were deleted, when another node may be ahead", () => {
    const site = new ModelSite(NODES, "adopted");
    const run = { facts: {} };
    advance(site, run, site.work.steps, 0, ({ action }) => action === "await-commit");
    site.isHandedOver = false;
    expect(advance(site, run, site.work.undo, 0)).toBeNull();
    for (const machine of site.machines.values()) {
      expect(machine.running.size).toBe(0);
      expect(machine.data(DEFAULT_SERVER.dataDirectory)?.system).toBe("1");
    }
  });
});
