import { parseCib } from "@quorate/cib";
import { LOWEST_LEVEL } from "@quorate/core";
import { applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { createStorageCalls } from "./storage-calls.ts";
import { createRequests } from "./submit-to-log.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration><crm_config/><nodes/><resources>
    <primitive id="old" class="ocf" provider="quorate" type="PVFS2">
      <instance_attributes id="i"><nvpair id="ip" name="ip" value="192.0.2.1"/></instance_attributes>
    </primitive>
  </resources><constraints/></configuration><status/></cib>`;

function clusterAt(featureLevel: number) {
  const replica = Object.assign(createReplica(["n1"], parseCib(CIB).value.cib), { featureLevel });
  let index = 0;
  const requests = createRequests({
    ask: ({ command }, onDone) =>
      queueMicrotask(() =>
        onDone(command === undefined ? { error: null } : applyCommand(replica, ++index, command)),
      ),
  });
  const edit = (xml: string): void => void (replica.cib = parseCib(xml).value.cib);
  const parts = { engine: { replica }, requests, clock: { wallMs: () => 0 } };
  return { ...createStorageCalls(parts), requests, edit };
}

const found = (resource: string, id = "") => ({ resource, metaId: id, dataId: id });

test("no server is new until the migration has recorded the existing ones", async () => {
  const { check } = clusterAt(LOWEST_LEVEL - 1);
  await expect(check(found("old"))).rejects.toThrow("not migrated");
});

test("a renamed server keeps its record", async () => {
  const { check, record, edit } = clusterAt(LOWEST_LEVEL);
  await record(found("old", "1"));
  edit(CIB.replace('"old"', '"renamed"'));
  expect(await check(found("renamed"))).toMatchObject({ ok: false });
  expect(await check(found("renamed", "1"))).toMatchObject({ value: "known" });
});

test("concurrent records are all kept, and the first one of a server wins", async () => {
  const { record } = clusterAt(LOWEST_LEVEL);
  const answers = await Promise.all(
    [found("a", "1"), found("b", "2"), found("a", "3")].map(record),
  );
  expect(answers).toMatchObject([{ value: "known" }, { value: "known" }, { ok: false }]);
});

test("only the leader's answer makes a server new; a known space needs no quorum", async () => {
  const { check, record, requests } = clusterAt(LOWEST_LEVEL);
  await record(found("a", "1"));
  requests.ask = () => Promise.reject(new Error("no quorum"));
  expect(await check(found("a", "1"))).toMatchObject({ value: "known" });
  await expect(check(found("b"))).rejects.toThrow("no quorum");
});
