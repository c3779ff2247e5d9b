/**
 * Tests that a service's event loop keeps running while its disk accepts no writes. The file
 * systems are real, on loop devices in a private mount namespace.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";

const root = mkdtempSync(join(tmpdir(), "quorate-stall-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const STORE = JSON.stringify(new URL("store.ts", import.meta.url).href);

/** Uses the store like a service during a stall, then forks a process that ends the stall. */
const SERVICE = `
  import { execFileSync } from "node:child_process";
  import { setTimeout as sleep } from "node:timers/promises";
  import { openStore } from ${STORE};
  const [path, frozen, lockDirectory] = process.argv.slice(1);
  const store = openStore(path, { reserveBytes: 1_048_576, lockDirectory });
  const put = (key) => ({ put: key, value: Buffer.from(key) });
  const keys = () => [...store.range("history/")].map(([key]) => key).join(" ");
  await store.write([put("history/b"), put("history/a"), put("other")]);
  await sleep(10);
  execFileSync("sync", ["--file-system", path]);
  execFileSync("fsfreeze", ["--freeze", frozen]);
  let written = 0;
  const writes = [store.write([{ remove: "history/a" }, put("history/c")])];
  for (let count = 0; count < 250; count += 1) {
    writes.push(store.write([put("log/" + count)]).then(() => (written += 1)));
    store.hasRoom(1);
    keys();
    await sleep(1);
  }
  console.log("stalled:", written, keys());
  execFileSync("fsfreeze", ["--unfreeze", frozen]);
  await Promise.all(writes);
  console.log("resumed:", written, keys());
  await store.close();`;

/**
 * The inner file system is an image file on the outer file system, so freezing the outer file
 * system stalls the inner one's device. If the service blocks, the script ends the stall and prints
 * "blocked".
 */
const SCRIPT = `
  set -e; cd "$1"; frozen="$PWD/$2"; shift 2
  mkdir -p outer inner run; mount -t tmpfs none run
  trap 'set +e; fsfreeze -u "$frozen" 2>/dev/null; umount inner outer; rm outer.img' EXIT
  truncate -s 128M outer.img; mkfs.ext4 -q outer.img; mount -o loop outer.img outer
  truncate -s 64M outer/inner.img; mkfs.ext4 -q outer/inner.img; mount -o loop outer/inner.img inner
  "$@" "$PWD/inner/store" "$frozen" "$PWD/run/store" &
  timeout 90 tail --pid=$! -s 0.1 -f /dev/null || { echo blocked; fsfreeze -u "$frozen"; }
  wait`;

const UNSHARE = ["--mount", "--propagation", "private"];
const canMount =
  process.getuid?.() === 0 &&
  existsSync("/dev/loop-control") &&
  spawnSync("unshare", [...UNSHARE, "mkfs.ext4", "-V"]).status === 0;

// Skipped without root and private namespaces
test.runIf(canMount).each([
  { name: "a frozen file system", frozen: "inner" },
  { name: "a device that takes no writes", frozen: "outer" },
])("$name delays writes, and blocks neither reads, the reserve nor a fork", ({ frozen }) => {
  const node = [process.execPath, "--conditions=@quorate/source", "--input-type=module"];
  const args = [...UNSHARE, "bash", "-c", SCRIPT, "-", root, frozen, ...node, "-e", SERVICE];
  const { stdout, stderr } = spawnSync("unshare", args, { encoding: "utf8" });
  expect(stdout.trim().split("\n"), stderr).toEqual([
    "stalled: 0 history/a history/b",
    "resumed: 250 history/b history/c",
  ]);
});
