import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { parseCib, parseXml } from "@quorate/cib";
import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { scheduleMutated } from "../fuzz/schedule-mutated.ts";
import { mutate, mutateTree } from "../fuzz/mutate.ts";
import { schedule } from "./schedule.ts";

const DIR = join(import.meta.dirname, "..", "testdata");
const documents = readdirSync(DIR)
  .filter((name) => name.endsWith(".cib"))
  .toSorted()
  .map((name) => readFileSync(join(DIR, name), "utf8"));

test.each(Array.from({ length: 20 }, (_, part) => part))(
  "mutated CIBs give a decision or an error message, part %i",
  (part) => {
    for (let seed = part * 15; seed < (part + 1) * 15; seed++) {
      const prng = new Prng(seed);
      const text = documents[prng.below(documents.length)]!;
      const answer = scheduleMutated(mutate(text, prng), 1_700_000_000_000);
      expect(answer.kind, `seed ${seed}: ${answer.kind === "thrown" ? answer.stack : ""}`).not.toBe(
        "thrown",
      );
      if (answer.kind === "refused") expect(answer.message).not.toBe("");
    }
  },
);

test("the same seed gives the same mutation, and different seeds give different ones", () => {
  const [text = ""] = documents;
  const parsed = parseXml(text);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  expect(mutateTree(parsed.value, new Prng(5))).toBe(mutateTree(parsed.value, new Prng(5)));
  expect(
    new Set(Array.from({ length: 50 }, (_, seed) => mutateTree(parsed.value, new Prng(seed)))).size,
  ).toBeGreaterThan(45);
});

/** Schedules a clone or bundle on two nodes, and returns its instance count and the warnings. */
function instancesOf(resource: string): {
  readonly made: number;
  readonly warnings: readonly string[];
} {
  const states = ["n1", "n2"].map(
    (node) =>
      `<node_state id="${node}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member"/>`,
  );
  const loaded = parseCib(
    `<cib validate-with="none" have-quorum="1"><configuration><nodes><node id="n1"/><node id="n2"/></nodes><resources>${resource}</resources></configuration><status>${states.join("")}</status></cib>`,
  );
  if (!loaded.ok) throw new Error(loaded.error.issues[0]?.message);
  const { state, warnings } = schedule(loaded.value.cib, 0);
  return {
    made: state.resources.filter(({ id }) => /^(?:p|b-docker-)/.test(id)).length,
    warnings: warnings.filter((warning) => !warning.startsWith("Fencing")),
  };
}

const pair = (name: string, value: string): string =>
  `<nvpair id="${name}" name="${name}" value="${value}"/>`;
const clone = (settings: string): string =>
  `<clone id="c"><meta_attributes id="m">${settings}</meta_attributes><primitive id="p" class="ocf" provider="test" type="Dummy"/></clone>`;

test.each([
  {
    name: "instances that fit on no node",
    resource: clone(pair("clone-max", "99999999")),
    want: { made: 100, warnings: [] },
  },
  {
    name: "as many as asked for",
    resource: clone(pair("clone-max", "99")),
    want: { made: 99, warnings: [] },
  },
  {
    name: "more than the supported maximum",
    resource: clone(
      pair("clone-max", "9".repeat(300)) +
        pair("clone-node-max", "5000") +
        pair("globally-unique", "true"),
    ),
    want: {
      made: 500,
      warnings: [
        "c: clone-max is 2147483647, but at most 500 instances are supported; lower clone-max",
      ],
    },
  },
  {
    name: "replicas of a bundle",
    resource: '<bundle id="b"><docker image="i" replicas="99999999"/></bundle>',
    want: { made: 100, warnings: [] },
  },
])("instance limits: $name", ({ resource, want }) => expect(instancesOf(resource)).toEqual(want));

test("separates 26 mutually anti-colocated resources without following every colocation path", () => {
  const all = Array.from({ length: 26 }, (_, at) => at);
  const apart = all.flatMap((one) =>
    all
      .slice(0, one)
      .map(
        (other) =>
          `<rsc_colocation id="c${one}-${other}" rsc="p${one}" with-rsc="p${other}" score="-INFINITY"/>`,
      ),
  );
  const loaded =
    parseCib(`<cib validate-with="none" have-quorum="1"><configuration><crm_config><cluster_property_set id="o">${pair("stonith-enabled", "false")}</cluster_property_set></crm_config>
    <nodes>${all.map((node) => `<node id="n${node}"/>`).join("")}</nodes><resources>${all.map((one) => `<primitive id="p${one}" class="ocf" provider="test" type="Dummy"/>`).join("")}</resources>
    <constraints>${apart.join("")}</constraints></configuration><status>${all.map((node) => `<node_state id="n${node}" uname="n${node}" in_ccm="true" crmd="online" join="member" expected="member"/>`).join("")}</status></cib>`);
  if (!loaded.ok) throw new Error(loaded.error.issues[0]?.message);
  const { assignments, warnings } = schedule(loaded.value.cib, 0);
  expect(new Set(assignments.map(({ to }) => to)).size).toBe(all.length);
  expect(warnings.join("\n")).toContain("some node preferences were ignored");
});
