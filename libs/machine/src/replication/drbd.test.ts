import { readFileSync } from "node:fs";
import { judgeCopies } from "@quorate/health";
import { expect, test } from "vitest";
import { drbdReading } from "./drbd.ts";

/** The output of a secondary with two volumes, in the format of DRBD 9. Peer 1 is the primary. */
const NINE = `exists resource name:r0 role:Secondary suspended:no may_promote:no
exists connection name:r0 peer-node-id:1 conn-name:a connection:Connected role:Primary
exists connection name:r0 peer-node-id:2 conn-name:c connection:Connecting role:Unknown
exists device name:r0 volume:0 minor:0 backing_dev:/dev/sda disk:UpToDate client:no quorum:yes
exists device name:r0 volume:1 minor:1 backing_dev:/dev/sdb disk:UpToDate client:no quorum:yes
exists peer-device name:r0 peer-node-id:1 conn-name:a volume:0 replication:Established
exists peer-device name:r0 peer-node-id:1 conn-name:a volume:1 replication:Established
exists peer-device name:r0 peer-node-id:2 conn-name:c volume:0 replication:Off
exists peer-device name:r0 peer-node-id:2 conn-name:c volume:1 replication:Off
exists resource name:r01 role:Secondary suspended:no may_promote:no
exists device name:r01 volume:0 minor:2 backing_dev:/dev/sdc disk:Outdated client:no quorum:yes
exists -`;

function verdictOf(events: string, isPeerPrimary = true): string {
  const head = { resource: "clone", primitive: "disk" };
  const [copy] = judgeCopies([
    { ...head, node: "b", reading: drbdReading(events, "r0") },
    { ...head, node: "a", reading: { kind: "read", isPrimary: isPeerPrimary } },
  ]);
  return `${copy!.state} ${copy!.cause}`.trim();
}

test.each([
  ["Established", "Established", "current"],
  ["Established", "VerifyT", "current"],
  ["1 replication:Established", "1 replication:Behind", "stale its replication is Behind"],
  ["sdb disk:UpToDate", "sdb disk:Inconsistent", "stale its disk is Inconsistent"],
  ["UpToDate", "Diskless", "stale its disk is Diskless"],
  ["UpToDate client:no", "Diskless client:yes", "client"],
  ["role:Primary", "role:Unknown", "stale it is not connected to the primary"],
  ["role:Secondary", "role:Primary", "current"],
  ["name:r0 ", "name:r2 ", "failed drbdsetup lists no volume of it"],
])("DRBD 9: with %s changed to %s, the copy is: %s", (from, to, verdict) => {
  expect(verdictOf(NINE.replaceAll(from, to))).toBe(verdict);
});

test("a primary without a link is current, unless there is another", () => {
  const events = NINE.replace("role:Primary", "role:Unknown").replace("Secondary", "Primary");
  expect(verdictOf(events, false)).toBe("current");
  expect(verdictOf(events, true)).toBe("stale there are two primaries");
});

test.each([
  ["healthy", ""],
  ["diskless", "its disk is Diskless"],
  ["resync", "its disk is Inconsistent"],
  ["disconnected", "it is not connected to the primary"],
])("the recorded output of DRBD 8.4.11: %s", (name, cause) => {
  const file = new URL("../../testdata/drbd-8.4-events.txt", import.meta.url);
  const sections = readFileSync(file, "utf8").split("# ");
  const read = ["primary", "secondary"].map((node) => {
    const events = sections.find((one) => one.startsWith(`${name} ${node}`))!;
    return { resource: "clone", primitive: "disk", node, reading: drbdReading(events, "nfs") };
  });
  const state = cause === "" ? "current" : "stale";
  expect(judgeCopies(read)).toMatchObject([{ state: "current" }, { state, cause }]);
  const unchecked = { ...read[1], reading: { kind: "unchecked", cause: "there is no login" } };
  expect(judgeCopies([read[0], unchecked])[1].state).toBe(cause === "" ? "unchecked" : "stale");
});

test("a secondary without any primary is not known to be current", () => {
  expect(verdictOf(NINE.replace("role:Primary", "role:Unknown"), false)).toMatch(/^unchecked/);
});
