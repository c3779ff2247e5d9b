import { parseCib } from "@quorate/cib";
import { HOST_KEYS_DOCUMENT } from "@quorate/fencing-gateway";
import { createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { clusterFindings } from "../problems/cluster-findings.ts";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { HostKeySync } from "./host-key-sync.ts";

const CIB = `<cib admin_epoch="0" epoch="0" num_updates="0"><configuration><crm_config/><nodes/>
  <resources><primitive id="pdu" class="stonith" type="apc-pdu-ssh"><instance_attributes id="i">
    <nvpair id="i1" name="ip" value="pdu1"/><nvpair id="i2" name="pcmk_host_map" value="a:1;b:2"/>
  </instance_attributes></primitive></resources><constraints/></configuration><status/></cib>`;
const [OLD, NEW] = ["o", "n"].map((letter) => `SHA256:${letter.repeat(43)}`) as [string, string];

const record = (trusted: string, offered: string, revision: number): string =>
  `pdu1:22 ${trusted} ${offered} ${revision}\n`;

function bench() {
  const parsed = parseCib(CIB);
  if (!parsed.ok) throw new Error("the test CIB is invalid");
  const replica = createReplica(["a", "b"], parsed.value.cib);
  const clock = { nowMs: 0 };
  const files = { a: { seen: "", copy: "" }, b: { seen: "", copy: "" } };
  const writes = { count: 0, failure: null as Error | null };
  const syncs = Object.entries(files).map(
    ([node, own]) =>
      new HostKeySync(
        fakeTaskContext({ node, replica, clock, onApplied: () => (writes.count += 1) }),
        {
          readSeen: (onRead) => onRead(null, own.seen),
          writeCopy(text, written) {
            if (writes.failure === null) own.copy = text;
            written(writes.failure);
          },
        },
      ),
  );
  const pass = (ms = 3_000): void => {
    for (const endMs = clock.nowMs + ms; clock.nowMs < endMs; clock.nowMs += 250)
      for (const sync of syncs) sync.tick();
  };
  const conditions = () =>
    clusterFindings(replica, 0).filter(({ kind }) => kind === "host-key-changed");
  return { replica, files, writes, pass, conditions };
}

test("a key that one node learns reaches the other's gateway, with one log entry", () => {
  const { files, writes, pass, conditions } = bench();
  files.a.seen = `${record(OLD, OLD, 1)}unconfigured:22 ${NEW} ${NEW} 1\ngarbage\n`;
  pass();
  expect([files.b.copy, writes.count, conditions()]).toEqual([record(OLD, OLD, 1), 1, []]);
});

test("a changed key is critical until it is accepted, and old records do not undo that", () => {
  const { replica, files, writes, pass, conditions } = bench();
  files.a.seen = record(OLD, OLD, 1);
  pass();
  // The node trusts the new key, as it had no copy at its first contact
  files.b.seen = record(NEW, NEW, 2);
  pass();
  expect(conditions()).toMatchObject([
    { severity: "critical", resource: "pdu", command: `quorate fence accept-key pdu ${NEW}` },
  ]);
  replica.documents.set(HOST_KEYS_DOCUMENT, { version: 99, text: record(NEW, NEW, 3) });
  pass();
  expect([files.a.copy, writes.count, conditions()]).toEqual([record(NEW, NEW, 3), 2, []]);
});

test("a copy that could not be written is written later", () => {
  const { files, writes, pass } = bench();
  files.a.seen = record(OLD, OLD, 1);
  writes.failure = new Error("ENOSPC");
  pass();
  writes.failure = null;
  pass(11_000);
  expect(files.b.copy).toBe(record(OLD, OLD, 1));
});
