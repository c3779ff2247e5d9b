import { parseCib } from "@quorate/cib";
import { describe, expect, test } from "vitest";
import * as sketch from "../../conformance/sketch-cib.ts";
import { schedule } from "../schedule.ts";

const primitive = (id) => `<primitive id="${id}" class="ocf" provider="test" type="Dummy"/>`;
const clone = (id, inside, meta = "") =>
  `<clone id="${id}"><meta_attributes id="${id}-meta"><nvpair id="${id}-i" name="interleave" value="true"/>${meta}</meta_attributes>${inside}</clone>`;
const state = (node) =>
  `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member"/>`;

/** `app` prefers n1, and needs a file system that is only ordered after a lock manager. */
function starts(constraints, meta = "") {
  const { value } =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="n1" uname="n1"/><node id="n2" uname="n2"/><node id="n3" uname="n3"/></nodes>
    <resources>${clone("locks", `<group id="g">${primitive("dlm")}${primitive("lvm")}</group>`)}${clone("mounts", primitive("fs"), meta)}${primitive("app")}</resources>
    <constraints><rsc_order id="o1" first="locks" then="mounts"/><rsc_order id="o2" first="mounts" then="app"/>
      <rsc_colocation id="c" rsc="app" with-rsc="mounts" score="INFINITY"/>
      <rsc_location id="home" rsc="app" node="n1" score="50"/>${constraints}</constraints>
    </configuration><status>${state("n1")}${state("n2")}${state("n3")}</status></cib>`);
  return schedule(value.cib, 0)
    .graph.actions.filter(({ task, resource }) => task === "start" && /^(fs|app)/.test(resource))
    .map(({ resource, node }) => `${resource.split(":")[0]} ${node}`)
    .toSorted();
}

test("a dependent starts on its preferred node if the clone can start there", () => {
  expect(starts("")).toEqual(["app n1", "fs n1", "fs n2", "fs n3"]);
});

test("a dependent avoids the node on which an order keeps the clone from starting", () => {
  const ban = `<rsc_location id="ban" rsc="locks" node="n1" score="-INFINITY"/>`;
  expect(starts(ban)).toEqual(["app n2", "fs n2", "fs n3"]);
});

test("the clone avoids that node wherever its dependent is, so that decisions agree", () => {
  const ban = `<rsc_location id="ban" rsc="locks" node="n1" score="-INFINITY"/>`;
  const away = `<rsc_location id="away" rsc="app" node="n2" score="100"/>`;
  const home = `<rsc_location id="fs-home" rsc="mounts" node="n1" score="50"/>`;
  const limit = `<nvpair id="max" name="clone-max" value="2"/>`;
  expect(starts(ban + away + home, limit)).toEqual(["app n2", "fs n2", "fs n3"]);
});

const operations = (xml) =>
  schedule(parseCib(xml).value.cib, 0).graph.actions.flatMap(({ kind, task, resource, node }) =>
    kind === "rsc" ? [`${task} ${resource} ${node}`] : [],
  );

describe("a database that is promoted on a disk", () => {
  const site = (n1, poolMeta = "target-role=Stopped") =>
    sketch.sketchCib({
      resources: [
        sketch.primitive("pool", poolMeta),
        sketch.primitive("disk"),
        sketch.clone("dbs", sketch.primitive("db"), "promotable=true"),
      ],
      constraints: [
        sketch.location("disk", "n1", 100),
        sketch.order("pool", "disk"),
        `<rsc_order id="o" first="disk" then="dbs" then-action="promote"/>`,
        sketch.colocation("dbs:Promoted", "disk", "INFINITY"),
      ],
      nodes: { n1, n2: "db" },
      attributes: { n1: "master-db=10", n2: "master-db=5" },
    });

  test("is demoted before an order stops the disk", () => {
    const { actions } = schedule(parseCib(site("pool disk db:promote")).value.cib, 0).graph;
    const before = ({ after }) => after.flatMap((id) => [actions[id], ...before(actions[id])]);
    const stop = actions.find(({ task, resource }) => task === "stop" && resource === "disk");
    expect(before(stop)).toContainEqual(expect.objectContaining({ kind: "rsc", task: "demote" }));
  });

  test("is demoted if the disk has already stopped", () => {
    expect(operations(site("db:promote"))).toEqual(["demote db n1"]);
  });

  test("stays promoted while the disk can start", () => {
    expect(operations(site("pool disk db:promote", "resource-stickiness=1"))).not.toContain(
      "demote db n1",
    );
  });

  test("stays promoted until the disk has been probed", () => {
    const cleaned = site("db:promote").replaceAll(
      /<lrm_resource id="disk".*?<\/lrm_resource>/gs,
      "",
    );
    expect(operations(cleaned)).toEqual(["monitor disk n1", "monitor disk n2"]);
  });
});

test("no ban stops a dependent while the cluster is frozen", () => {
  const xml = sketch.sketchCib({
    options: "stonith-enabled=false no-quorum-policy=freeze",
    resources: [
      sketch.clone("locks", sketch.primitive("dlm"), "interleave=true"),
      sketch.clone("mounts", sketch.primitive("fs"), "interleave=true"),
      sketch.primitive("app"),
    ],
    constraints: [
      sketch.order("locks", "mounts"),
      sketch.colocation("app", "mounts", "INFINITY"),
      sketch.location("locks", "n1", "-INFINITY"),
      sketch.location("app", "n1", 50),
    ],
    nodes: { n1: "app fs", n2: "dlm fs" },
  });
  expect(operations(xml)).toContain("stop app n1");
  expect(operations(xml.replace('have-quorum="1"', 'have-quorum="0"'))).not.toContain(
    "stop app n1",
  );
});

describe("a running dependent is not restarted for an instance that cannot start", () => {
  const app = sketch.primitive("app");

  test("on its node, because of an order", () => {
    const xml = sketch.sketchCib({
      resources: [
        sketch.clone("locks", sketch.primitive("dlm"), "interleave=true"),
        sketch.clone("mounts", sketch.primitive("fs"), "interleave=true"),
        app,
      ],
      constraints: [
        sketch.order("locks", "mounts"),
        sketch.order("mounts", "app"),
        sketch.location("locks", "n1", "-INFINITY"),
        sketch.location("app", "n1", 50),
      ],
      nodes: { n1: "app", n2: "dlm fs" },
    });
    expect(operations(xml)).toEqual([]);
  });

  test("beside another instance, until a pending node has been probed", () => {
    const meta = "globally-unique=true clone-max=2 clone-node-max=2";
    const xml = sketch
      .sketchCib({
        options: "stonith-enabled=true",
        resources: [
          `<primitive class="stonith" type="fence_test" id="power"/>`,
          sketch.clone("addresses", sketch.primitive("ip"), meta),
          app,
        ],
        constraints: [
          sketch.order("addresses", "app"),
          sketch.colocation("app", "addresses", "INFINITY"),
        ],
        nodes: { n1: "app ip", n2: "" },
        states: { n2: 'in_ccm="true" crmd="online" join="pending" expected="member"' },
      })
      .replace('<lrm_resource id="ip"', '<lrm_resource id="ip:0"')
      .replace(/<lrm id="n2">.*?<\/lrm>/s, "");
    expect(operations(xml)).toEqual(["monitor power n1", "monitor ip:1 n1"]);
  });
});

test("a blocked instance does not move because an ordered dependent runs", () => {
  const xml = sketch.sketchCib({
    resources: [
      sketch.clone("locks", sketch.primitive("dlm"), "interleave=true"),
      sketch.clone("mounts", sketch.primitive("fs"), "interleave=true clone-max=2"),
      sketch.primitive("app"),
    ],
    constraints: [
      sketch.order("locks", "mounts"),
      sketch.order("mounts", "app"),
      // A move to n3 would stop the dependent, and the next decision would undo the move
      sketch.colocation("app", "mounts", "-INFINITY"),
      sketch.location("locks", "n1", "-INFINITY"),
      sketch.location("mounts", "n1", 100),
      sketch.location("mounts", "n2", 50),
    ],
    nodes: { n1: "", n2: "dlm fs", n3: "dlm app" },
  });
  expect(operations(xml)).toEqual([]);
});

test.each([
  ["on all nodes", "target-role=Stopped", [], ["demote db n1"]],
  [
    "on its node",
    "",
    [sketch.location("pools", "n1", "-INFINITY")],
    ["demote db n1", "promote db n2"],
  ],
])("a database is demoted if an order stops its cloned disk %s", (_, meta, bans, expected) => {
  const xml = sketch.sketchCib({
    resources: [
      sketch.clone("pools", sketch.primitive("pool"), meta),
      sketch.clone("disks", sketch.primitive("disk"), "interleave=true"),
      sketch.clone("dbs", sketch.primitive("db"), "promotable=true"),
    ],
    constraints: [
      sketch.order("pools", "disks"),
      sketch.colocation("dbs:Promoted", "disks", "INFINITY"),
      ...bans,
    ],
    nodes: { n1: "pool disk db:promote", n2: "pool disk db" },
    attributes: { n1: "master-db=10", n2: "master-db=5" },
  });
  expect(operations(xml).filter((one) => one.includes(" db "))).toEqual(expected);
});

const [DISK, DISABLED] = [sketch.primitive("disk"), sketch.primitive("x", "target-role=Stopped")];

test.each([
  [
    "runs without an assignment",
    sketch.clone("disks", DISK, "maintenance=true clone-max=0"),
    "disk",
  ],
  ["was stopped during its maintenance", sketch.clone("disks", DISK, "maintenance=true"), ""],
  [
    "has a disabled last member",
    sketch.clone("disks", sketch.group("g", [DISK, DISABLED])),
    "disk",
  ],
])("a database stays promoted if its cloned disk %s", (_, disks, running) => {
  const xml = sketch.sketchCib({
    resources: [disks, sketch.clone("dbs", sketch.primitive("db"), "promotable=true")],
    constraints: [sketch.colocation("dbs:Promoted", "disks", "INFINITY")],
    nodes: { n1: `${running} db:promote`, n2: "disk db" },
    attributes: { n1: "master-db=10", n2: "master-db=5" },
  });
  expect(operations(xml)).toEqual([]);
});

const PROMOTED = { first: "promote", n1: "fs:promote" };

test.each([
  { meta: "notify=true" },
  { meta: "promotable=true promoted-max=2", ...PROMOTED },
  { meta: "promotable=true", ...PROMOTED },
  {
    meta: "notify=false",
    inside: sketch.group("g", [sketch.primitive("fs"), sketch.primitive("f2", "is-managed=false")]),
    n1: "fs f2",
  },
])("a blocked instance disturbs nothing that runs: $meta", (shape) => {
  const { meta, inside = sketch.primitive("fs"), first = "start", n1 = "fs" } = shape;
  const site = sketch.sketchCib({
    resources: [
      sketch.clone("locks", sketch.primitive("dlm")),
      sketch.clone("mounts", inside, `interleave=true ${meta}`),
      sketch.clone("dbs", sketch.primitive("db")),
    ],
    constraints: [
      sketch.location("locks", "n2", "-INFINITY"),
      sketch.order("locks", "mounts"),
      `<rsc_order id="o" first="mounts" first-action="${first}" then="dbs" then-action="start"/>`,
    ],
    nodes: { n1: `dlm ${n1} db`, n2: "db" },
    attributes: { n1: "master-fs=10", n2: "master-fs=50" },
  });
  const unprobed = site.replace(
    /(<lrm id="n2">.*?)<lrm_resource id="fs".*?<\/lrm_resource>/s,
    "$1",
  );
  for (const input of first === "promote" ? [site, unprobed] : [site])
    expect(operations(input).filter((one) => /^(stop|demote)/.test(one))).toEqual([]);
});

test.each([
  ["target-role=Stopped", []],
  ["clone-max=1", ["start fs n1", "start db n2"]],
])("an unpaired instance obeys an asymmetrical order after a clone with %s", (meta, want) => {
  const site = sketch.sketchCib({
    resources: [
      sketch.clone("mounts", sketch.primitive("fs"), meta),
      sketch.clone("dbs", sketch.primitive("db"), "interleave=true"),
    ],
    constraints: [`<rsc_order id="o" first="mounts" then="dbs" symmetrical="false"/>`],
    nodes: { n1: "db", n2: "" },
  });
  expect(operations(site).filter((one) => /^(start|stop)/.test(one))).toEqual(want);
});

test.each(["db", "db:promote"])(
  "an unpaired %s keeps its role while its provider is down",
  (history) => {
    const site = sketch.sketchCib({
      resources: [
        sketch.clone("mounts", sketch.primitive("fs"), "target-role=Stopped"),
        sketch.clone("dbs", sketch.primitive("db"), "interleave=true promotable=true clone-max=1"),
      ],
      constraints: [
        `<rsc_order id="o" first="mounts" then="dbs" then-action="promote" symmetrical="false"/>`,
      ],
      nodes: { n1: history, n2: "" },
      attributes: { n1: "master-db=10" },
    });
    expect(operations(site).filter((one) => /^(promote|demote|stop)/.test(one))).toEqual([]);
  },
);

describe("an interleaved clone", () => {
  const disks = sketch.clone("disks", sketch.primitive("disk"));
  const dbs = (meta) => sketch.clone("dbs", sketch.primitive("db"), `interleave=true ${meta}`);
  const after = sketch.order("disks", "dbs");
  const noDisk = sketch.location("disks", "n1", "-INFINITY");
  const steps = (given) =>
    schedule(parseCib(sketch.sketchCib(given)).value.cib, 0)
      .graph.actions.filter(({ kind, resource }) => kind === "rsc" && resource === "db")
      .filter(({ task }) => task !== "monitor")
      .map(({ task, node }) => `${task} ${node}`);

  test("stays with its partner although it once ran on a node that it prefers", () => {
    const constraints = [after, noDisk, sketch.location("dbs", "n1", 500)];
    const nodes = { n1: "", n2: "disk db", n3: "disk db db:stop" };
    expect(steps({ resources: [disks, dbs("clone-max=1")], constraints, nodes })).toEqual([]);
  });

  test("gets another primary at once if the primary's partner stops", () => {
    const planned = steps({
      resources: [disks, dbs("promotable=true")],
      constraints: [after, noDisk],
      nodes: { n1: "disk db:promote", n2: "disk db" },
      attributes: { n1: "master-db=10", n2: "master-db=5" },
    });
    expect(planned).toContain("promote n2");
  });

  test("does not draw its primary's address to a node without a partner", () => {
    const planned = steps({
      resources: [disks, sketch.primitive("ip"), dbs("promotable=true")],
      constraints: [
        after,
        noDisk,
        '<rsc_colocation id="c" rsc="dbs" rsc-role="Promoted" with-rsc="ip" score="INFINITY"/>',
        sketch.location("dbs", "n1", 500),
      ],
      nodes: { n1: "", n2: "disk ip db:promote" },
      attributes: { n2: "master-db=10" },
    });
    expect(planned).toEqual([]);
  });

  test("chooses a partner where its other colocations allow it", () => {
    const planned = steps({
      resources: [disks, sketch.primitive("ip"), dbs("clone-max=1")],
      constraints: [
        sketch.colocation("dbs", "disks", "INFINITY"),
        sketch.colocation("dbs", "ip", "INFINITY"),
        sketch.location("ip", "n2", "INFINITY"),
        sketch.location("dbs", "n1", 50),
      ],
      nodes: { n1: "disk", n2: "disk ip" },
    });
    expect(planned).toEqual(["start n2"]);
  });
});
