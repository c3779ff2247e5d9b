import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Cib,
  applyOperation,
  clusterOption,
  parseCib,
  serializeCib,
  setPropertyOperation,
} from "@quorate/cib";
import type { QuorateClient } from "@quorate/client";
import { afterEach, beforeEach, expect, test, onTestFinished, vi } from "vitest";
import {
  applyInitialTolerance,
  markTolerancePending,
  toleranceText,
} from "./set-initial-pause-tolerance.ts";

const EMPTY = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
  <resources/><constraints/></configuration><status/></cib>`;

let dataDir = "";
let cib: Cib;
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "quorate-init-"));
  const parsed = parseCib(EMPTY);
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  cib = parsed.value.cib;
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

const client = {
  cibQuery: async () => ({
    xml: serializeCib(cib),
    version: cib.version,
    dc: "n1",
    haveQuorum: true,
  }),
  async cibApply(operation) {
    const changed = applyOperation(cib, operation);
    if (!changed.ok) throw new Error(JSON.stringify(changed.error));
    cib = changed.value;
    return { version: cib.version };
  },
} as Partial<QuorateClient> as QuorateClient;

async function init(given?: string): Promise<string> {
  const platform = { kind: "cloud", name: "AWS" } as const;
  return toleranceText(await applyInitialTolerance(client, { dataDir, given, platform, by: "t" }));
}

test("a new cluster gets the default of its platform, and repeating init keeps it", async () => {
  await markTolerancePending(dataDir);
  expect(await init()).toContain("is 30s, because this node runs in a public cloud (AWS)");
  expect(clusterOption(cib, "pause-tolerance")).toBe("30s");
  expect(readdirSync(dataDir)).toEqual([]);
  expect(await init("30000ms")).toContain("stays 30s");
});

test("--pause-tolerance survives an interrupted init", async () => {
  await markTolerancePending(dataDir, "0");
  expect(await init()).toContain("is 0, as requested");
  expect(clusterOption(cib, "pause-tolerance")).toBe("0");
});

function setTolerance(value: string): Promise<unknown> {
  return client.cibApply(setPropertyOperation(cib.root, { name: "pause-tolerance", value }), "t");
}

test("--pause-tolerance replaces the value with which the cluster has started", async () => {
  await markTolerancePending(dataDir, "5s");
  await setTolerance("30s");
  expect(await init()).toContain("is 5s, as requested");
  expect(serializeCib(cib).match(/name="pause-tolerance" value="\w+"/g)).toEqual([
    'name="pause-tolerance" value="5s"',
  ]);
  expect(serializeCib(cib)).toContain("resource-stickiness");
});

test("a value that was set after an interrupted init stays", async () => {
  await markTolerancePending(dataDir, "5s");
  await setTolerance("7s");
  expect(await init()).toContain("stays 7s");
});

test("init does not change the timing of an existing cluster", async () => {
  expect(await init()).toContain("stays unset");
  await expect(init("5s")).rejects.toThrow("quorate property set pause-tolerance=5s");
  expect(clusterOption(cib, "pause-tolerance")).toBeNull();
});

test("only a new cluster gets the time zone of its machine", async () => {
  vi.stubEnv("TZ", "Asia/Tokyo");
  onTestFinished(() => void vi.unstubAllEnvs());
  await init();
  expect(clusterOption(cib, "time-zone")).toBeNull();
  await markTolerancePending(dataDir);
  await init();
  expect(clusterOption(cib, "time-zone")).toBe("Asia/Tokyo");
});

test("only a new cluster gets a default stickiness", async () => {
  await init();
  expect(serializeCib(cib)).not.toContain("resource-stickiness");
  await markTolerancePending(dataDir);
  await init();
  expect(serializeCib(cib)).toMatch(/"rsc-options">\s*<nvpair [^>]*stickiness" value="1"/);
});
