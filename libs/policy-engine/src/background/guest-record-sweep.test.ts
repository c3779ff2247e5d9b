import { emptyCib } from "@quorate/cib";
import { GUEST_RECORDS_LEVEL } from "@quorate/core";
import { STORAGE_DOCUMENT } from "@quorate/pvfs2";
import { applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { withGuestRecords } from "../resource-state/guest-records.ts";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { GuestRecordSweep } from "./guest-record-sweep.ts";

test("the DC drops the record of a deleted guest, and keeps that of a renamed one", () => {
  const replica = createReplica(["n1"], emptyCib());
  const members = [{ node: "n1", bootId: "b" }];
  applyCommand(replica, 1, { kind: "view", atMs: 1, dc: "n1", members, gone: [] });
  replica.featureLevel = GUEST_RECORDS_LEVEL;
  replica.lastChange = { ...replica.lastChange, atMs: 1 };
  const context = fakeTaskContext({ node: "n1", replica, clock: { nowMs: 0 } });
  const xml = `<primitive id="new" class="ocf" provider="quorate" type="VirtualDomain">
    <instance_attributes id="i"><nvpair id="c" name="config" value="/a"/></instance_attributes>
    </primitive>`;
  const operation = { kind: "create", section: "resources", xml, parentId: null } as const;
  context.submit({ kind: "cib", atMs: 1, by: "test", operation }, (error) =>
    expect(error).toBeNull(),
  );
  const text = "server 1\nguest/old config=/a,disks=/top\nguest/gone config=/b\n";
  replica.documents.set(STORAGE_DOCUMENT, { version: 1, text });
  new GuestRecordSweep(context).tick();
  expect(replica.documents.get(STORAGE_DOCUMENT)?.text).toBe(
    "server 1\nguest/new config=/a,disks=/top\n",
  );
});

test("the latest 100 records of deleted guests stay, if they could hold a start", () => {
  let text = "";
  for (let number = 0; number < 105; number += 1)
    text = withGuestRecords(`guest/vm config=/${number},tpmNode=n1\n${text}`, new Map());
  const kept = Array.from({ length: 100 }, (_, at) => `/${at + 5}`);
  expect(text.match(/(?<=config=)[^,]+/g)).toEqual(kept);
  expect(withGuestRecords(text, new Map())).toBe(text);
});
