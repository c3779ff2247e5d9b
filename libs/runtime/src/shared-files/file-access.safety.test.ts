/** The operations on shared files, in their real child process. */
import { execFileSync } from "node:child_process";
import fs, {
  chmodSync,
  chownSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { FileAccess } from "./file-access.ts";
import { FILE_OPERATIONS } from "./file-operations.ts";
import { resolveLinks } from "./safe-directory.ts";

vi.setConfig({ testTimeout: 60_000 });

const id = (...args: string[]): string => String(execFileSync("id", args)).trim();
const access = new FileAccess(60_000);
let top: string;
let path: string;
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), "quorate-files-"));
  chmodSync(top, 0o755);
  path = join(top, "shop.conf");
});
afterEach(() => rmSync(top, { recursive: true }));
afterAll(() => access.close());

function wanted(user: string = id("-un")) {
  const names = { owner: user, group: id("-gn", user) };
  return { path, content: btoa("new"), mode: 0o640, makesDirectory: false, ...names };
}

const read = () => access.perform(path, "read", path);
const replace = (found: string | null, user?: string) =>
  access.perform(path, "replace", { file: wanted(user), found });
const failure = (text: string) => ({ ok: false, error: expect.stringContaining(text) });

async function fingerprint(): Promise<string> {
  const result = await read();
  if (!result.ok) throw new Error(result.error);
  return result.value!.fingerprint;
}

test("a file that has changed or appeared since the comparison is not replaced", async () => {
  writeFileSync(path, "old");
  const found = await fingerprint();
  writeFileSync(path, "edit");
  expect([await replace(found), await replace(null)]).toMatchObject([
    { value: false },
    { value: false },
  ]);
  expect([readFileSync(path, "utf8"), readdirSync(top)]).toEqual(["edit", ["shop.conf"]]);
  expect(await replace(await fingerprint())).toEqual({ ok: true, value: true });
  expect([readFileSync(path, "utf8"), readdirSync(top)]).toEqual(["new", ["shop.conf"]]);
});

test("an edit between the last comparison and the rename is put back", async () => {
  writeFileSync(path, "old");
  const found = await fingerprint();
  const rename = fs.renameSync;
  const spy = vi.spyOn(fs, "renameSync").mockImplementationOnce((from, to) => {
    writeFileSync(path, "edit");
    rename(from, to);
  });
  syncBuiltinESMExports();
  try {
    expect(FILE_OPERATIONS.replace({ file: wanted(), found })).toBe(false);
  } finally {
    spy.mockRestore();
    syncBuiltinESMExports();
  }
  expect([readFileSync(path, "utf8"), readdirSync(top)]).toEqual(["edit", ["shop.conf"]]);
});

test("a comparison removes the temporary files of a crash", async () => {
  for (const kind of ["new", "old"]) writeFileSync(join(top, `.shop.conf.quorate-${kind}~`), "");
  expect(await access.perform(path, "compare", wanted())).toMatchObject({ value: { found: null } });
  expect(readdirSync(top)).toEqual([]);
});

test("no link in a sticky directory is followed, since anyone can move root's there", async () => {
  chmodSync(top, 0o1777);
  symlinkSync(join(top, "elsewhere"), join(top, "link"));
  path = join(top, "link", "shop.conf");
  expect(await access.perform(path, "locate", { path, others: [] })).toEqual(failure("redirect"));
});

test("a link that is replaced before its check does not decide the path", () => {
  const link = join(top, "link");
  symlinkSync(join(top, "unchecked"), link);
  const replaceLink = (): void => {
    rmSync(link);
    symlinkSync(join(top, "checked"), link);
  };
  expect(resolveLinks(link, replaceLink)).toBe(join(top, "checked"));
});

test("the refusal of a symbolic link names the target to push", async () => {
  symlinkSync("available/shop", path);
  expect(await read()).toEqual(failure(`Push its target, ${join(top, "available", "shop")}`));
});

test("the longest name can be written", async () => {
  path = join(top, "ü".repeat(127));
  expect(await replace(null)).toEqual({ ok: true, value: true });
});

test("an operation that takes too long fails, and the next one has a new process", async () => {
  const impatient = new FileAccess(1);
  expect(await impatient.perform(path, "read", path)).toEqual(failure("does not answer"));
  expect(await impatient.perform(top, "read", top)).toEqual(failure("does not answer"));
  await impatient.close();
});

// Skipped without root
describe.runIf(process.getuid?.() === 0)("in a directory of another account", () => {
  const [uid, gid] = [Number(id("-u", "nobody")), Number(id("-g", "nobody"))];
  let theirs: string;
  let rootOnly: string;
  beforeEach(() => {
    theirs = join(top, "theirs");
    mkdirSync(theirs, 0o755);
    chownSync(theirs, uid, gid);
    mkdirSync(join(top, "private"), 0o700);
    rootOnly = join(top, "private", "shop.conf");
    writeFileSync(rootOnly, "root's", { mode: 0o600 });
    path = join(theirs, "shop.conf");
  });
  afterEach(() => expect(readFileSync(rootOnly, "utf8")).toBe("root's"));

  test("its file is written, and afterwards root's can be read again", async () => {
    chmodSync(theirs, 0o2770);
    expect(await replace(null, "nobody")).toEqual({ ok: true, value: true });
    expect(statSync(path)).toMatchObject({ uid, gid });
    expect(await access.perform(rootOnly, "read", rootOnly)).toMatchObject({ ok: true });
  });

  test("no file of root's is written", async () => {
    expect(await replace(null, "root")).toEqual(failure("nobody can change its directory"));
    writeFileSync(path, "", { mode: 0o644 });
    expect(await read()).toMatchObject({
      value: { flaw: expect.stringContaining("chown nobody") },
    });
  });

  test("a group that the account cannot set is a flaw, unless the directory gives it", async () => {
    const file = { ...wanted("nobody"), group: "root" };
    const write = () => access.perform(path, "replace", { file, found: null });
    const why = "nobody can change its directory, and so must be in its group";
    expect(await write()).toEqual(failure(why));
    chownSync(theirs, uid, 0);
    chmodSync(theirs, 0o2755);
    expect(await write()).toEqual({ ok: true, value: true });
    expect(await read()).toMatchObject({ value: { flaw: "" } });
    chmodSync(theirs, 0o755);
    expect(await read()).toMatchObject({ value: { flaw: expect.stringContaining(why) } });
  });

  test("a directory of root's below it is used with the account's rights", async () => {
    mkdirSync(join(theirs, "conf.d"), 0o755);
    path = join(theirs, "conf.d", "shop.conf");
    expect(await replace(null, "nobody")).toEqual(failure("permission denied for nobody"));
  });

  test("a hard link to a file of root's cannot be read", async () => {
    linkSync(rootOnly, path);
    expect(await read()).toEqual(failure("permission denied"));
    expect(await replace("any", "nobody")).toEqual(failure("permission denied"));
  });

  test("a symbolic link is followed neither as the file nor as the temporary file", async () => {
    symlinkSync(rootOnly, path);
    expect(await read()).toEqual(failure("symbolic link"));
    rmSync(path);
    symlinkSync(rootOnly, join(theirs, ".shop.conf.quorate-new~"));
    expect(await replace(null, "nobody")).toEqual({ ok: true, value: true });
  });

  test("a linked directory is refused, also if it appears after the check", async () => {
    symlinkSync(join(top, "private"), join(theirs, "conf.d"));
    path = join(theirs, "conf.d", "shop.conf");
    expect(await access.perform(path, "locate", { path, others: [] })).toEqual(failure("redirect"));
    expect(await read()).toEqual(failure("not a directory"));
    expect(await replace(null, "nobody")).toEqual(failure("not a directory"));
  });

  test("a FIFO, a device and a huge file are neither read nor replaced", async () => {
    const kinds = [
      { make: ["mkfifo", path], why: "not a regular file" },
      { make: ["ln", "-s", "/dev/zero", path], why: "symbolic link" },
      { make: ["truncate", "-s", "1T", path], why: "larger than 16 MiB" },
    ];
    for (const { make, why } of kinds) {
      execFileSync(make[0]!, make.slice(1));
      expect([await read(), await replace("any", "nobody")]).toEqual([failure(why), failure(why)]);
      rmSync(path);
      expect(readdirSync(theirs)).toEqual([]);
    }
  });

  test("a hard link in place of a temporary file is not written through", async () => {
    for (const kind of ["new", "old"])
      linkSync(rootOnly, join(theirs, `.shop.conf.quorate-${kind}~`));
    expect(await replace(null, "nobody")).toEqual({ ok: true, value: true });
    expect(statSync(rootOnly)).toMatchObject({ uid: 0, nlink: 1 });
  });

  test("a directory that it makes in a sticky one gets no file of root's", async () => {
    chmodSync(top, 0o1777);
    const file = { ...wanted("root"), makesDirectory: true };
    expect(await access.perform(path, "replace", { file, found: null })).toEqual(
      failure("must own"),
    );
    expect(readdirSync(theirs)).toEqual([]);
  });

  test("a directory that is exchanged for a link during writes redirects none", async () => {
    const inner = join(theirs, "conf.d");
    mkdirSync(inner);
    chownSync(inner, uid, gid);
    const open = join(top, "open");
    mkdirSync(open);
    chownSync(open, uid, gid);
    symlinkSync(open, join(theirs, "link"));
    const rotate = (): void => {
      renameSync(inner, join(theirs, "aside"));
      renameSync(join(theirs, "link"), inner);
      renameSync(join(theirs, "aside"), join(theirs, "link"));
    };
    const timer = setInterval(rotate, 1);
    const outcomes = new Set<boolean>();
    try {
      for (let round = 0; round < 100 || outcomes.size < 2; round++) {
        path = join(inner, `${round}.conf`);
        outcomes.add((await replace(null, "nobody")).ok);
      }
    } finally {
      clearInterval(timer);
    }
    expect(readdirSync(open)).toEqual([]);
  });

  test("a second account below it is refused", async () => {
    mkdirSync(join(theirs, "conf.d"), 0o755);
    chownSync(join(theirs, "conf.d"), Number(id("-u", "daemon")), 0);
    path = join(theirs, "conf.d", "shop.conf");
    expect(await read()).toEqual(failure("several accounts"));
  });
});
