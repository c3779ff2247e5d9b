import { expect, test } from "vitest";
import { LedgerModel, type ModelOptions, type Rule } from "../../testbed/ledger-model.ts";

/** One more operation or fault makes the search at least five times as long. */
const BOUNDS = { operationsMax: 2, faultsMax: 1 };
const TIMEOUT_MS = 60_000;

const PRIMITIVE: ModelOptions = { ...BOUNDS, kind: "primitive", roles: ["stopped", "stopped"] };
const RUNNING: ModelOptions = { ...PRIMITIVE, roles: ["started", "stopped"] };
const GUEST: ModelOptions = { ...RUNNING, kind: "migrating" };
const DATABASE: ModelOptions = { ...BOUNDS, kind: "promotable", roles: ["promoted", "started"] };
const WITH_SPARE: ModelOptions = {
  ...DATABASE,
  roles: ["started", "started", "stopped"],
  faultsMax: 0,
};
const FREE_DISKS: ModelOptions = { ...PRIMITIVE, kind: "disk" };
const MOUNTED: ModelOptions = { ...RUNNING, kind: "disk" };

test.each([PRIMITIVE, RUNNING, GUEST, DATABASE, WITH_SPARE, FREE_DISKS, MOUNTED])(
  "every copy has a holder, and none is too many: $kind, $roles",
  (options) => {
    const { states, violation } = new LedgerModel(options).search();
    expect(violation).toBeNull();
    expect(states).toBeGreaterThan(1_000);
  },
  TIMEOUT_MS,
);

test.each<[Rule, string, ModelOptions]>([
  ["the interlock is asked", "a copy too many", RUNNING],
  ["the interlock is asked", "two primaries", DATABASE],
  ["a grant is a holder", "no holder", PRIMITIVE],
  ["a claim lists the operations in progress", "no holder", PRIMITIVE],
  ["a claim ends unused grants", "an endless grant", PRIMITIVE],
  ["exit code 5 proves nothing", "no holder", RUNNING],
  ["an older result ends no holder", "no holder", PRIMITIVE],
  ["an earlier probe ends no arrival", "no holder", { ...GUEST, faultsMax: 0 }],
  ["the rule on disks is asked", "a disk mounted twice", MOUNTED],
  ["the rule on disks is asked", "a disk mounted twice", { ...FREE_DISKS, faultsMax: 0 }],
  ["a start mounts only its granted disk", "no holder of", FREE_DISKS],
  ["a start without a report keeps its granted disk", "no holder of", FREE_DISKS],
])(
  "without the rule that %s, the search finds %s",
  (without, want, options) => {
    expect(new LedgerModel({ ...options, without }).search().violation).toContain(want);
  },
  TIMEOUT_MS,
);
