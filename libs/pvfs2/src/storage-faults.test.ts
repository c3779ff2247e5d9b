import { expect, test } from "vitest";
import { storageFaults, withAcknowledgedFault, withStorageFault } from "./storage-faults.ts";
import { parseStorageRecords } from "./storage-records.ts";

test("a fault leaves the storage ids alone, and a full disk hides no refused write", () => {
  const full = withStorageFault("a 1\nfull refused\n", "a", "full");
  expect([...storageFaults(full)]).toEqual([["a", "full"]]);
  expect(parseStorageRecords(full).get("a")).toBe("1");
  const refused = withStorageFault(withStorageFault(full, "a", "refused"), "a", "full");
  expect([...storageFaults(refused)]).toEqual([["a", "refused"]]);
});

test("a late report of the guard does not end the hold of a dead disk", () => {
  const dead = "fault/a dead\n";
  expect([...storageFaults(dead)]).toEqual([["a", "dead"]]);
  expect(withStorageFault(dead, "a", "refused")).toBe(dead);
});

test("an acknowledgement keeps its key, which a restore does not replace, until the next fault", () => {
  const refused = withStorageFault("", "a", "refused");
  const acknowledged = withAcknowledgedFault(refused, "a");
  expect(storageFaults(acknowledged).size).toBe(0);
  expect([...parseStorageRecords(acknowledged).keys()]).toEqual([
    ...parseStorageRecords(refused).keys(),
  ]);
  expect(storageFaults(withStorageFault(acknowledged, "a", "full")).get("a")).toBe("full");
});
