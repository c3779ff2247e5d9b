/** Services that may run although something beside them cannot be resolved, and their limits. */
import { describe, expect, test } from "vitest";
import { beside, group, order, pairs, prefer, primitive } from "./directed/scripted-cib.ts";
import { ScriptedSite } from "./directed/scripted-site.ts";

function running(id, resources, constraints, properties = {}) {
  const site = new ScriptedSite({ resources, constraints, properties });
  site.need(id, () => site.on(id).includes("n1"));
  site.run(2_000);
  return site;
}

describe("the dependent of an unmanaged group that was split by hand", () => {
  function split(site, moved = "app") {
    site.meta("g", { maintenance: true });
    site.run(2_000);
    site.node("n1").agents.lose(moved);
    site.node("n2").agents.active.add(moved);
    site.cleanup("g");
    site.run(12_000);
  }
  const withWeb = (more = "") =>
    running(
      "web",
      group("g", "disk", "app") + primitive("web"),
      prefer("g", "n1", 50) + beside("web", "g") + more,
    );
  function crash(site) {
    site.node("n1").agents.lose("web");
    site.run(15_000);
  }

  test.each(["disk", "app"])("restarts where it ran after a crash, without %s", (moved) => {
    const site = withWeb();
    split(site, moved);
    crash(site);
    expect(site.on("web")).toEqual(["n1"]);
    crash(site);
    expect(site.on("web")).toEqual(["n1"]);
  });

  test("stays down if its start is ordered after the missing member", () => {
    const site = withWeb(order("g", "web"));
    split(site);
    crash(site);
    expect(site.on("web")).toEqual([]);
  });

  test("stays down if it was stopped before the split", () => {
    const site = withWeb();
    site.meta("web", { "target-role": "Stopped" });
    site.run(2_000);
    split(site);
    site.meta("web", { "target-role": "Started" });
    site.run(15_000);
    expect(site.on("web")).toEqual([]);
  });
});

describe("a service whose former definition says 'not installed'", () => {
  const withDb = (operations) =>
    running("db", primitive("db", {}, operations), prefer("db", "n1", 50));
  function uninstall(site) {
    site.exitCode = ({ resource, parameters }) =>
      resource === "db" && parameters.size === "0" ? 5 : null;
  }
  function redefine(site) {
    site.modify("resources", pairs("instance_attributes", "db-p", { size: 1 }));
    site.run(2_000);
  }

  test("starts if a monitor had found it stopped while it was unmanaged", () => {
    const site = withDb();
    site.meta("db", { "is-managed": false });
    site.run(1_000);
    site.node("n1").agents.lose("db");
    site.run(11_000);
    uninstall(site);
    site.run(11_000);
    redefine(site);
    site.meta("db", { "is-managed": true });
    site.run(15_000);
    expect([site.on("db").length, site.offs]).toEqual([1, []]);
  });

  test("starts after a cleanup if it had crashed before its stop was blocked", () => {
    const site = withDb(
      '<op id="m" name="monitor" interval="10s"/><op id="s" name="stop" interval="0" on-fail="block"/>',
    );
    site.exitCode = ({ resource, task }) => (resource === "db" && task === "stop" ? 5 : null);
    site.node("n1").agents.lose("db");
    site.run(11_000);
    uninstall(site);
    redefine(site);
    site.cleanup("db");
    site.run(15_000);
    expect([site.on("db").length, site.offs]).toEqual([1, []]);
  });

  test("starts nowhere if nothing has found it stopped", () => {
    const site = withDb();
    site.meta("db", { maintenance: true });
    site.run(2_000);
    site.node("n1").agents.lose("db");
    uninstall(site);
    redefine(site);
    site.meta("db", { maintenance: false });
    site.run(15_000);
    expect([site.on("db"), site.offs]).toEqual([[], []]);
  });
});

describe.each([
  { name: "a resource", resources: primitive("db"), xml: '<primitive id="db"/>' },
  { name: "a group", resources: group("g", "disk", "db"), xml: '<group id="g"/>' },
])("after the deletion of $name whose stop is blocked", ({ resources, xml }) => {
  function deleted() {
    const site = running("db", resources, "", { "stonith-enabled": false });
    site.exitCode = ({ resource, task }) => (resource === "db" && task === "stop" ? 1 : null);
    site.send({ kind: "cib", operation: { kind: "delete", section: "resources", xml } });
    site.run(5_000);
    site.calls.length = 0;
    return site;
  }

  test("a new resource with another agent starts", () => {
    const site = deleted();
    site.modify("resources", primitive("web").replace("Simulated", "Other"));
    site.run(5_000);
    expect([site.on("web").length, site.on("db")]).toEqual([1, ["n1"]]);
  });

  test("a similar one is neither probed nor started", () => {
    const site = deleted();
    site.modify("resources", primitive("data"));
    site.run(5_000);
    expect(site.calls.filter(({ resource }) => resource === "data")).toEqual([]);
  });
});
