/**
 * Tests CIB alerts that change during delivery, with the real core, real agents and a fake outbox.
 */
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseXml } from "@quorate/cib";
import type { ClusterEvent } from "@quorate/core";
import {
  type Alarm,
  DELIVERY_DEFAULTS,
  type Position,
  comparePositions,
  createDeliveryCore,
  positionOf,
} from "@quorate/notifier";
import { silentLogger, systemClock } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { DeliveryHost } from "../run-delivery-loop.ts";
import type { OutboxClient } from "../cluster/outbox-client.ts";
import { ProgramRunner } from "../programs/program-runner.ts";
import { RecipientRegistry } from "./recipient-registry.ts";

class Outbox implements OutboxClient {
  alerts = "";
  isBroken = false;
  readonly alarms: Alarm[] = [];
  readonly cursors_ = new Map<string, Position>();
  readonly #events: ClusterEvent[] = [];
  readonly #readers = new Set<(event: ClusterEvent) => void>();

  /**
   * Publishes an event. For the type `cib.changed`, `about` is the new content of the CIB's alerts
   * section. For other types, `about` is the node that the event concerns.
   */
  publish(type: string, about: string): void {
    const index = this.#events.length + 1;
    if (type === "cib.changed") this.alerts = about;
    const data: Record<string, string> = type === "cib.changed" ? { section: "alerts" } : {};
    const event = { index, ordinal: 0, type, severity: "info", atMs: 0, resource: null } as const;
    this.#events.push({ ...event, node: about, message: "", data });
    for (const reader of this.#readers) reader(this.#events.at(-1)!);
  }

  async configuration(): ReturnType<OutboxClient["configuration"]> {
    if (this.isBroken) throw new Error("not now");
    const nodes = `<nodes><node id="7" uname="a"/></nodes>`;
    const parsed = parseXml(
      `<configuration>${nodes}<alerts>${this.alerts}</alerts></configuration>`,
    );
    if (!parsed.ok) throw new Error("the XML has errors");
    return parsed.value;
  }

  follow(from: () => Position, onEvent: (event: ClusterEvent) => void): { close(): void } {
    const after = from();
    const missed = this.#events.filter((event) => comparePositions(positionOf(event), after) > 0);
    let isOpen = true;
    setImmediate(() => {
      for (const event of missed) if (isOpen) onEvent(event);
    });
    const reader = (event: ClusterEvent): void => void setImmediate(() => isOpen && onEvent(event));
    this.#readers.add(reader);
    return {
      close: () => {
        isOpen = false;
        this.#readers.delete(reader);
      },
    };
  }

  cursors = async (): ReturnType<OutboxClient["cursors"]> =>
    [...this.cursors_].map(([recipient, position]) => ({ recipient, position }));
  commit = async (name: string, position: Position): ReturnType<OutboxClient["commit"]> => {
    const before = this.cursors_.get(name);
    if (before === undefined || comparePositions(before, position) < 0) {
      this.cursors_.set(name, position);
    }
    return { isElsewhere: false };
  };
  raise = async (alarm: Alarm): Promise<void> => void this.alarms.push(alarm);
  dc = async (): Promise<string> => "a";
  isOnline = async (): Promise<boolean> => true;
  close = (): void => {};
}

let dir: string;
let outbox: Outbox;
let runs: ProgramRunner;
let stop: (() => Promise<void>)[];
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-alerts-"));
  chmodSync(dir, 0o777);
  outbox = new Outbox();
  runs = new ProgramRunner(silentLogger);
  stop = [];
  const lines = [
    "#!/bin/sh",
    `echo "$CRM_alert_node $CRM_alert_desc" >> "$CRM_alert_recipient"`,
    `[ ! -e "$CRM_alert_recipient.broken" ]`,
  ];
  writeFileSync(join(dir, "agent"), `${lines.join("\n")}\n`, { mode: 0o755 });
});
afterEach(async () => {
  for (const one of stop) await one();
  runs.close();
  rmSync(dir, { recursive: true, force: true });
});

function createRegistry(): RecipientRegistry {
  const limits = { ...DELIVERY_DEFAULTS, retryMs: { first: 10, max: 20 }, commitIntervalMs: 10 };
  const core = createDeliveryCore({ routes: [], limits });
  const common = { outbox, log: silentLogger };
  const own = { node: "a", clock: systemClock, recheckActive: () => {} };
  const deliveries = new DeliveryHost({ core, recipients: [], ...own, ...common });
  const programs = { node: "a", runs, environment: () => ({ PATH: "/usr/bin:/bin" }) };
  const registry = new RecipientRegistry({
    configured: [],
    shared: { of: async () => [] },
    readSinks: async () => ({ version: 0, text: "" }),
    programs,
    deliveries,
    ...common,
  });
  stop.push(async () => {
    registry.deactivate();
    registry.close();
    deliveries.stop();
  });
  return registry;
}

const alert = (...recipients: readonly string[]): string => {
  const inner = recipients.map((name) => `<recipient id="${name}" value="${dir}/${name}"/>`);
  return `<alert id="x" path="${dir}/agent">${inner.join("")}</alert>`;
};
const outputOf = (name: string): string =>
  existsSync(join(dir, name)) ? readFileSync(join(dir, name), "utf8").trim() : "";
const until = (check: () => void): Promise<void> => vi.waitFor(check, { timeout: 60_000 });

test("delivers each event once to the recipients that were configured when it happened", async () => {
  outbox.alerts = alert("ada");
  outbox.publish("node.lost", "before");
  outbox.cursors_.set("jetstream", { index: 1, ordinal: 0 });
  await createRegistry().activate();
  outbox.publish("node.lost", "one");
  outbox.publish("cib.changed", alert("ada", "bob"));
  outbox.publish("node.lost", "two");
  await until(() => expect(outputOf("bob")).toBe("two lost"));
  outbox.publish("cib.changed", alert("ada"));
  // Wait until the change is processed, so that the next event clearly comes after it.
  await until(() => expect(outbox.cursors_.get("alerts/x/ada")?.index).toBe(5));
  outbox.publish("node.lost", "three");
  await until(() => expect(outputOf("ada")).toBe("one lost\ntwo lost\nthree lost"));
  outbox.publish("cib.changed", alert("ada", "bob"));
  outbox.publish("node.up", "four");
  await until(() => expect(outputOf("bob")).toBe("two lost\nfour member"));
  await until(() => expect(outputOf("ada")).toBe("one lost\ntwo lost\nthree lost\nfour member"));
});

test("resumes from the previous notifier's cursor", async () => {
  outbox.alerts = alert("ada");
  const first = createRegistry();
  await first.activate();
  outbox.publish("node.lost", "one");
  await until(() => expect(outbox.cursors_.get("alerts/x/ada")?.index).toBe(1));
  first.deactivate();
  outbox.publish("node.lost", "two");
  await createRegistry().activate();
  await until(() => expect(outputOf("ada")).toBe("one lost\ntwo lost"));
});

test("misses no event if the alerts cannot be read at first", async () => {
  outbox.alerts = alert("ada");
  outbox.cursors_.set("alerts/x/ada", { index: 0, ordinal: 0 });
  outbox.publish("node.lost", "one");
  outbox.isBroken = true;
  await createRegistry().activate();
  outbox.isBroken = false;
  await until(() => expect(outputOf("ada")).toBe("one lost"));
});

test("retries a failing agent, then dead-letters the event", async () => {
  writeFileSync(join(dir, "ada.broken"), "");
  outbox.alerts = alert("ada");
  await createRegistry().activate();
  outbox.publish("node.lost", "one");
  await until(() =>
    expect(outbox.alarms.map(({ type }) => type)).toEqual(["notifier.dead-letter"]),
  );
  expect(outputOf("ada")).toBe(Array.from({ length: 5 }, () => "one lost").join("\n"));
  rmSync(join(dir, "ada.broken"));
  outbox.publish("node.up", "one");
  await until(() => expect(outputOf("ada")).toMatch(/\none member$/));
});
