import { type XmlElement, child, emptyCib, makeElement, serializeXml } from "@quorate/cib";
import { Prng } from "@quorate/core";
import { expect, test } from "vitest";
import { INITIAL_CIB_REQUEST } from "../apply/apply-cib.ts";
import { applyCommand } from "../apply/apply.ts";
import { CIB_HISTORY_LENGTH_MAX, CIB_REVISIONS_MAX, configurationAt } from "./cib-history.ts";
import { createReplica } from "./replica.ts";
import { restoreReplica, stateOf } from "./snapshot-state.ts";
import { applyPatch, createPatch } from "./tree-patch.ts";

function cluster(featureLevel = 5) {
  const replica = createReplica(["n1"], emptyCib());
  replica.featureLevel = featureLevel;
  const set = (value: string, requestId = `r${replica.applied}`): void => {
    const pair = `<nvpair id="p" name="config" value="${value}"/>`;
    const db = `<primitive id="db" class="ocf" provider="a" type="b"><instance_attributes id="i">${pair}</instance_attributes></primitive>`;
    const operation = {
      kind: "replace",
      section: "resources",
      xml: `<resources>${db}</resources>`,
      force: false,
    } as const;
    const command = { kind: "cib", atMs: 1, requestId, by: "ada", operation } as const;
    expect(applyCommand(replica, replica.applied + 1, command).error).toBeNull();
  };
  set("first", INITIAL_CIB_REQUEST);
  return { replica, set };
}

const valueAt = (replica, epoch: number): string | null => {
  const found = configurationAt(replica, { adminEpoch: 0, epoch, numUpdates: 0 });
  return found && /value="(\w*)"/.exec(serializeXml(child(found, "resources")!))![1]!;
};

test("every version since the initial CIB can be rebuilt, also from a snapshot", () => {
  const { replica, set } = cluster();
  const first = replica.cib.version.epoch;
  for (const value of ["second", "second", "third"]) set(value);
  const copy = createReplica([], emptyCib());
  restoreReplica(copy, JSON.parse(JSON.stringify(stateOf(replica))));
  for (const one of [replica, copy])
    expect([-1, 0, 1, 2, 3].map((step) => valueAt(one, first + step))).toEqual([
      null,
      "first",
      "second",
      "third",
      null,
    ]);
});

test("below feature level 5 the state has no history", () => {
  const { replica, set } = cluster(4);
  set("second");
  expect(stateOf(replica)).not.toHaveProperty("cibHistory");
});

test("the oldest revisions are dropped at the limit of their number", () => {
  const { replica, set } = cluster();
  const first = replica.cib.version.epoch;
  for (let at = 1; at <= CIB_REVISIONS_MAX + 2; at += 1) set(`v${at}`);
  expect([valueAt(replica, first + 1), valueAt(replica, first + 2)]).toEqual([null, "v2"]);
});

test("the oldest revisions are dropped at the limit of their size", () => {
  const { replica, set } = cluster();
  for (let at = 0; at < 100; at += 1) set(`${at}${"x".repeat(100_000)}`);
  const length = replica.cibHistory.reduce((sum, { undo }) => sum + undo.length, 0);
  expect(length).toBeLessThanOrEqual(CIB_HISTORY_LENGTH_MAX);
  expect(length).toBeGreaterThan(CIB_HISTORY_LENGTH_MAX - 101_000);
});

test("a patch rebuilds any tree, and does not depend on shared objects", () => {
  const prng = new Prng(45);
  const random = (depth: number): XmlElement => {
    const attributes =
      prng.below(4) === 0 ? {} : { id: `e${prng.below(4)}`, v: `${prng.below(2)}` };
    const children = Array.from({ length: depth === 0 ? 0 : prng.below(4) }, () =>
      random(depth - 1),
    );
    return makeElement("e", attributes, children);
  };
  for (let round = 0; round < 500; round += 1) {
    const source = random(3);
    const children = [...source.children, random(2)].filter(() => prng.below(4) > 0);
    const target = round % 2 === 0 ? random(3) : { ...source, children };
    const patch = createPatch(source, target);
    expect(patch === null ? source : applyPatch(source, patch)).toEqual(target);
    expect(createPatch(structuredClone(source), structuredClone(target))).toEqual(patch);
  }
});
