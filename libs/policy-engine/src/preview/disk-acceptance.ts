/** Decides which records `quorate resource accept-disk` overrides, and explains that. Pure. */
import { type QuorateErrorCode, type ResourceId, type Result, err, ok } from "@quorate/core";
import {
  type NodeInventory,
  type ResourceNeed,
  allowedNodesOf,
  compareInventories,
} from "@quorate/health";
import { OCF_EXIT, uuidOf } from "@quorate/ocf";
import { REPLACED, STORAGE_DOCUMENT, fileSystemsOfServers, storageRecords } from "@quorate/pvfs2";
import {
  type Holder,
  type Replica,
  configuredDevices,
  holdersOf,
  isLost,
  lastCallOf,
  resourceHistory,
  resourceIndex,
} from "@quorate/replica";
import {
  NO_GUEST_RECORD,
  configuredGuests,
  guestRecords,
} from "../resource-state/guest-records.ts";
import { acceptGuest } from "../resource-state/guest-reports.ts";

export interface DiskAcceptance {
  /** In CIB order. */
  readonly disks: readonly AcceptedDisk[];
  /** The PVFS2 servers whose storage id is to be forgotten. */
  readonly servers: readonly ResourceId[];
  /** The guests whose held start is to be permitted. */
  readonly guests: readonly ResourceId[];
  /** What the nodes see, and what may be lost. */
  readonly lines: readonly string[];
}

interface AcceptedDisk {
  readonly resource: ResourceId;
  /** Empty for whatever the next start finds. */
  readonly uuid: string;
  readonly recordedUuid: string;
}

interface Refusal {
  readonly code: QuorateErrorCode;
  readonly message: string;
}

/** The UUIDs that an agent reports unchanged: deploy/ocf/lib/disk-identity.pl. */
const PLAIN_UUID = /^[\w./:@+-]{1,128}$/;

/** Returns the devices about which the nodes must be asked. */
export function diskQuestion(replica: Replica, resource: ResourceId): readonly string[] {
  const open = subjectsOf(replica, resource).fileSystems.filter(
    (id) => replica.notes.diskRecords.has(id) && runningCopy(replica, id) === undefined,
  );
  return [...new Set(open.flatMap((id) => needOf(replica, id)?.name ?? []))];
}

export function planDiskAcceptance(
  replica: Replica,
  resource: ResourceId,
  nodes: readonly NodeInventory[],
): Result<DiskAcceptance, Refusal> {
  const { fileSystems, servers, guests } = subjectsOf(replica, resource);
  const subjects = [...fileSystems, ...servers, ...guests];
  if (subjects.length === 0) return err(noDisk(replica, resource));
  const starting = subjects.flatMap((id) => startRefusal(replica, id) ?? []);
  if (starting[0] !== undefined) return err(starting[0]);
  const plan = { disks: [] as AcceptedDisk[], servers: [] as ResourceId[], lines: [] as string[] };
  for (const id of fileSystems) {
    const [record, copy] = [replica.notes.diskRecords.get(id), runningCopy(replica, id)];
    if (record === undefined) plan.lines.push(`${id} has no recorded disk.`);
    else if (copy !== undefined) plan.lines.push(`${runsText(copy)}.`);
    else {
      const judged = judgeDisk(replica, { resource: id, recordedUuid: uuidOf(record.disk) }, nodes);
      if (!judged.ok) return judged;
      plan.disks.push(judged.value.disk);
      plan.lines.push(...judged.value.lines);
    }
  }
  const storage = storageRecords(replica.documents.get(STORAGE_DOCUMENT)?.text, replica.cib);
  for (const id of servers) {
    const copy = runningCopy(replica, id);
    if ((storage.get(id) ?? REPLACED) === REPLACED) plan.lines.push(`${id} has no storage id.`);
    else if (copy !== undefined) plan.lines.push(`${runsText(copy)}.`);
    else {
      plan.servers.push(id);
      plan.lines.push(
        `${id} is to use the storage space that it finds, or to create one.`,
        "  If the disk is empty, every file with a part on this server is LOST.",
      );
    }
  }
  const ofGuests = guests.map((id) => judgeGuest(replica, id));
  return ok({
    ...plan,
    guests: ofGuests.filter(({ isHeld }) => isHeld).map(({ id }) => id),
    lines: [...plan.lines, ...ofGuests.flatMap(({ lines }) => lines), ...gapLines(nodes)],
  });
}

/** Returns why this UUID cannot be accepted for the primitive now, or null. */
export function acceptanceRefusal(replica: Replica, id: ResourceId, uuid: string): Refusal | null {
  if (!configuredDevices(replica.cib).has(id))
    return { code: "QUORATE_NOT_FOUND", message: `no file system ${id}` };
  if (uuid !== "" && !PLAIN_UUID.test(uuid))
    return { code: "QUORATE_USAGE", message: "the UUID is not valid" };
  const copy = runningCopy(replica, id);
  return copy === undefined ? startRefusal(replica, id) : unsafe(runsText(copy));
}

/** A server stands for its file systems too, and a file system for the servers on it. */
function subjectsOf(
  replica: Replica,
  resource: ResourceId,
): Readonly<Record<"fileSystems" | "servers" | "guests", readonly ResourceId[]>> {
  const named = resourceIndex(replica).primitivesOf.get(resource) ?? [];
  const servers = [...fileSystemsOfServers(replica.cib)];
  const below = servers.flatMap(([id, mounts]) => (named.includes(id) ? mounts : []));
  return {
    fileSystems: [...configuredDevices(replica.cib).keys()].filter(
      (id) => named.includes(id) || below.includes(id),
    ),
    servers: servers
      .filter(([id, mounts]) => [id, ...mounts].some((one) => named.includes(one)))
      .map(([id]) => id),
    guests: named.filter((id) => configuredGuests(replica.cib).has(id)),
  };
}

function judgeGuest(
  replica: Replica,
  id: ResourceId,
): { readonly id: ResourceId; readonly isHeld: boolean; readonly lines: readonly string[] } {
  const copy = runningCopy(replica, id);
  if (copy !== undefined)
    return { id, isHeld: false, lines: [`${id} runs on ${copy.node}, so no start is held.`] };
  const accepted = acceptGuest(id, guestRecords(replica).get(id) ?? NO_GUEST_RECORD);
  return {
    id,
    isHeld: accepted !== null,
    lines: accepted?.lines ?? [`No start of ${id} is held.`],
  };
}

function judgeDisk(
  replica: Replica,
  subject: Omit<AcceptedDisk, "uuid">,
  nodes: readonly NodeInventory[],
): Result<{ readonly disk: AcceptedDisk; readonly lines: readonly string[] }, Refusal> {
  const { resource, recordedUuid } = subject;
  const need = needOf(replica, resource);
  const device = need?.name ?? "its device";
  const {
    differences = [],
    content = null,
    readers = [],
    description = "",
    others = [],
  } = need === undefined ? {} : compareInventories(nodes, need, recordedUuid);
  if (differences.length > 0) {
    const remedy =
      "Repair the link on the nodes with the wrong disk, or keep the resource away from them: " +
      `quorate resource ban ${resource} NODE`;
    const lead = `${device} (${resource}) is not the same disk on all nodes:`;
    return err(unsafe([lead, ...differences.map((line) => `  ${line}`), remedy].join("\n")));
  }
  if (content?.type === "")
    return err(unsafe(`${device} (${resource}) has no file system. Restore or create it first`));
  const uuid = content !== null && PLAIN_UUID.test(content.id) ? content.id : "";
  const seen = `UUID ${uuid}, as seen on ${readers.join(", ")}`;
  const owners = [...replica.notes.diskRecords].filter(
    ([id, { disk }]) => id !== resource && uuid !== recordedUuid && uuidOf(disk) === uuid,
  );
  const details = [
    ...(description === "" ? [] : [description]),
    uuid === recordedUuid
      ? "It has the recorded UUID, and may be an older copy."
      : `The recorded disk has the UUID ${recordedUuid}.`,
    "Everything written to the recorded disk that this one lacks is LOST.",
    ...others.map((one) => `${one.node} still sees the recorded UUID on ${one.device}.`),
    ...owners.map(([id]) => `This UUID is recorded for ${id}.`),
  ];
  const lead =
    uuid === ""
      ? `${resource} is to use whatever its next start finds: no node can read a UUID on ${device}.`
      : `${resource} is to use ${device} (${seen}).`;
  return ok({ disk: { ...subject, uuid }, lines: [lead, ...details.map((line) => `  ${line}`)] });
}

function gapLines(nodes: readonly NodeInventory[]): readonly string[] {
  return nodes.flatMap(({ node, inventory }) => {
    if (inventory === null) return `${node} did not answer, and may see another disk.`;
    return inventory.isComplete ? [] : `${node} could not read all of its disks.`;
  });
}

/** Undefined if `device` has several values, as under rules. */
function needOf(replica: Replica, resource: ResourceId): ResourceNeed | undefined {
  const [name, ...others] = configuredDevices(replica.cib).get(resource)?.values ?? [];
  if (name === undefined || others.length > 0) return undefined;
  const top = resourceIndex(replica).topOf.get(resource) ?? resource;
  return { resource, name: name.trim(), ...allowedNodesOf(replica.cib, [top, resource]) };
}

/** A copy whose start or probe has refused its disk is a holder too, until it is stopped. */
function runningCopy(replica: Replica, id: ResourceId): Holder | undefined {
  return holdersOf(replica.ledger, id).find(({ resource, node, grant }) => {
    if (grant !== undefined || isLost(replica, node)) return false;
    const history = resourceHistory(replica.cib, node, resource);
    const last = history === null ? undefined : lastCallOf(history);
    return Number(last?.attributes["rc-code"] ?? OCF_EXIT.ok) === OCF_EXIT.ok;
  });
}

function startRefusal(replica: Replica, id: ResourceId): Refusal | null {
  const granted = holdersOf(replica.ledger, id).find(
    ({ node, grant }) => grant !== undefined && !isLost(replica, node),
  );
  if (granted === undefined) return null;
  return unsafe(`${id} is being started on ${granted.node}. Try again when that has ended`);
}

function runsText({ resource, node }: Holder): string {
  return `${resource} runs on its recorded disk, on ${node}`;
}

function noDisk(replica: Replica, resource: ResourceId): Refusal {
  const message = resourceIndex(replica).topOf.has(resource)
    ? `${resource} is no file system, PVFS2 server, guest or group with these`
    : `no resource ${resource}`;
  return { code: "QUORATE_NOT_FOUND", message };
}

function unsafe(message: string): Refusal {
  return { code: "QUORATE_UNSAFE", message };
}
