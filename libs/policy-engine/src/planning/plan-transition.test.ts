import { makeCib, parseXml } from "@quorate/cib";
import { simulateGraph } from "@quorate/scheduler";
import { withPredecessors } from "@quorate/transition";
import { expect, test } from "vitest";
import {
  clone,
  colocation,
  group,
  location,
  order,
  primitive,
  sketchCib,
} from "../../../scheduler/conformance/sketch-cib.ts";
import { isOperation } from "../io/action-to-operation.ts";
import { planTransition } from "./plan-transition.ts";
import { SYSTEM_SHUTDOWN } from "../node-state/leave-request.ts";

const [DISK, APP] = [primitive("disk"), primitive("app")];
const UNMANAGED_DB = primitive("db", "is-managed=false");
const STACK = { resources: [DISK, UNMANAGED_DB], constraints: [order("disk", "db")] };

/** Plans with n2 as the DC, and checks that the next plan changes no resource. */
function plan(sketch) {
  const cib = cibOf(sketch);
  const first = planTransition(cib, 0);
  const { executed, after } = simulateGraph(cib, first);
  expect(operationsOf(planTransition(after, 0))).toEqual([]);
  const nodesOf = (task) =>
    first.graph.actions.filter((one) => one.task === task).map(({ node }) => node);
  return {
    steps: executed.filter((line) => operationsOf(first).includes(line)),
    refused: first.refusals.map(lineOf),
    leaving: nodesOf("do_shutdown"),
  };
}

function cibOf(sketch) {
  return makeCib(parseXml(sketchCib(sketch).replace("<cib ", '<cib dc-uuid="n2" ')).value);
}

function operationsOf({ graph }) {
  return graph.actions.filter(isOperation).map(lineOf);
}

function lineOf({ resource, task, node }) {
  return `${resource} ${task} ${node}`;
}

test("a managed user is down while its local instance restarts", () => {
  const { steps } = plan({
    resources: [clone("disks", DISK), APP],
    constraints: [order("disks", "app"), location("app", "n1", 100)],
    nodes: { n1: "disk disk:monitor=1 app", n2: "disk" },
  });
  expect(steps).toEqual(["app stop n1", "disk stop n1", "disk start n1", "app start n1"]);
});

test("a primary that restarts for another order is promoted again before its user starts", () => {
  const { steps } = plan({
    resources: [
      clone("disks", DISK),
      clone("mirrors", primitive("mirror"), "promotable=true"),
      APP,
    ],
    constraints: [
      order("disks", "mirrors"),
      '<rsc_order id="o" first="mirrors" first-action="promote" then="app" then-action="start"/>',
      '<rsc_colocation id="c" rsc="app" with-rsc="mirrors" with-rsc-role="Promoted" score="INFINITY"/>',
    ],
    nodes: { n1: "disk mirror:promote app", n2: "disk disk:monitor=7 mirror" },
    attributes: { n1: "master-mirror=10", n2: "master-mirror=5" },
  });
  expect(steps.filter((line) => line.endsWith("n1"))).toEqual([
    "app stop n1",
    ...["demote", "stop", "start", "promote"].map((task) => `mirror ${task} n1`),
    "app start n1",
  ]);
});

test("a user does not migrate onto a node where its resource has yet to stop", () => {
  const { steps } = plan({
    resources: ["a", "b"].map((id) => primitive(id, "allow-migrate=true")),
    constraints: [order("a", "b"), location("a", "n2", 100), location("b", "n1", 100)],
    nodes: { n1: "a", n2: "b" },
  });
  expect(steps.slice(-2)).toEqual(["a stop n1", "b start n1"]);
});

test("the rest of a partly unmanaged group does not stop for a refused stop", () => {
  const result = plan({
    resources: [primitive("disk", "target-role=Stopped"), group("users", [UNMANAGED_DB, APP])],
    constraints: [order("disk", "users")],
    nodes: { n1: "disk db app" },
  });
  expect(result).toMatchObject({ steps: [], refused: ["disk stop n1"] });
});

test("no user starts on a failed resource that is pinned", () => {
  const result = plan({
    resources: [DISK, UNMANAGED_DB, APP],
    constraints: [order("disk", "db"), order("disk", "app")],
    nodes: { n1: "disk disk:monitor=1 db" },
  });
  expect(result).toMatchObject({ steps: [], refused: ["disk stop n1"] });
});

test.each(["disk", "disk app"])("no user goes to a failed, unmanaged instance (n2: %s)", (n2) => {
  const { steps } = plan({
    resources: [clone("disks", primitive("disk", "is-managed=false")), APP],
    constraints: [order("disks", "app"), location("app", "n1", 100)],
    nodes: { n1: "disk:start=1", n2 },
  });
  expect(steps).toEqual(n2 === "disk" ? ["app start n2"] : []);
});

test("stop_unexpected starts a resource whose copies are all unexpected, before its user", () => {
  const { steps } = plan({
    resources: [primitive("disk", "multiple-active=stop_unexpected"), APP],
    constraints: [order("disk", "app"), location("disk", "n3", "INFINITY")],
    nodes: { n1: "disk", n2: "disk", n3: "" },
  });
  expect(steps.slice(-2)).toEqual(["disk start n3", "app start n1"]);
});

test("an interleaved clone is promoted beside the primary that it waits for", () => {
  const { steps } = plan({
    resources: [
      clone("disks", DISK, "promotable=true"),
      clone("apps", APP, "promotable=true interleave=true"),
    ],
    constraints: [
      '<rsc_order id="o" first="disks" first-action="promote" then="apps" then-action="promote"/>',
    ],
    nodes: { n1: "disk app", n2: "disk:promote app" },
    attributes: { n1: "master-disk=5 master-app=10", n2: "master-disk=10 master-app=5" },
  });
  expect(steps).toEqual(["app promote n2"]);
});

test("stop_unexpected migrates no copy onto the expected one", () => {
  const { steps } = plan({
    resources: [primitive("vm", "multiple-active=stop_unexpected allow-migrate=true")],
    constraints: [location("vm", "n2", 100)],
    nodes: { n1: "vm", n2: "vm" },
  });
  expect(steps).toEqual(["vm stop n1"]);
});

test("no user starts on a pinned group whose first member is stopped", () => {
  const pair = group("pair", [DISK, primitive("mirror")]);
  const { steps } = plan({
    resources: [clone("pairs", pair, "promotable=true promoted-max=2"), APP, UNMANAGED_DB],
    constraints: [
      order("pairs", "db"),
      '<rsc_order id="o" first="pairs" first-action="promote" then="app" then-action="start"/>',
      '<rsc_colocation id="c" rsc="app" with-rsc="pairs" with-rsc-role="Promoted" score="INFINITY"/>',
    ],
    nodes: {
      n1: "disk:promote disk:monitor=7 mirror:promote app db",
      n2: "disk:promote mirror:promote",
    },
    attributes: { n1: "master-disk=10 master-mirror=10", n2: "master-disk=5 master-mirror=5" },
  });
  expect(steps).not.toContain("app start n1");
});

test("a user starts on a pinned member of a group that spans nodes", () => {
  const result = plan({
    resources: [group("pair", [primitive("a"), DISK], "collocated=false"), UNMANAGED_DB, APP],
    constraints: [
      ...["db", "app"].map((user) => order("disk", user)),
      ...["a", "disk"].map((member) => location(member, "n2", 100)),
      location("app", "n1", 100),
    ],
    nodes: { n1: "disk db", n2: "a" },
  });
  expect(result).toMatchObject({ steps: ["app start n1"], refused: ["disk stop n1"] });
});

test("a pin does not keep a second copy running", () => {
  const { steps } = plan({
    ...STACK,
    nodes: { n1: "disk db", n2: "disk" },
  });
  expect(steps).toEqual(["disk stop n2"]);
});

test("a node with a pinned resource stays, and the DC leaves without it", () => {
  const result = plan({
    ...STACK,
    nodes: { n1: "disk db", n2: "", n3: "" },
    attributes: { n1: "shutdown=1", n2: "shutdown=1" },
  });
  expect(result).toMatchObject({ steps: [], refused: ["disk stop n1"], leaving: ["n2"] });
});

test("an unmanaged user holds nothing at the operating system's shutdown", () => {
  const result = plan({
    ...STACK,
    nodes: { n1: "disk db" },
    attributes: { n1: `shutdown=1 ${SYSTEM_SHUTDOWN}=1` },
  });
  expect(result).toMatchObject({ steps: ["disk stop n1"], refused: [], leaving: ["n1"] });
});

test("a guest stops if its migration and the move of a clone instance wait for each other", () => {
  const { steps } = plan({
    resources: [
      clone("dbs", primitive("db"), "promotable=true clone-max=2"),
      primitive("vm", "allow-migrate=true"),
    ],
    constraints: [
      order("dbs", "vm"),
      colocation("vm", "dbs", "INFINITY"),
      location("dbs", "n3", 50),
      location("vm", "n1", "INFINITY"),
    ],
    nodes: { n1: "", n2: "db:promote", n3: "db vm" },
    attributes: { n2: "master-db=10", n3: "master-db=5" },
  });
  expect(steps).toEqual(expect.arrayContaining(["db promote n3", "vm start n1"]));
});

test.each([
  ["a stopped user starts nowhere", "", []],
  ["a remote user still moves", "app", ["app stop n2", "app start n3"]],
])("%s while its unmanaged disk has failed", (_, n2, want) => {
  const { steps } = plan({
    resources: [primitive("disk", "is-managed=false"), APP],
    constraints: [order("disk", "app"), location("app", "n2", "-INFINITY")],
    nodes: { n1: "disk disk:monitor=1", n2, n3: "" },
  });
  expect(steps).toEqual(want);
});

test.each([
  ["happens nowhere", "promote", "db", []],
  ["avoids it, if only the start is ordered", "start", "disk db", ["db promote n2"]],
  ["happens beside a working instance", "promote", "disk db", ["db promote n2"]],
])("a promotion that needs a failed unmanaged disk %s", (_, task, n2, want) => {
  const { steps } = plan({
    resources: [
      clone("disks", DISK, "is-managed=false"),
      clone("dbs", primitive("db"), "promotable=true"),
    ],
    constraints: [
      `<rsc_order id="o" first="disks" first-action="start" then="dbs" then-action="${task}"/>`,
    ],
    nodes: { n1: "disk disk:monitor=1 db", n2 },
    attributes: { n1: "master-db=10", n2: "master-db=5" },
  });
  expect(steps).toEqual(want);
});

/** Plans the move of a cloned guest from n1 to n2. */
function planClonedGuest(interleave, n2, n3) {
  const guest = primitive("vm", "allow-migrate=true");
  const sketch = {
    resources: [clone("disks", DISK), clone("vms", guest, `clone-max=1 interleave=${interleave}`)],
    constraints: [
      order("disks", "vms"),
      location("vms", "n1", "-INFINITY"),
      location("vms", "n2", 100),
    ],
    nodes: { n1: "disk vm", n2, n3 },
  };
  const { actions } = planTransition(cibOf(sketch), 0).graph;
  const migrations = actions.filter(({ task }) => task === "migrate_to");
  const awaited = [...withPredecessors(actions, migrations)].map((id) => lineOf(actions[id]));
  return { ...plan(sketch), awaited };
}

test.each([
  ["migrates while a disk starts on a third node", "disk", "", "migrate_from"],
  ["migrates while a disk restarts there", "disk", "disk disk:monitor=1", "migrate_from"],
  ["restarts if the target's disk must restart", "disk disk:monitor=1", "", "start"],
])("a cloned guest %s", (_, n2, n3, arrival) => {
  expect(planClonedGuest(true, n2, n3).steps).toContain(`vm ${arrival} n2`);
});

test.each([
  ["all disks, if it needs all", false, "disk", "disk start n3"],
  ["the target's disk", true, "", "disk start n2"],
])("a cloned guest migrates after the start of %s", (_, interleave, n2, start) => {
  const { steps, awaited } = planClonedGuest(interleave, n2, "");
  expect(steps).toContain("vm migrate_from n2");
  expect(awaited).toContain(start);
});
