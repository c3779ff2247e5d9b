/** Tests the decision history on disk: its limits, permissions and error handling. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inflateSync } from "node:zlib";
import { parseCib } from "@quorate/cib";
import type { Logger } from "@quorate/runtime";
import { silentLogger } from "@quorate/runtime";
import { outlineOf, schedule } from "@quorate/scheduler";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type DecisionDocument, type DecisionRecord, recordDecision } from "./decision-record.ts";
import {
  type DecisionStore,
  type DecisionStoreLimits,
  openDecisionStore,
} from "./decision-store.ts";

let folder: string;
let warnings: string[];
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), "quorate-decisions-")), "decisions");
  warnings = [];
});
afterEach(() => rmSync(join(folder, ".."), { recursive: true, force: true }));

const log: Logger = { ...silentLogger, warn: (_, message) => void warnings.push(message) };
const open = (limits?: DecisionStoreLimits): Promise<DecisionStore> =>
  openDecisionStore({ folder, log, ...(limits === undefined ? {} : { limits }) });
const record = (atMs: number, bytes = 10): DecisionRecord => ({
  head: {
    atMs,
    trigger: "n2 was lost",
    transition: atMs,
    actions: 3,
    fencing: ["n2"],
    digest: "ab",
  },
  document: new Uint8Array(bytes).fill(10),
});
const ids = (store: DecisionStore): number[] => store.list().map(({ id }) => id);

test("lists newest first, and returns documents unchanged, including line feeds", async () => {
  const store = await open();
  store.keep(record(1));
  store.keep(record(2, 20));
  await store.close();
  expect(store.list()).toMatchObject([
    { id: 2, atMs: 2, transition: 2, fencing: ["n2"] },
    { id: 1, atMs: 1 },
  ]);
  expect([...(await store.read(2))]).toStrictEqual([...new Uint8Array(20).fill(10)]);
});

test("continues the numbering after a restart", async () => {
  const first = await open();
  first.keep(record(1));
  first.keep(record(2));
  await first.close();
  const second = await open();
  expect(second.list()).toStrictEqual(first.list());
  second.keep(record(3));
  await second.close();
  expect(ids(second)).toStrictEqual([3, 2, 1]);
});

test("drops the oldest decisions at the limits, but never the newest", async () => {
  const store = await open({ count: 3, bytes: 1_000 });
  for (let at = 1; at <= 5; at += 1) store.keep(record(at));
  await store.close();
  expect(ids(store)).toStrictEqual([5, 4, 3]);
  store.keep(record(6, 850));
  await store.close();
  expect(ids(store)).toStrictEqual([6]);
  store.keep(record(7, 5_000));
  await store.close();
  expect(ids(store)).toStrictEqual([7]);
  expect(readdirSync(folder)).toStrictEqual(["0000000007.decision"]);
});

test("only the owner may read the directory (0700) and files (0600)", async () => {
  const store = await open();
  store.keep(record(1));
  await store.close();
  expect([
    statSync(folder).mode & 0o777,
    statSync(join(folder, "0000000001.decision")).mode & 0o777,
  ]).toStrictEqual([0o700, 0o600]);
});

test("skips missing, damaged and partial files, and logs the damaged ones", async () => {
  const store = await open();
  store.keep(record(1));
  store.keep(record(2));
  await store.close();
  await expect(store.read(9)).rejects.toMatchObject({ code: "QUORATE_NOT_FOUND" });
  rmSync(join(folder, "0000000001.decision"));
  await expect(store.read(1)).rejects.toMatchObject({ code: "QUORATE_NOT_FOUND" });
  for (const [name, content] of [
    ["0000000003.decision", "no json\n"],
    ["0000000004.decision", "no line feed"],
    ["0000000005.decision.tmp", "{}\n"],
  ] as const)
    writeFileSync(join(folder, name), content);
  expect(ids(await open())).toStrictEqual([2]);
  expect(warnings).toHaveLength(2);
});

test("only logs a warning if the directory cannot be created", async () => {
  writeFileSync(folder, "a file stands here");
  const store = await open();
  store.keep(record(1));
  await store.close();
  expect(ids(store)).toStrictEqual([]);
  expect(warnings.at(-1)).toBe("cannot save a decision to the history");
});

test("drops decisions instead of queueing them without limit on a slow disk", async () => {
  const store = await open();
  for (let at = 1; at <= 40; at += 1) store.keep(record(at));
  await store.close();
  expect(store.list()).toHaveLength(32);
  expect(warnings).toHaveLength(8);
});

test("a record holds the full input and an outline without secrets, and can be replayed", async () => {
  const loaded =
    parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1"><configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes>
    <resources><primitive id="pdu" class="stonith" type="fence_apc"><instance_attributes id="i"><nvpair id="p" name="passwd" value="geheim"/></instance_attributes></primitive></resources><constraints/></configuration>
    <status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`);
  if (!loaded.ok) throw new Error("the document is valid");
  const { cib } = loaded.value;
  const { head, document } = await recordDecision({
    cib,
    wallMs: 5_000,
    about: { trigger: "a new view", transition: 4 },
    decision: schedule(cib, 5_000),
  });
  expect(head).toMatchObject({ atMs: 5_000, trigger: "a new view", transition: 4, fencing: [] });
  expect(head.actions).toBeGreaterThan(0);
  const kept = JSON.parse(inflateSync(document).toString()) as DecisionDocument;
  expect(kept.cib).toContain("geheim");
  expect(JSON.stringify(kept.outline)).not.toContain("geheim");
  const again = parseCib(kept.cib);
  expect(again.ok && outlineOf(schedule(again.value.cib, head.atMs))).toStrictEqual(kept.outline);
});

test("leaves no partial file behind after a failed write", async () => {
  const store = await open();
  mkdirSync(join(folder, "0000000001.decision"), { recursive: true }); // blocks the rename
  store.keep(record(1));
  await store.close();
  expect(readdirSync(folder)).toStrictEqual(["0000000001.decision"]);
  expect(warnings).toStrictEqual(["cannot save a decision to the history"]);
});
