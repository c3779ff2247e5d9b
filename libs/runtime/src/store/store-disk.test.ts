/**
 * Checks that no acknowledged write is lost when the disk becomes unwritable. Uses real, small file
 * systems in a mount namespace if permitted, and a file size limit otherwise.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { NODE_EXIT_FLAGS } from "@quorate/fixtures/installation";
import { afterAll, expect, test } from "vitest";
import { diskErrorOf } from "./disk-error.ts";
import { openStore } from "./store.ts";

const root = mkdtempSync(join(tmpdir(), "quorate-disk-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

const STORE = JSON.stringify(new URL("store.ts", import.meta.url).href);

/**
 * Writes two batches at a time until the disk refuses. Prints the last acknowledged write, the
 * error, and the contents after reopening.
 */
const WRITER = `
  import { openStore } from ${STORE};
  const [path] = process.argv.slice(1);
  const unhandled = [];
  process.on("unhandledRejection", (error) => unhandled.push(String(error)));
  const store = openStore(path);
  const text = (value) => Buffer.from(String(value));
  const write = (n) => store.write([
    { put: "last", value: text(n) },
    { put: "n/" + n, value: Buffer.alloc(3000, "x") },
  ]);
  const errors = [];
  let confirmed = -1;
  for (let n = 0; n < 10_000 && errors.length === 0; n += 2) {
    const outcomes = await Promise.allSettled([write(n), write(n + 1)]);
    for (const [i, { status, reason }] of outcomes.entries()) {
      if (status === "fulfilled") confirmed = n + i;
      else errors.push(reason);
    }
  }
  const later = await store.write([{ put: "later", value: text(1) }]).catch(({ code }) => code);
  // Closing the store at once would handle lmdb's own promises, and hide their rejection.
  await new Promise((resolve) => setImmediate(resolve));
  await store.close();
  const again = openStore(path);
  const stored = [...again.range("")].length;
  const last = Number(text(again.get("last")));
  const [{ code, message, details }] = errors;
  console.log(JSON.stringify({ code, message, details, confirmed, last, stored, later, unhandled }));
  process.exit();`;

/**
 * Writes a batch that exceeds the file size limit, and two that fit while it is being
 * committed. Prints their outcomes, and the keys after reopening.
 */
const OVERTAKER = `
  import { setImmediate as nextTurn } from "node:timers/promises";
  import { openStore } from ${STORE};
  const [path] = process.argv.slice(1);
  const store = openStore(path);
  const write = (put, bytes) =>
    store.write([{ put, value: Buffer.alloc(bytes) }]).then(() => "done", ({ code }) => code);
  const outcomes = [await write("first", 1), write("large", 1_000_000)];
  for (const key of ["second", "third"]) {
    await nextTurn();
    // Let a commit that has begun fail, before this thread can learn of it.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    outcomes.push(write(key, 1));
  }
  console.log((await Promise.all(outcomes)).join(" "));
  await store.close();
  console.log([...openStore(path).range("")].map(([key]) => key).join(" "));`;

/** Opens each store and prints the outcome. */
const OPENER = `
  import { openStore } from ${STORE};
  for (const path of process.argv.slice(1)) {
    try {
      await openStore(path).close();
      console.log("opened");
    } catch ({ code, details }) {
      console.log(code, details.errno);
    }
  }`;

/** Opens a store with the given reserve, and writes the given number of records. */
const RESERVE_WRITER = `
  import { openStore } from ${STORE};
  const [path, bytes, count] = process.argv.slice(1);
  const store = openStore(path, { reserveBytes: Number(bytes) });
  let written = 0;
  const write = () => store.write([
    { put: "n/" + written, value: Buffer.alloc(3000, "x") },
    { put: "last", value: Buffer.from(String(written)) },
  ]);
  try {
    for (; written < Number(count); written += 1) await write();
  } catch ({ code }) {
    console.log(code);
  }
  const stored = [...store.range("")].length;
  await store.close();
  console.log(written + " written, " + stored + " stored");`;

const quote = (word: string): string => `'${word.replaceAll("'", `'\\''`)}'`;
const program = (script: string): string =>
  [
    process.execPath,
    ...NODE_EXIT_FLAGS,
    "--conditions=@quorate/source",
    "--input-type=module",
    "-e",
    script,
  ]
    .map(quote)
    .join(" ");
const write = program(WRITER);
const open = program(OPENER);
const keep = program(RESERVE_WRITER);

function shell(...words: readonly string[]): { status: number | null; lines: readonly string[] } {
  const [command = "", ...args] = words;
  const options = { cwd: import.meta.dirname, encoding: "utf8", timeout: 240_000 } as const;
  const { status, stdout } = spawnSync(command, args, options);
  return { status, lines: stdout.trim().split("\n") };
}

/** Runs a script in its own mount namespace, with a file system of `size` mounted at `$disk`. */
function onDisk(size: string, script: string): ReturnType<typeof shell> {
  const disk = join(root, "disk");
  mkdirSync(disk, { recursive: true });
  const mount = `set -e; disk=${quote(disk)}; mount -t tmpfs -o size=${size} none "$disk"`;
  const fill = `fill() { dd if=/dev/zero of="$disk/$1" bs=1k 2>/dev/null || true; }`;
  const all = `${mount}; ${fill}; ${script}`;
  return shell("unshare", "--mount", "--propagation", "private", "sh", "-c", all);
}
const canMount = process.getuid?.() === 0 && onDisk("64k", "true").status === 0;
const hasExt4 = canMount && shell("sh", "-c", "losetup --find && mkfs.ext4 -V").status === 0;

function expectNothingLost([line = "{}"]: readonly string[]): void {
  const said = JSON.parse(line) as { readonly confirmed: number };
  const { confirmed } = said;
  expect(confirmed).toBeGreaterThan(0);
  expect(said).toMatchObject({
    code: "QUORATE_STORE_FAILED",
    last: confirmed,
    stored: confirmed + 2,
    later: "QUORATE_STORE_FAILED",
    unhandled: [],
  });
}

// Skipped without root and private namespaces
test.runIf(canMount)("a full disk is reported, and acknowledged writes survive", () => {
  const { lines } = onDisk("300k", `${write} "$disk/store"`);
  expectNothingLost(lines);
  expect(lines[0]).toContain("the disk is full (ENOSPC). Free some space there, and leave the dir");
});

test.runIf(canMount)("a store with a reserve still accepts writes on a full disk", () => {
  const fillUp = "fill a; fill b";
  const script = (reserve: number): string =>
    `${keep} "$disk/store" ${reserve} 1 >"$disk/said"; ${fillUp}; ${keep} "$disk/store" ${reserve} 200`;
  expect(onDisk("20m", script(2 * 1_048_576)).lines).toEqual(["200 written, 201 stored"]);
  expect(onDisk("20m", script(0)).lines[0]).not.toBe("200 written, 201 stored");
});

test.runIf(canMount)(
  "writes fail when the reserve is exhausted, and resume when space is freed",
  () => {
    const first = `${keep} "$disk/store" 1048576 1 >"$disk/said"; fill a; fill b`;
    const { lines } = onDisk(
      "20m",
      `${first}; ${keep} "$disk/store" 1048576 9999; rm "$disk/a"; ${keep} "$disk/store" 1048576 300`,
    );
    expect(lines[0]).toBe("QUORATE_STORE_FAILED");
    const [written, stored] = lines[1]!.split(", ").map((words) => Number.parseInt(words, 10));
    expect(written).toBeGreaterThan(100);
    expect(stored).toBe(written! + 1);
    expect(lines[2]).toMatch(/^300 written/);
  },
);

test("acknowledged writes survive hitting the file size limit", () => {
  expectNothingLost(shell("sh", "-c", `ulimit -f 300; ${write} ${quote(join(root, "s"))}`).lines);
});

test("a batch is not stored after an earlier one has failed", () => {
  const script = `ulimit -f 300; ${program(OVERTAKER)} ${quote(join(root, "order"))}`;
  expect(shell("sh", "-c", script).lines).toEqual([
    `done${" QUORATE_STORE_FAILED".repeat(3)}`,
    "first",
  ]);
});

test.runIf(hasExt4)("a commit that fails with EPERM is not reported as corruption", () => {
  const script = `
    import { execFileSync } from "node:child_process";
    import { openStore } from ${STORE};
    const [path] = process.argv.slice(1);
    const store = openStore(path);
    execFileSync("chattr", ["+i", path + "/data.mdb"]);
    setTimeout(() => {}, 60_000); // a service is kept alive by its sockets
    const written = store.write([{ put: "k", value: Buffer.alloc(1) }]);
    await written.catch(({ code }) => console.log(code));
    process.exit();`;
  const ext4 = `truncate -s 8M "$disk/image"; mkfs.ext4 -q "$disk/image"; mkdir "$disk/ext4"`;
  const mount = `${ext4}; mount -o loop "$disk/image" "$disk/ext4"`;
  const { lines } = onDisk("10m", `${mount}; ${program(script)} "$disk/ext4/store"`);
  expect(lines).toEqual(["QUORATE_STORE_FAILED"]);
});

test.runIf(canMount)("on a full disk a store opens; one without its lock file is refused", () => {
  const prepare = `${open} "$disk/old" "$disk/other"; fill a; rm "$disk/other/lock.mdb"; fill b`;
  const { status, lines } = onDisk("200k", `${prepare}; ${open} "$disk/old" "$disk/other"`);
  expect([status, lines]).toEqual([
    0,
    ["opened", "opened", "opened", "QUORATE_STORE_FAILED ENOSPC"],
  ]);
});

test.runIf(canMount)("reports a read-only file system", () => {
  const script = `${open} "$disk/old"; mount -o remount,ro "$disk"; ${open} "$disk/old" "$disk/new"`;
  const refused = "QUORATE_STORE_FAILED EROFS";
  expect(onDisk("1m", script).lines).toEqual(["opened", refused, refused]);
});

test("a file in place of the directory is not reported as corruption", () => {
  const path = join(root, "file");
  writeFileSync(path, "not a directory");
  const details = { path, errno: "EEXIST" };
  const refused = expect.objectContaining({ code: "QUORATE_STORE_FAILED", details });
  expect(() => openStore(path)).toThrow(refused);
});

test.each([
  { name: "foreign", damage: (data: Buffer) => data.fill("something else") },
  { name: "header zeroed", damage: (data: Buffer) => data.fill(0, 0, 4_096) },
  { name: "second header zeroed", damage: (data: Buffer) => data.fill(0, 4_096, 8_192) },
  { name: "cut off behind the headers", damage: (data: Buffer) => data.subarray(0, 8_192) },
  { name: "cut off in the first page", damage: (data: Buffer) => data.subarray(0, 100) },
])(
  "a damaged data file ($name) is reported without crashing the process",
  async ({ name, damage }) => {
    const path = join(root, name.replaceAll(" ", "-"));
    const store = openStore(path);
    await store.write([{ put: "k", value: Buffer.alloc(20_000, "x") }]);
    await store.close();
    const file = join(path, "data.mdb");
    writeFileSync(file, damage(readFileSync(file)));
    const message = expect.stringContaining('Keep the directory, and see "A store is lost"');
    const refused = expect.objectContaining({ code: "QUORATE_STORE_CORRUPT", message });
    expect(() => [...openStore(path).range("")]).toThrow(refused);
  },
);

const coded = (code?: string | number): Error => Object.assign(new Error("x"), { code });
test.each([
  { name: "a name", error: coded("EACCES"), errno: "EACCES" },
  { name: "a number", error: coded(5), errno: "EIO" },
  { name: "a number of lmdb", error: coded(-30_796), errno: undefined },
  { name: "no code", error: coded(), errno: undefined },
])("recognizes a system error by $name", ({ error, errno }) => {
  expect(diskErrorOf(error)?.errno).toBe(errno);
});
