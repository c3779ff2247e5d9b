import { parseCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { type Replica, applyCommand, createReplica, transientAttribute } from "@quorate/replica";
import { AttributeDampening } from "./attribute-dampening.ts";

const DAMPEN_MS = 5_000;

/** Three members, each starting with `pingd` at 100. */
class Log {
  readonly replica: Replica;
  readonly dampening = new AttributeDampening();
  #index = 1;

  constructor(properties = "") {
    const empty = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
      <crm_config><cluster_property_set id="o">${properties}</cluster_property_set></crm_config><nodes/>
      <resources/><constraints/></configuration><status/></cib>`;
    const parsed = parseCib(empty);
    if (!parsed.ok) throw new Error("the test CIB is invalid");
    this.replica = createReplica(["a", "b", "c"], parsed.value.cib);
    const members = ["a", "b", "c"].map((node) => ({ node, bootId: node }));
    applyCommand(this.replica, 1, { kind: "view", atMs: 0, dc: "a", members, gone: [] });
    for (const node of ["a", "b", "c"]) this.set(`${node}=100`, 0, 0);
  }

  /** Applies the change. Returns true if it is dampened. */
  set(change: string, nowMs: number, dampenMs = DAMPEN_MS): boolean {
    const [node = "", text = ""] = change.split("=");
    const attribute = { node, name: "pingd", value: text === "" ? null : text, dampenMs };
    const before = this.replica.cib;
    this.#index += 1;
    const requestId = String(this.#index);
    applyCommand(this.replica, this.#index, {
      kind: "attribute",
      atMs: 0,
      requestId,
      ...attribute,
    });
    return this.dampening.note(attribute, before, nowMs);
  }

  /** Returns the values that the scheduler sees, then the stored values. */
  values(): string {
    const seen = this.dampening.asBefore(this.replica.cib);
    return [seen, this.replica.cib]
      .map((cib) => ["a", "b", "c"].map((node) => transientAttribute(cib, node, "pingd") ?? "-"))
      .join(" | ");
  }
}

test("the scheduler sees the previous values of all nodes until the delay ends", () => {
  const log = new Log();
  expect(log.set("a=0", 1_000)).toBe(true);
  expect(log.set("b=0", 4_000)).toBe(true);
  expect(log.values()).toBe("100,100,100 | 0,0,100");
  expect(log.dampening.settled(8_999)).toEqual([]);
  expect(log.dampening.settled(9_000)).toEqual(["pingd"]);
  expect(log.values()).toBe("0,0,100 | 0,0,100");
  expect(log.dampening.settled(60_000), "reported once").toEqual([]);
});

test("an attribute that changes constantly is eventually seen", () => {
  const log = new Log();
  for (let second = 0; second < 60; second += 1) log.set(`a=${second}`, second * 1_000);
  expect(log.dampening.settled(49_999)).toEqual([]);
  expect(log.dampening.settled(50_000)).toEqual(["pingd"]);
});

test("a change without a delay takes effect at once, even if another is pending", () => {
  const log = new Log();
  log.set("a=0", 0);
  expect(log.set("a=50", 1_000, 0)).toBe(false);
  expect(log.values()).toBe("50,100,100 | 50,100,100");
});

test("a new attribute stays hidden during the delay, even if it is set twice", () => {
  const log = new Log();
  log.set("a=", 0, 0);
  log.set("a=100", 0);
  log.set("a=100", 0);
  expect(log.values()).toBe("-,100,100 | 100,100,100");
});

test("an attribute that is removed during the delay does not reappear", () => {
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

test("an attribute that a probe sets in maintenance mode is seen at once", () => {
  const log = new Log('<nvpair id="m" name="maintenance-mode" value="true"/>');
  log.set("a=", 0, 0);
  expect(log.set("a=100", 0)).toBe(false);
  expect(log.values()).toBe("100,100,100 | 100,100,100");
});
