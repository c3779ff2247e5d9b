/** Tests the mechanisms that make a large site cheap, by counts. */
import { expect, test } from "vitest";
import { prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite, type ScriptedSiteOptions } from "./directed/scripted-site.ts";

/** All resources prefer n3. `logged` returns the committed commands of one kind about that node. */
function bench(size: number, options: Partial<ScriptedSiteOptions> = {}) {
  const ids = Array.from({ length: size }, (_, at) => `r${at}`);
  const site = new ScriptedSite({
    resources: ids.map((id) => primitive(id)).join(""),
    constraints: ids.map((id) => prefer(id, "n3", 1_000)).join(""),
    ...options,
  });
  const log = new Map();
  const applying = (_node, { index, command }) => void log.set(index, command);
  site.world.checker = Object.setPrototypeOf({ applying }, site.world.checker);
  const logged = (kind: string) =>
    [...log.values()].filter((one) => one.kind === kind && one.node === "n3");
  const start = (): void => {
    site.need("the resources", () => ids.every((id) => site.on(id).join() === "n3"));
    site.run(3_000);
  };
  const changeDc = (): void => site.lead(site.node(site.dc?.name === "n1" ? "n2" : "n1"));
  return { site, logged, start, changeDc };
}

test.each([
  // A simulated executor runs 8 agents at once, of which 7 may start. The built-in limit is 4
  { takesMs: 50, properties: {}, most: 7 },
  { takesMs: 400, properties: {}, most: 4 },
  { takesMs: 50, properties: { "node-action-limit": 3 }, most: 3 },
  { takesMs: 50, properties: { "batch-limit": 5 }, most: 5 },
])("$most starts of $takesMs ms overlap with $properties", ({ takesMs, properties, most }) => {
  const { site, start } = bench(30, { properties });
  site.takesMs = ({ task }) => (task === "start" ? takesMs : 10);
  start();
  const times = site.calls.filter(({ task }) => task === "start").map(({ atMs }) => atMs);
  const overlaps = times.map((a) => times.filter((b) => b >= a && b < a + takesMs - 1).length);
  expect(Math.max(...overlaps)).toBe(most);
});

test("quick results share log entries", () => {
  const { logged, start } = bench(100);
  start();
  expect(logged("results").flatMap(({ results }) => results).length).toBeGreaterThanOrEqual(300);
  expect(logged("results").length).toBeLessThan(100);
});

test("starts that a killed executor had gathered are not repeated", () => {
  const { site } = bench(60);
  site.need("some starts", () => site.changes(0).length > 10);
  const { services, agents } = site.node("n3");
  site.need("gathered results", () => services.executor!.isGathering(), 1_000, 1);
  site.run(20);
  expect(services.executor!.isGathering()).toBe(true);
  const [started, sinceMs] = [[...agents.active.keys()], site.now];
  services.kill("executor");
  services.start("executor");
  site.run(20_000);
  const changed = site.changes(sinceMs).map((line) => line.split(/[ @]/)[1]);
  expect(started.filter((id) => changed.includes(id))).toEqual([]);
  expect(site.offs).toEqual([]);
});

test("a new DC omits the history", () => {
  const { site, logged, start, changeDc } = bench(3);
  start();
  site.node("n3").agents.lose("r0");
  start();
  const [sinceMs, before] = [site.now, logged("joined").length];
  changeDc();
  expect(logged("joined")[before].history).toEqual([]);
  expect(site.changes(sinceMs)).toEqual([]);
  site.node("n3").agents.lose("r1");
  start();
});

test("a new DC reads a history with a failure that the log lacks", () => {
  const { site, logged, start, changeDc } = bench(3);
  start();
  site.world.sendReport = () => {};
  site.node("n3").agents.lose("r0");
  site.run(11_000);
  const before = logged("joined").length;
  changeDc();
  expect(
    logged("joined")[before].history.filter(
      ({ operation, rc }) => operation.resource === "r0" && rc === 7,
    ),
  ).toHaveLength(1);
});

test("a new DC reads the history while a start is granted", () => {
  const { site, logged, start, changeDc } = bench(1);
  site.takesMs = ({ task }) => (task === "start" ? 15_000 : 10);
  site.need("the start", () => site.changes(0).length > 0);
  const before = logged("joined").length;
  changeDc();
  expect(logged("joined")[before].isUnchanged).toBeUndefined();
  start();
  expect(site.changes(0)).toEqual(["start r0@n3"]);
});

test("an answer whose digest is outdated leads to a claim of the whole history", () => {
  const { site, logged, start, changeDc } = bench(1);
  start();
  const node = site.node("n3");
  const ask = node.onExecutorRequest.bind(node);
  node.onExecutorRequest = (request, reply) =>
    ask(request, (one) => reply("loggedDigest" in one ? { ...one, loggedDigest: "old" } : one));
  const before = logged("joined").length;
  changeDc();
  expect(logged("joined")[before].history).not.toEqual([]);
});
