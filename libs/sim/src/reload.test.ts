/** Tests that a changed parameter reloads a resource whose agent allows it. */
import { expect, test } from "vitest";
import { pairs, promotable } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";
import { Stage } from "./directed/stage.ts";

const RESOURCE = "g0-fs";

function reloadingCluster(action: string) {
  const reload = { action, restartParameters: ["device"] };
  const stage = new Stage({ reload });
  /** The resource's operations other than monitors, and the number of its monitors. */
  const calls = { tasks: [] as string[], monitors: 0, reloadRc: 0 };
  stage.world.agentFault = ({ resource, task }) => {
    if (resource !== RESOURCE) return null;
    if (task === "monitor") calls.monitors += 1;
    else calls.tasks.push(task);
    return task === action ? calls.reloadRc : null;
  };
  /** Sets a parameter, and returns the operations that follow. */
  const change = (name: string, value: string): string[] => {
    const pair = `<nvpair id="${name}" name="${name}" value="${value}"/>`;
    const set = `<instance_attributes id="${name}-set">${pair}</instance_attributes>`;
    const xml = `<primitive id="${RESOURCE}">${set}</primitive>`;
    const operation = { kind: "modify", section: "resources", xml, allowCreate: true } as const;
    stage.send(stage.dc, (about) => ({ kind: "cib", by: "root", operation, ...about }));
    stage.run(3_000);
    return calls.tasks.splice(0);
  };
  return { stage, calls, change };
}

test.each(["reload-agent", "reload"])("only a reloadable parameter is applied by %s", (action) => {
  const { stage, calls, change } = reloadingCluster(action);
  expect(change("size", "large")).toEqual([action]);
  expect(change("size", "small")).toEqual([action]);
  calls.monitors = 0;
  stage.await("the monitor does not run", 15_000, () => calls.monitors > 0);
  expect(change("device", "sdb")).toEqual(["stop", "start"]);
});

test("a reload is not repeated when the executors are claimed again", () => {
  const { stage, calls, change } = reloadingCluster("reload-agent");
  change("size", "large");
  const { id } = stage.dc.engine!.replica.view;
  stage.node("n3").powerOff();
  stage.run(10_000);
  expect(stage.dc.engine!.replica.view.id).toBeGreaterThan(id);
  expect(calls.tasks).toEqual([]);
  expect(change("size", "small")).toEqual(["reload-agent"]);
});

// From a probe, these codes would mean that the resource is not running
test.each([1, 5, 7])("after a reload that exits with %i, the resource is stopped first", (rc) => {
  const { calls, change } = reloadingCluster("reload-agent");
  calls.reloadRc = rc;
  expect(change("size", "large")).toEqual(["reload-agent", "stop", "start"]);
});

// After a cleanup, only the probe reports that the agent can reload. On a primary it exits with 8
test("a primary that was cleaned up is reloaded", () => {
  const reload = { action: "reload-agent", restartParameters: ["device"] };
  const site = new ScriptedSite({ resources: promotable("db"), world: { reload } });
  site.need("a primary", () => site.on("db", "promoted").length === 1);
  site.run(3_000);
  const sinceMs = site.now;
  site.cleanup("db");
  site.run(3_000);
  site.modify("resources", pairs("instance_attributes", "db-p", { size: 1 }));
  site.run(3_000);
  const reloads = site.nodes.map(({ name }) => `reload-agent db@${name}`);
  expect(site.changes(sinceMs).toSorted()).toEqual(reloads);
});
