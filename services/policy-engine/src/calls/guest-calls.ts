/**
 * Answers the guest agent on `attributes.sock`: deploy/ocf/lib/guest/cluster-record.pl.
 *
 * `guest TASK NODE RESOURCE NAME VALUE ...` -> `ok NAME VALUE ...`. The names of a request are
 * `config`, `uuid` and the fields of `GuestReport`, with one `disk` or `defined` for each disk.
 *
 * - `start`: may the guest boot here? A held start is an error with its reason. `local true` marks
 *   a restart in place without quorum.
 * - `boots`, `runs`, `ended`, `found`: reports. The answer `renew FLOOR` asks for a higher stamp.
 * - `check`: changes nothing. Answers `node` and `since`, and `tpm` if that would hold a start.
 *
 * Every answer is `unrecorded 1` until the upgrade to records is finished.
 */
import {
  GUEST_RECORDS_LEVEL,
  type NodeName,
  QuorateError,
  type ResourceId,
  type Result,
  err,
  isQuorateError,
  ok,
} from "@quorate/core";
import {
  type Engine,
  type GuestRecord,
  type GuestReport,
  type GuestVerdict,
  NO_GUEST_RECORD,
  configuredGuests,
  guestRecords,
  hasSoleState,
  isSameRecord,
  judgeBoot,
  judgeEnd,
  judgeFind,
  judgeRun,
  judgeStart,
  tpmFault,
  withGuestRecords,
} from "@quorate/policy-engine";
import { STORAGE_DOCUMENT } from "@quorate/pvfs2";
import { type DocumentWriterParts, submitDocument } from "./document-changes.ts";
import type { Requests } from "./submit-to-log.ts";

/** Takes the words after `guest`. Rejects if it needs the cluster's agreement and cannot get it. */
export type GuestCalls = (words: readonly string[]) => Promise<Result<readonly string[], string>>;

interface Parts extends DocumentWriterParts {
  readonly node: NodeName;
  readonly engine: Pick<Engine, "replica" | "connectedQuorum">;
  readonly requests: Requests;
}

type Identity = Pick<GuestRecord, "config" | "uuid">;
type Judge = (record: GuestRecord, report: GuestReport) => GuestVerdict;

const JUDGES: ReadonlyMap<string, Judge> = new Map([
  ["start", judgeStart],
  ["boots", judgeBoot],
  ["runs", judgeRun],
  ["ended", judgeEnd],
  ["found", judgeFind],
]);
/** The guests of a lost host all report at once, and at least one wins each round. */
const ATTEMPTS_MAX = 100;

export function createGuestCalls(parts: Parts): GuestCalls {
  const { node, engine, requests, clock } = parts;

  /** A new guest may have the file of a removed one. */
  function recordOf(id: ResourceId, { uuid }: Identity): GuestRecord {
    const record = guestRecords(engine.replica).get(id) ?? NO_GUEST_RECORD;
    const isOther = record.removed !== "" && uuid !== "" && ![uuid, ""].includes(record.uuid);
    return isOther ? NO_GUEST_RECORD : record;
  }

  function requireQuorum(): void {
    if (!engine.connectedQuorum) throw new QuorateError("QUORATE_NO_QUORUM", "no quorum");
  }

  async function store(resource: ResourceId, record: GuestRecord): Promise<void> {
    const { version: expected = 0, text: old = "" } =
      engine.replica.documents.get(STORAGE_DOCUMENT) ?? {};
    const text = withGuestRecords(old, new Map(guestRecords(engine.replica)).set(resource, record));
    requireQuorum();
    await submitDocument(parts, { name: STORAGE_DOCUMENT, expected, text, by: "an agent" });
  }

  async function decide(judge: Judge, report: GuestReport, guest: Identity): Promise<GuestVerdict> {
    for (let attempt = 1; ; attempt += 1) {
      const before = recordOf(report.resource, guest);
      const verdict = judge(before, report);
      if (verdict.kind === "renew" || verdict.record === NO_GUEST_RECORD) return verdict;
      const identity = guest.uuid === "" ? { config: guest.config } : { ...guest, removed: "" };
      const record = { ...verdict.record, ...identity };
      if (isSameRecord(record, before)) return verdict;
      try {
        await store(report.resource, record);
        return verdict;
      } catch (error) {
        const isConflict = isQuorateError(error) && error.code === "QUORATE_CIB_STALE";
        if (isConflict && attempt < ATTEMPTS_MAX) continue;
        // The verdict on a start does not depend on its note
        if (judge === judgeStart) return verdict;
        throw error;
      }
    }
  }

  return async ([task = "", , id = "", ...fields]) => {
    const valuesOf = (name: string): readonly string[] =>
      fields.filter((_, at) => at % 2 === 1 && fields[at - 1] === name);
    const [config = ""] = valuesOf("config");
    const [uuid = ""] = valuesOf("uuid");
    const guest = { config, uuid };
    // A stop does not wait for quorum: the agent repeats its report later
    if (task === "ended") requireQuorum();
    // This replica may lag, and neither a boot nor the agent's forgetting of a run can be undone
    if (task === "ended" || (task === "start" && valuesOf("local")[0] !== "true"))
      await requests.ask((requestId) => ({ kind: "read", requestId }));
    const resource = resourceOf(engine.replica, id, config);
    if (resource === null) return ok([]);
    // Older nodes report nothing, so a record could be out of date
    if (engine.replica.featureLevel < GUEST_RECORDS_LEVEL) return ok(["unrecorded", "1"]);
    const report = { resource, node, atMs: clock.wallMs(), ...reportOf(valuesOf) };
    const judge = JUDGES.get(task);
    if (judge === undefined) return ok(checkAnswer(recordOf(resource, guest), report));
    const verdict = await decide(judge, report, guest);
    if (verdict.kind === "held") return err(verdict.reason);
    if (verdict.kind === "renew") return ok(["renew", String(recordOf(resource, guest).stamp)]);
    return ok(hasSoleState(verdict.record, report) ? ["is_sole_state", "1"] : []);
  };
}

/** A renamed resource is stopped under its former id. */
function resourceOf({ cib }: Engine["replica"], id: string, config: string): ResourceId | null {
  const guests = configuredGuests(cib);
  if (guests.get(id)?.includes(config) === true) return id;
  const [renamed] = [...guests].find(([, configs]) => configs.includes(config)) ?? [];
  return renamed ?? (guests.has(id) ? id : null);
}

function reportOf(
  valuesOf: (name: string) => readonly string[],
): Omit<GuestReport, "resource" | "node" | "atMs"> {
  const textOf = (name: string): string => valuesOf(name)[0] ?? "";
  const states = ["none", "missing", "present"] as const;
  return {
    disks: valuesOf("disk"),
    defined: valuesOf("defined"),
    tpm: states.find((state) => state === textOf("tpm")) ?? "unknown",
    path: textOf("path"),
    stamp: Number(textOf("stamp")) || 0,
    origin: textOf("origin"),
    signature: textOf("signature"),
    isRenewed: textOf("renewed") === "1",
    isUnseen: textOf("unseen") === "1",
    isUnused: textOf("unused") === "1",
  };
}

function checkAnswer(record: GuestRecord, report: GuestReport): readonly string[] {
  const fault = tpmFault(record, report);
  const since = String(Math.floor(record.sinceMs / 1_000));
  return ["node", record.node, "since", since, ...(fault === null ? [] : ["tpm", fault])];
}
