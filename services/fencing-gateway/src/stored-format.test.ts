/**
 * Checks that a store written by version 0.1.0 still loads. testdata/stored-0.1.0.tar.gz holds the
 * store of a gateway that made two attempts to power off node3. The first succeeded, and the second
 * failed because the device refused. The stored samples have the stores of all releases.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type FenceRequest, createFencingCore } from "@quorate/fencing-gateway";
import { sampleNames, unpackSample } from "@quorate/fixtures/samples/sample-archive";
import { type Store, openStore } from "@quorate/runtime";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { loadFencing, persistFencing } from "./ledger-store.ts";

let folder: string;
let store: Store;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-stored-"));
  execFileSync("tar", [
    "-xzf",
    join(import.meta.dirname, "..", "testdata", "stored-0.1.0.tar.gz"),
    "-C",
    folder,
  ]);
  store = openStore(join(folder, "fencing"));
});
afterEach(async () => {
  await store.close();
  rmSync(folder, { recursive: true, force: true });
});

test("loads the stored authority and ledger", () => {
  const stored = loadFencing(store);
  expect(stored.authority).toEqual({ term: 1, view: 161 });
  expect(stored.ledger).toMatchObject([
    {
      fenceId: "6.1.node3.1797546620108",
      sequence: 1,
      authority: { term: 1, view: 99 },
      action: "off",
      target: "node3",
      devices: ["pdu"],
      reply: { outcome: "succeeded", device: "pdu" },
    },
    {
      fenceId: "9.2.node3.1797546633344",
      sequence: 2,
      authority: { term: 1, view: 161 },
      action: "off",
      target: "node3",
      devices: ["pdu"],
      reply: { outcome: "failed", device: "pdu" },
    },
  ]);
});

test("answers repeats from the ledger, refuses an older authority and appends new entries", async () => {
  const core = createFencingCore({ node: "node2", stored: loadFencing(store) });
  core.step({ kind: "start" }, 0);
  const ask = (request: Partial<FenceRequest>, token: number): ReturnType<typeof core.step> =>
    core.step({ kind: "request", token, chance: 0, request: { ...REQUEST, ...request } }, 0);
  expect(ask({ fenceId: "6.1.node3.1797546620108" }, 1)).toMatchObject([
    { kind: "reply", reply: { outcome: "succeeded" } },
  ]);
  expect(ask({ fenceId: "new", authority: { term: 1, view: 160 } }, 2)).toMatchObject([
    { kind: "reply", reply: { outcome: "refused" } },
  ]);
  const [persist] = ask({ fenceId: "new" }, 3);
  if (persist?.kind !== "persist") throw new Error("nothing is written before the device is asked");
  await persistFencing(store, persist);
  expect(loadFencing(store)).toMatchObject({
    authority: REQUEST.authority,
    ledger: [{ sequence: 1 }, { sequence: 2 }, { fenceId: "new", sequence: 3 }],
  });
});

test.each(sampleNames())("the gateways of the sample %s have its fencings", async (name) => {
  const { dir, nodes, report } = await unpackSample(name);
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const ledgers = [];
  for (const node of nodes) {
    const stored = openStore(join(dir, node, "data", "fencing"));
    ledgers.push(...loadFencing(stored).ledger);
    await stored.close();
  }
  expect(report.fencings).not.toEqual([]);
  for (const { fenceId, target } of report.fencings) {
    expect(ledgers.filter((entry) => entry.fenceId === fenceId)).toMatchObject([
      { action: "off", target, devices: ["pdu"], reply: { outcome: "succeeded" } },
    ]);
  }
});

const REQUEST: FenceRequest = {
  fenceId: "",
  authority: { term: 2, view: 200 },
  action: "off",
  target: "node3",
  targetBootId: "311d0bc1-2bb7-4bbc-902d-c8c2b52d6bbb",
  timeoutMs: 20_000,
  devices: [{ id: "pdu", agent: "apc-pdu-snmp", parameters: { pcmk_host_map: "node3:3" } }],
};
