import { expect, test } from "vitest";
import { linkFaults } from "../node-state/link-faults.ts";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { LivenessBench, SILENT } from "../testbed/liveness-bench.ts";
import { AttributeWriter } from "./attribute-writer.ts";
import { LinkWatch } from "./link-watch.ts";

/** The links named in `up` work. */
function links(up: string) {
  return { links: ["lan", "san"].map((link) => ({ link, up: up.includes(link), silentMs: 1 })) };
}

function watching(ports = {}) {
  const bench = new LivenessBench();
  const context = fakeTaskContext({ node: "n1", replica: bench.replica, clock: bench });
  const all = { isOnLink: () => true, unconnected: () => [], ...ports };
  const watch = new LinkWatch(context, new AttributeWriter(context), all);
  /** Returns the recorded faults after n3 has looked like this for some seconds. */
  const after = (seconds, n3) => {
    bench.see(n3);
    Object.assign(context.engine, { report: bench.report });
    for (let left = seconds; left > 0; left -= 1) {
      bench.run(1_000);
      watch.tick();
    }
    return linkFaults(bench.replica).map((one) => Object.values(one).join(" "));
  };
  return { after, replica: bench.replica };
}

test("a dead link is recorded once it has lasted, and removed when it works", () => {
  const { after } = watching();
  expect([after(4, links("lan")), after(2, links("lan")), after(1, links("lan san"))]).toEqual([
    [],
    ["n1 n3 san"],
    [],
  ]);
});

const CLOSED = { unconnected: () => [{ node: "n3", link: "san", port: 4_222 }] };

test.each([
  ["is off", {}, { ...SILENT, ...links("") }, []],
  ["is leaving", {}, { state: "leaving", ...links("lan") }, []],
  ["restarts its membership service", {}, links(""), []],
  ["is not on the link", { isOnLink: () => false }, links("lan"), []],
  ["has a closed port", CLOSED, links("lan san"), ["n1 n3 san 4222"]],
  [
    "reaches only others",
    {},
    { state: "suspected", heardBy: ["n2"], ...links("") },
    ["n1 n3 lan", "n1 n3 san"],
  ],
])("records the faults with a peer that %s", (_, ports, n3, want) => {
  expect(watching(ports).after(10, n3)).toEqual(want);
});

test("nothing is recorded while members may run the previous release", () => {
  const { after, replica } = watching();
  replica.featureLevel = 9;
  expect(after(10, links("lan"))).toEqual([]);
});
