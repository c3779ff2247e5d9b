import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { type Replica, applyCommand, createReplica, transientAttribute } from "@quorate/replica";
import { AttributeDampening } from "./attribute-dampening.ts";

const DAMPEN_MS = 5_000;

/** Three members that reach their router: `pingd` is 100 on each. */
class Log {
  readonly replica: Replica;
  readonly dampening = new AttributeDampening();
  #index = 1;

  constructor() {
    const empty = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
      <resources/><constraints/></configuration><status/></cib>`;
    const parsed = parseCib(empty);
    if (!parsed.ok) throw new Error("the document is valid");
    this.replica = createReplica(["a", "b", "c"], parsed.value.cib);
    const members = ["a", "b", "c"].map((node) => ({ node, bootId: node }));
    applyCommand(this.replica, 1, { kind: "view", atMs: 0, dc: "a", members, gone: [] });
    for (const node of ["a", "b", "c"]) this.set(`${node}=100`, 0, 0);
  }

  /** Whether the scheduler need not be asked yet. */
  set(change: string, nowMs: number, dampenMs = DAMPEN_MS): boolean {
    const [node = "", text = ""] = change.split("=");
    const told = { node, name: "pingd", value: text === "" ? null : text, dampenMs };
    const before = this.replica.cib;
    this.#index += 1;
    const requestId = String(this.#index);
    applyCommand(this.replica, this.#index, { kind: "attribute", atMs: 0, requestId, ...told });
    return this.dampening.note(told, before, nowMs);
  }

  /** What the scheduler sees, then what is stored. */
  values(): string {
    const seen = this.dampening.asBefore(this.replica.cib);
    return [seen, this.replica.cib]
      .map((cib) => ["a", "b", "c"].map((node) => transientAttribute(cib, node, "pingd") ?? "-"))
      .join(" | ");
  }
}

test("until the time is over the scheduler sees the values of before, of all nodes", () => {
  const log = new Log();
  expect(log.set("a=0", 1_000)).toBe(true);
  expect(log.set("b=0", 4_000)).toBe(true);
  expect(log.values()).toBe("100,100,100 | 0,0,100");
  expect(log.dampening.settled(8_999)).toEqual([]);
  expect(log.dampening.settled(9_000)).toEqual(["pingd"]);
  expect(log.values()).toBe("0,0,100 | 0,0,100");
  expect(log.dampening.settled(60_000), "told once").toEqual([]);
});

test("an attribute that never rests is seen all the same", () => {
  const log = new Log();
  for (let second = 0; second < 60; second += 1) log.set(`a=${second}`, second * 1_000);
  expect(log.dampening.settled(49_999)).toEqual([]);
  expect(log.dampening.settled(50_000)).toEqual(["pingd"]);
});

test("a change without a delay counts at once, whatever waits", () => {
  const log = new Log();
  log.set("a=0", 0);
  expect(log.set("a=50", 1_000, 0)).toBe(false);
  expect(log.values()).toBe("50,100,100 | 50,100,100");
});

test("an attribute that is new stays unseen, also when its change is told twice", () => {
  const log = new Log();
  log.set("a=", 0, 0);
  log.set("a=100", 0);
  log.set("a=100", 0);
  expect(log.values()).toBe("-,100,100 | 100,100,100");
});

test("what was removed meanwhile does not come back", () => {
  const log = new Log();
  log.set("a=0", 0);
  applyCommand(log.replica, 90, {
    kind: "attribute",
    atMs: 0,
    requestId: "gone",
    node: "a",
    name: "pingd",
    value: null,
  });
  expect(log.values()).toBe("-,100,100 | -,100,100");
});
