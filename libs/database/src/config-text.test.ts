import { expect, test } from "vitest";
import {
  acksFor,
  clusterRules,
  settingIn,
  splitRules,
  standbyNames,
  withSettings,
} from "./config-text.ts";
import { parseSettings } from "./plans/plan-settings.ts";
import { recordOf } from "./record.ts";

test("a setting replaces all its lines in the place of the last, and other lines stay", () => {
  const text = "Work_Mem 1MB # old\n# work_mem = 2MB\nwork_mem='3MB'\nfsync = on";
  expect(withSettings(text, { work_mem: "4MB", fsync: null, "a.b": String.raw`it's \ #` })).toBe(
    "# work_mem = 2MB\nwork_mem = '4MB'\na.b = 'it''s \\\\ #'\n",
  );
  expect(settingIn(text, "work_mem")).toBe("3MB");
  expect(settingIn(text, "work")).toBeNull();
});

test("the names of standbys are quoted", () => {
  expect(standbyNames(["db-1", "db.2", "3rd"])).toBe('ANY 1 ("db-1", "db.2", "3rd")');
});

test("a commit survives the loss of every minority, and any majority can commit", () => {
  for (let count = 3; count <= 9; count += 1) {
    const acks = acksFor(Array.from({ length: count }, String));
    const majority = Math.floor(count / 2) + 1;
    expect(1 + acks).toBeGreaterThan(count - majority);
    expect(1 + acks).toBeLessThanOrEqual(majority);
  }
});

test("the cluster's access rules are told from the administrator's", () => {
  const fixed = clusterRules("2001:db8::1", 64);
  expect(fixed).toContain("2001:db8::1/128 reject");
  expect(splitRules(`# mine\n${fixed}local all all peer\n`)).toEqual({
    fixed,
    own: "# mine\nlocal all all peer\n",
  });
  expect(splitRules("local all all peer\n").fixed).toBe("");
});

test.each([
  ["work_mem", "expected NAME=VALUE"],
  ["work mem=1", "not the name of a setting"],
  ["a=1\ninclude '/etc/shadow'", "one line"],
  ["Synchronous_Standby_Names=", "cannot be set"],
  ["recovery_target_time=now", "cannot be set"],
  ["max_wal_senders=3", "at least 4"],
])("`database set` refuses %j", (word, reason) => {
  expect(parseSettings([word], { removed: [], nodeCount: 3 }).error).toContain(reason);
});

test("`database set` takes a value as postgresql.conf quotes it, or plain", () => {
  const words = ["a='it''s'", "b=x=y", "c="];
  expect(parseSettings(words, { removed: ["D"], nodeCount: 3 }).value).toEqual({
    a: "it's",
    b: "x=y",
    c: "",
    d: null,
  });
});

test("a record's generation is new to the cluster and to the data, and its system has a sign", () => {
  const source = {
    node: "b",
    system: "18446744073709551615",
    end: 9n,
    standbys: ["c", "b", "a"],
    acks: 1,
  };
  expect(recordOf({ ...source, branch: "3@0/A0@7" }, { generation: "4" })).toBe(
    "generation=8 primary=b mode=sync standbys=a,c acks=1 system=-1 base=3@0/A0@7 floor=9 " +
      "branch=3@0/A0@7 unproven=1",
  );
  expect(recordOf({ ...source, branch: "1@0/0@0" }, { generation: "4" })).toContain(
    "generation=5 ",
  );
});
