/** Installs a minimal fake package into a temporary root directory. */
import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { spawn } from "node:child_process";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type Installed, installPrevious, installVersion } from "./install-version.ts";
import { type InstallPaths, installPaths } from "./install-paths.ts";

let root: string;
let paths: InstallPaths;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "quorate-install-"));
  paths = installPaths(root);
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

function write(path: string, text: string, mode = 0o644): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  chmodSync(path, mode);
}

const PROGRAMS = ["policy-engine", "membership", "executor", "fencing-gateway", "notifier"];

/** Creates a fake package, with `text` in its files to identify the version. */
function makePackage(text: string, directory = join(root, "new")): string {
  rmSync(directory, { recursive: true, force: true });
  write(join(directory, "package.json"), `{"version":"1.0.0"}`);
  for (const name of PROGRAMS) {
    const program = `#!/bin/sh\necho "quorate-${name} cannot start (" >&2\nexit 78\n`;
    write(join(directory, "bin", `quorate-${name}`), program, 0o755);
  }
  write(join(directory, "dist/quorate.js"), text);
  write(join(directory, "dist/man/quorate.1"), text);
  write(join(directory, "node_modules/lmdb/index.js"), "");
  write(join(directory, "deploy/ocf/quorate/Agent"), `#!/bin/sh\necho ${text}\n`, 0o755);
  write(join(directory, "deploy/systemd/quorate-a.service"), `# ${text}\n`);
  write(join(directory, "deploy/systemd/quorate-b.service"), "# always the same\n");
  return directory;
}

const options = (): Parameters<typeof installPrevious>[0] => ({ paths, printProgress: () => {} });
const install = (text: string): Promise<Installed> => installVersion(makePackage(text), options());
const used = (): string => readFileSync(join(paths.current, "dist/quorate.js"), "utf8");
const unit = (name: string): string => readFileSync(join(paths.units, name), "utf8");
const versions = (): string[] =>
  readdirSync(paths.versions).filter(
    (name) => !lstatSync(join(paths.versions, name)).isSymbolicLink(),
  );

test("the first install creates the links, units and commands", async () => {
  const installed = await install("one");
  expect(installed).toMatchObject({ before: null, removed: [], foreignFiles: [] });
  expect(installed.units).toEqual({
    changed: ["quorate-a.service", "quorate-b.service"],
    edited: [],
  });
  expect(used()).toBe("one");
  expect(readlinkSync(paths.current)).toBe(`quorate-versions/${installed.version}`);
  expect(readlinkSync(paths.agents)).toBe("/usr/lib/quorate/deploy/ocf");
  expect(readlinkSync(join(paths.commands, "quorate"))).toBe("/usr/lib/quorate/bin/quorate");
  expect(readlinkSync(join(paths.manuals, "man1/quorate.1"))).toBe(
    "/usr/lib/quorate/dist/man/quorate.1",
  );
  expect(readFileSync(paths.completions.bash, "utf8")).toContain("complete -F _quorate quorate");
  expect(readFileSync(paths.completions.zsh, "utf8")).toMatch(/^#compdef quorate\n/);
});

test("replaces an old Quorate completion script but keeps a foreign one", async () => {
  write(paths.completions.bash, "complete -W mine quorate\n");
  write(paths.completions.zsh, "#compdef quorate\n# Completion of quorate, of a former version\n");
  const { foreignFiles } = await install("one");
  expect(foreignFiles).toEqual([paths.completions.bash]);
  expect(readFileSync(paths.completions.bash, "utf8")).toBe("complete -W mine quorate\n");
  expect(readFileSync(paths.completions.zsh, "utf8")).toContain("_quorate()");
});

test("an upgrade keeps the previous version for rollback and removes older ones", async () => {
  await install("one");
  const second = await install("two");
  expect([used(), unit("quorate-a.service"), second.units]).toEqual([
    "two",
    "# two\n",
    { changed: ["quorate-a.service"], edited: [] },
  ]);
  await installPrevious(options());
  expect([used(), unit("quorate-a.service")]).toEqual(["one", "# one\n"]);
  await installPrevious(options());
  expect([used(), unit("quorate-a.service")]).toEqual(["two", "# two\n"]);
  const third = await install("three");
  expect(third.removed).toHaveLength(1);
  expect(versions().toSorted()).toEqual([second.version, third.version].toSorted());
  expect(await install("three")).toMatchObject({ before: null, units: { changed: [] } });
  expect(readFileSync(join(paths.previous, "dist/quorate.js"), "utf8")).toBe("two");
});

test("a version that a process uses is kept", async () => {
  const { version } = await install("one");
  const cwd = join(paths.versions, version);
  const process = spawn("sleep", ["60"], { cwd });
  try {
    await install("two");
    expect((await install("three")).removed).toEqual([]);
    expect(existsSync(cwd)).toBe(true);
  } finally {
    process.kill();
  }
});

test.each([
  { name: "a symlink to npm's directory", isLink: true },
  { name: "a plain directory", isLink: false },
])("replaces an installation that is $name, and can roll back to it", async ({ isLink }) => {
  const directory = isLink ? join(root, "usr/local/lib/node_modules/quorate") : paths.current;
  makePackage("old", directory);
  if (isLink) {
    mkdirSync(dirname(paths.current), { recursive: true });
    symlinkSync(directory, paths.current);
  }
  mkdirSync(paths.commands, { recursive: true });
  symlinkSync("../lib/node_modules/quorate/bin/quorate", join(paths.commands, "quorate"));
  write(join(paths.commands, "quorate-node"), "somebody's");
  const [tools = ""] = paths.tools;
  mkdirSync(tools, { recursive: true });
  symlinkSync("/usr/local/lib/node_modules/quorate/bin/quorate", join(tools, "crm_mon"));
  symlinkSync("/usr/sbin/crm_mon", join(tools, "another"));
  for (const name of ["quorate-a.service", "quorate-b.service"]) {
    write(join(paths.units, name), readFileSync(join(directory, "deploy/systemd", name), "utf8"));
  }
  const installed = await install("new");
  expect([used(), installed.units.changed]).toEqual(["new", ["quorate-a.service"]]);
  expect(readlinkSync(join(paths.commands, "quorate"))).toBe("/usr/lib/quorate/bin/quorate");
  expect(readlinkSync(join(tools, "crm_mon"))).toBe("/usr/lib/quorate/bin/quorate");
  expect(readlinkSync(join(tools, "another"))).toBe("/usr/sbin/crm_mon");
  expect(installed.foreignFiles).toEqual([join(paths.commands, "quorate-node")]);
  if (isLink) expect(realpathSync(paths.previous)).toBe(realpathSync(directory));
  await installPrevious(options());
  expect([used(), unit("quorate-a.service")]).toEqual(["old", "# old\n"]);
});

test("/usr/lib/quorate exists at every moment of a switch", async () => {
  makePackage("old", paths.current);
  const script = `while :; do [ -e ${paths.current}/dist/quorate.js ] || echo gone; done`;
  const watcher = spawn("sh", ["-c", script]);
  let said = "";
  watcher.stdout.on("data", (text) => (said += text));
  for (const text of ["one", "two", "three"]) await install(text);
  for (let count = 0; count < 100; count += 1) await installPrevious(options());
  watcher.kill();
  expect(said).toBe("");
});

test("saves locally edited units", async () => {
  await install("one");
  write(join(paths.units, "quorate-a.service"), "# mine\n");
  write(join(paths.units, "quorate-b.service"), "# mine too\n");
  const { units } = await install("two");
  expect(units.edited).toEqual(["quorate-a.service", "quorate-b.service"]);
  expect([unit("quorate-a.service"), unit("quorate-a.service.old")]).toEqual([
    "# two\n",
    "# mine\n",
  ]);
});

test("rejects a version that cannot run, is incomplete or was modified", async () => {
  const { version } = await install("one");
  const broken = makePackage("two");
  write(
    join(broken, "bin/quorate-executor"),
    "#!/bin/sh\necho no such module >&2; exit 1\n",
    0o755,
  );
  await expect(installVersion(broken, options())).rejects.toThrow(
    "nothing was changed, because quorate-executor of this version does not run here: no such module",
  );
  rmSync(join(broken, "node_modules"), { recursive: true });
  await expect(installVersion(broken, options())).rejects.toThrow("is not the npm package");
  write(join(paths.versions, version, "dist/quorate.js"), "damaged");
  await expect(install("one")).rejects.toThrow("was modified after installation");
  await expect(installPrevious(options())).rejects.toThrow("there is no version to go back to");
  expect(readlinkSync(paths.current)).toContain(version);
});

test("needrestart is told to leave the services alone, if it is installed", async () => {
  const directory = makePackage("one");
  write(join(directory, "deploy/host/needrestart.conf"), "rule\n");
  await installVersion(directory, options());
  expect(existsSync(paths.needrestart)).toBe(false);
  write(join(paths.needrestart, "../README"), "");
  await installVersion(directory, options());
  expect(readFileSync(paths.needrestart, "utf8")).toBe("rule\n");
});
