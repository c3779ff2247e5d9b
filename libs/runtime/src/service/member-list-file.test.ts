import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readRoster, writeRoster } from "./member-list-file.ts";

let data: string;
let file: string;
beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "quorate-roster-"));
  mkdirSync(join(data, "policy-engine"));
  file = join(data, "policy-engine", "roster.json");
});
afterEach(() => rmSync(data, { recursive: true, force: true }));

test("reads back the member list, and leaves no other file", async () => {
  expect(await readRoster({ data })).toBeNull();
  for (const names of [null, ["a", "b"], ["a"]]) {
    await writeRoster({ data }, { names });
    expect(await readRoster({ data })).toEqual({ names });
  }
  const withLearners = { names: ["a"], learners: ["b", "c"] };
  await writeRoster({ data }, withLearners);
  expect(await readRoster({ data })).toEqual(withLearners);
  expect(readdirSync(join(data, "policy-engine"))).toEqual(["roster.json"]);
});

test("does not rewrite an unchanged member list", async () => {
  await writeRoster({ data }, { names: ["a", "b"] });
  const { ino } = statSync(file);
  await writeRoster({ data }, { names: ["a", "b"] });
  expect(statSync(file).ino).toBe(ino);
});

test.each(["", "{", "null", '{"voters":[]}', '{"voters":[1]}', '{"voters":"a"}', "{}"])(
  "invalid content %j is ignored and replaced",
  async (text) => {
    writeFileSync(file, text);
    expect(await readRoster({ data })).toBeNull();
    await writeRoster({ data }, { names: ["a"] });
    expect(readFileSync(file, "utf8")).toBe('{"voters":["a"]}\n');
  },
);
