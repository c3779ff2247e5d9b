import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { setAsideBusStore } from "./set-aside-bus-store.ts";

function makeStore(...directories) {
  const root = mkdtempSync(join(tmpdir(), "quorate-bus-store-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const [link, store] = [join(root, "link"), join(root, "store")];
  for (const name of directories) {
    mkdirSync(join(store, name), { recursive: true });
    writeFileSync(join(store, name, "events"), name);
  }
  symlinkSync(store, link);
  return { link, store };
}

test("renames each directory once, and replaces what an earlier join has kept", async () => {
  const { link, store } = makeStore("jetstream", "upgraded", "jetstream.before-join");
  const kept = ["jetstream.before-join", "upgraded.before-join"];
  expect(await setAsideBusStore([link, store])).toEqual(kept.map((name) => join(link, name)));
  expect(await setAsideBusStore([link, store])).toEqual([]);
  expect(readdirSync(store)).toEqual(kept);
  expect(readFileSync(join(store, kept[0], "events"), "utf8")).toBe("jetstream");
});

test("does nothing on a new machine", async () => {
  const { link, store } = makeStore();
  expect(await setAsideBusStore([link, store])).toEqual([]);
});
