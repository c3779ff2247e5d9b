import { parseCib } from "@quorate/cib";
import { GUEST_RECORDS_LEVEL } from "@quorate/core";
import {
  acceptGuest,
  guestDiskFindings,
  guestRecords,
  planDiskAcceptance,
  withGuestRecords,
} from "@quorate/policy-engine";
import { STORAGE_DOCUMENT } from "@quorate/pvfs2";
import { applyCommand, createReplica } from "@quorate/replica";
import { expect, test } from "vitest";
import { createGuestCalls } from "./guest-calls.ts";
import { createRequests } from "./submit-to-log.ts";

const guest = (id: string, config = "/vm.xml"): string =>
  `<primitive id="${id}" class="ocf" provider="quorate" type="VirtualDomain">
    <instance_attributes id="${id}-i"><nvpair id="${id}-c" name="config" value="${config}"/>
    </instance_attributes></primitive>`;
const cibOf = (resources: string) =>
  parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
    <configuration><crm_config/><nodes/><resources>${resources}</resources><constraints/>
    </configuration><status/></cib>`).value.cib;

function cluster(featureLevel = GUEST_RECORDS_LEVEL) {
  const replica = Object.assign(createReplica(["n1"], cibOf(guest("vm"))), { featureLevel });
  const engine = { replica, connectedQuorum: true };
  let index = 0;
  const requests = createRequests({
    ask: ({ command }, onDone) =>
      queueMicrotask(() =>
        onDone(command === undefined ? { error: null } : applyCommand(replica, ++index, command)),
      ),
  });
  /** Takes `NODE TASK NAME=VALUE ...`, and returns the answer or the reason of a hold. */
  async function say(line: string, id = "vm", config = "/vm.xml"): Promise<string> {
    const [node, task, ...fields] = line.split(" ");
    const calls = createGuestCalls({ node, engine, requests, clock: { wallMs: () => 5_000 } });
    const words = [...fields.flatMap((field) => field.split("=")), "tpm", "none"];
    const answer = await calls([task, "", id, "config", config, ...words]);
    return answer.ok ? `ok ${answer.value.join(" ")}`.trim() : answer.error;
  }
  const text = (): string => replica.documents.get(STORAGE_DOCUMENT)?.text ?? "";
  function accept(): string {
    const { guests, lines } = planDiskAcceptance(replica, "vm", []).value;
    for (const id of guests) {
      const { record } = acceptGuest(id, guestRecords(replica).get(id));
      const changed = withGuestRecords(text(), new Map([[id, record]]));
      replica.documents.set(STORAGE_DOCUMENT, { version: ++index, text: changed });
    }
    return lines.join("\n");
  }
  const conditions = (): string[] => guestDiskFindings(replica).map(({ summary }) => summary);
  return { replica, engine, say, accept, conditions, text };
}

const RUNS = "n1 runs tpm=present stamp=5 origin=a renewed=1";
const STOPPED = "n1 ended tpm=present stamp=6 origin=b renewed=1";
const OVERLAY = "n1 runs disk=/top defined=/base";

test.each([
  ["a guest without a record", [], "n2 start defined=/base tpm=missing", /^ok/],
  ["an overlay", [OVERLAY], "n2 start defined=/base", /lacks \/top.*accept-disk vm/],
  ["an overlay that the file names", [OVERLAY], "n2 start defined=/top", /^ok/],
  [
    "a merged overlay",
    [OVERLAY, "n1 runs disk=/base defined=/base"],
    "n2 start defined=/base",
    /^ok/,
  ],
  ["an added disk", ["n1 runs disk=/a defined=/a"], "n2 start defined=/a defined=/b", /^ok/],
  ["an outdated file", ["n1 runs disk=/new defined=/new"], "n2 start defined=/old", /lacks \/new/],
  [
    "an overlay at the end",
    ["n1 runs disk=/a", "n1 ended disk=/b"],
    "n2 start defined=/a",
    /lacks/,
  ],
  ["an unreported end", ["n1 runs disk=/a"], "n1 start defined=/a disk=/b", /lacks \/b/],
  ["a late report", ["n2 runs disk=/b", "n1 ended disk=/a"], "n3 start defined=/a", /lacks \/b/],
  ["a missing TPM", [RUNS], "n2 start tpm=missing", /is missing, and was on n1/],
  ["a file without the TPM", [RUNS], "n2 start", /lacks the TPM/],
  ["an older TPM", [RUNS], "n2 start tpm=present stamp=4 origin=a", /older than that on n1/],
  ["a shared TPM", [RUNS], "n2 start tpm=present stamp=5 origin=a", /^ok/],
  ["a restored TPM on its host", [RUNS], "n1 start tpm=present stamp=5 origin=c", /^ok/],
  ["a copy of a running TPM", [RUNS], "n2 start tpm=present stamp=5 origin=c", /copied while/],
  ["that copy after the stop", [RUNS, STOPPED], "n2 start tpm=present stamp=5", /older/],
  ["a copy of a stopped TPM", [RUNS, STOPPED], "n2 start tpm=present stamp=6 origin=c", /^ok/],
  ["an unrecorded stamp", [RUNS], "n1 start tpm=present stamp=6 origin=c", /^ok/],
  [
    "the source of an arrival without a stamp",
    [RUNS, "n2 runs tpm=unknown renewed=1"],
    "n1 start tpm=present stamp=5 origin=a",
    /older than that on n2/,
  ],
  [
    "a TPM that was unreadable for a while",
    [RUNS, "n1 runs tpm=unknown"],
    "n1 start tpm=present stamp=5 origin=a",
    /^ok/,
  ],
  ["a TPM found elsewhere", ["n1 found tpm=present signature=x"], "n2 start tpm=missing", /on n1/],
  [
    "two different finds",
    ["n1 found tpm=present signature=x", "n2 found tpm=present signature=y"],
    "n2 start tpm=present signature=y",
    /differs from that found on n1/,
  ],
  [
    "a find that was removed",
    [
      "n1 found tpm=present signature=x",
      "n2 found tpm=present signature=y",
      "n1 found tpm=missing",
    ],
    "n2 start tpm=present signature=y",
    /^ok/,
  ],
])("a start after %s", async (_, reports, start, answer) => {
  const { say } = cluster();
  for (const report of reports) await say(report);
  expect(await say(start)).toMatch(answer);
});

test("the stamp is renewed for each start, move and stop, and a monitor writes nothing", async () => {
  const { say, replica } = cluster();
  expect(await say("n1 runs tpm=present")).toBe("ok renew 0");
  await say(RUNS);
  const { version } = replica.documents.get(STORAGE_DOCUMENT);
  expect(await say("n1 runs tpm=present stamp=5 origin=a")).toBe("ok is_sole_state 1");
  expect(await say("n2 ended tpm=present stamp=5 origin=a")).toBe("ok");
  expect(replica.documents.get(STORAGE_DOCUMENT).version).toBe(version);
  for (const report of ["n2 runs", "n1 ended"])
    expect(await say(`${report} tpm=present stamp=5 origin=a`)).toBe("ok renew 5");
  await say(STOPPED);
  expect(await say("n1 runs tpm=present stamp=6 origin=b")).toBe("ok renew 6");
});

test("accepting the disks does not give up the TPM", async () => {
  const { say, accept, conditions } = cluster();
  await say(`${RUNS} disk=/top,1? defined=/base`);
  expect(conditions()).toEqual([expect.stringContaining("vm has written to /top,1?, which")]);
  expect(accept()).toMatch(/only \/top,1\? has is LOST/);
  expect([conditions(), accept()]).toEqual([[], "No start of vm is held."]);
  expect(await say("n2 start defined=/base tpm=missing")).toMatch(/TPM/);
  expect(accept()).toMatch(/BitLocker/);
  await say("n1 found tpm=present signature=x");
  expect(await say("n2 start defined=/base tpm=missing")).toBe("ok");
});

test("nothing is recorded or held before the upgrade is finished", async () => {
  const { say, text } = cluster(GUEST_RECORDS_LEVEL - 1);
  await say(OVERLAY);
  expect([text(), await say("n1 start defined=/base disk=/top")]).toEqual(["", "ok unrecorded 1"]);
});

test("a record follows a new id or file, and a clone has none", async () => {
  const { say, replica } = cluster();
  await say(OVERLAY);
  replica.cib = cibOf(guest("vm", "/moved.xml"));
  expect(await say("n2 start defined=/base", "vm", "/moved.xml")).toMatch(/lacks/);
  replica.cib = cibOf(guest("renamed", "/moved.xml"));
  expect(await say("n2 start defined=/base", "renamed", "/moved.xml")).toMatch(/lacks/);
  replica.cib = cibOf(`<clone id="c">${guest("vm")}</clone>`);
  expect(await say("n2 start defined=/base")).toBe("ok");
});

test("without quorum a start is judged, and only a new report fails", async () => {
  const { say, engine } = cluster();
  await say(`${RUNS} disk=/a defined=/a`);
  engine.connectedQuorum = false;
  expect(await say("n1 start local=true defined=/a tpm=present stamp=5")).toBe(
    "ok is_sole_state 1",
  );
  expect(await say("n1 start local=true defined=/a disk=/b")).toMatch(/lacks \/b/);
  await expect(say("n1 ended disk=/b")).rejects.toThrow("no quorum");
});

test("concurrent reports are all kept, beside the records of PVFS2", async () => {
  const { say, replica, text } = cluster();
  replica.documents.set(STORAGE_DOCUMENT, { version: 99, text: "server 1\n" });
  replica.cib = cibOf(guest("a", "/a") + guest("b", "/b"));
  await Promise.all(["a", "b"].map((id) => say(OVERLAY, id, `/${id}`)));
  expect(text().match(/^\S+/gm)).toEqual(["server", "guest/a", "guest/b"]);
});
