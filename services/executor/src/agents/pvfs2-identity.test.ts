/** Checks which processes the PVFS2 agent takes for its server, and which aliases it accepts. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@quorate/fixtures/free-ports";
import { AGENT_PATH } from "@quorate/ocf";
import { runProcess, serveLines, silentLogger } from "@quorate/runtime";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";

const OCF = join(import.meta.dirname, "../../../../deploy/ocf");
const SERVER = join(OCF, "standin/pvfs2-standin-server");
const CHECK = join(OCF, "standin/pvfs2-standin-check");
const TIMEOUT_MS = 60_000;

let dir: string;
let port: number;

beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), "quorate-pvfs2-"));
  [port] = (await freePorts(1, "127.0.0.1")) as [number];
  writeFileSync(join(dir, "fs.conf"), section("s1", 1) + section("s2", 2));
});

afterEach(() => {
  for (const pid of processes()) process.kill(pid, "SIGKILL");
  rmSync(dir, { recursive: true, force: true });
});

function section(alias: string, at: number): string {
  return `<Aliases>\nAlias ${alias} tcp://127.0.0.${at}:${port}\n</Aliases>
<ServerOptions>\nServer ${alias}\nStorageSpace ${dir}/space${at}\n</ServerOptions>\n`;
}

/** Returns the processes that this test has started, which carry its directory. */
function processes(): number[] {
  const isOurs = (pid: string): boolean => {
    try {
      return readFileSync(`/proc/${pid}/environ`, "latin1").includes(`TEST_DIRECTORY=${dir}\0`);
    } catch {
      return false;
    }
  };
  return readdirSync("/proc").filter(isOurs).map(Number);
}

function execute(command: string, args: readonly string[], env: Record<string, string> = {}) {
  const all = { PATH: AGENT_PATH, TEST_DIRECTORY: dir, ...env };
  return runProcess({ command, args, env: all, cwd: dir, timeoutMs: TIMEOUT_MS }).result;
}

/** Settings in lower case are parameters, the others variables. */
type Settings = Readonly<Record<string, string>>;

/** Runs an action for server `at`. Returns its exit code and reason. */
async function act(
  at: number,
  task: string,
  more: Settings = {},
  agent = join(OCF, "quorate/PVFS2"),
) {
  const settings: Settings = {
    OCF_RESOURCE_INSTANCE: `daemon${at}`,
    OCF_RESKEY_CRM_meta_timeout: String(TIMEOUT_MS),
    OCF_RESKEY_CRM_meta_on_node: "node1",
    HA_RSCTMP: dir,
    fsconfig: join(dir, "fs.conf"),
    alias: `s${at}`,
    ip: `127.0.0.${at}`,
    port: String(port),
    daemon: SERVER,
    checkutil: CHECK,
    check_timeout: "30",
    ...more,
  };
  const env = Object.entries(settings).map(([name, value]) => [
    name.replace(/^(?=[a-z])/, "OCF_RESKEY_"),
    value,
  ]);
  const { code, stderr } = await execute(agent, [task], Object.fromEntries(env));
  expect(stderr, "a warning of Perl").not.toMatch(/ line \d+/);
  return `${code} ${/ocf-exit-reason:(.*)/.exec(stderr)?.[1] ?? ""}`.trim();
}

async function acts(at: number, tasks: string, more: Settings = {}): Promise<string> {
  const results = [];
  for (const task of tasks.split(" ")) results.push(await act(at, task, more));
  return results.join(" ");
}

async function answers(at: number): Promise<boolean> {
  const args = ["-h", `127.0.0.${at}`, "-f", "pvfs2-fs", "-p", String(port)];
  return (await execute(CHECK, args)).code === 0;
}

async function startByHand(line: string): Promise<void> {
  const commands = `${line} -f; ${line}`.replaceAll("SERVER", SERVER);
  expect(await execute("/bin/sh", ["-c", commands])).toMatchObject({ code: 0 });
}

function script(name: string, text: string): string {
  writeFileSync(join(dir, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  return join(dir, name);
}

test.each([
  "SERVER -a s1 $PWD/fs.conf",
  "SERVER fs.conf -a s1",
  "SERVER -p $PWD/other.pid -a s1 ./copy.conf",
  "perl SERVER -a s1 fs.conf",
  "OCF_RESOURCE_INSTANCE=daemon2 OCF_RESKEY_fsconfig=x OCF_RESKEY_alias=s2 SERVER -a s1 fs.conf",
])("a server that was started as `%s` is monitored and stopped", async (line) => {
  copyFileSync(join(dir, "fs.conf"), join(dir, "copy.conf"));
  await startByHand(line);
  expect(await acts(2, "monitor stop")).toBe("7 0");
  expect(await acts(1, "monitor status start")).toBe("0 0 0");
  expect(processes()).toHaveLength(1);
  expect(await acts(1, "stop monitor")).toBe("0 7");
  expect(processes()).toEqual([]);
});

test.each(["--alias s1", "--alias=s1", "--al s1", "-das1", "-da s1"])(
  "a server with the option %s is found before it listens",
  async (option) => {
    const program = join(dir, "pvfs2-server");
    writeFileSync(program, "#!/usr/bin/perl\n$| = 1; print 1; sleep 600", { mode: 0o755 });
    const server = spawn(program, [...option.split(" "), join(dir, "fs.conf")]);
    onTestFinished(() => void server.kill("SIGKILL"));
    await once(server.stdout, "data");
    expect(await act(2, "status")).toBe("7");
    expect(await act(1, "monitor")).toBe(
      `1 server ${server.pid} does not listen on 127.0.0.1:${port}`,
    );
    expect(await acts(1, "stop status")).toBe("0 7");
  },
);

test.each(["SERVER", "env -u PWD SERVER"])(
  "a server that was started as `%s` with a relative path is found although ip is wrong",
  async (program) => {
    await startByHand(`${program} -a s1 ./fs.conf`);
    const slip = { ip: "127.0.0.2" };
    expect(await acts(1, "monitor stop", slip)).toMatch(/^1 .* does not listen on .* 0$/);
    expect(processes()).toEqual([]);
  },
);

test.runIf(process.getuid?.() === 0)(
  "another user's imitation of the server is ignored",
  async () => {
    const imitation = `open my $name, ">", "/proc/self/comm"; syswrite $name, "pvfs2-server";
    syswrite STDOUT, "ready"; sleep 60`;
    const args = ["-e", imitation, "--", "-a", "s1", join(dir, "fs.conf")];
    const other = spawn("perl", args, { uid: 65_534, cwd: "/" });
    onTestFinished(() => void other.kill());
    await once(other.stdout, "data");
    expect(await acts(1, "status stop")).toBe("7 0");
    expect(other.signalCode).toBeNull();
  },
);

test("a server of PVFS2 2.6 is recognised by its own file", async () => {
  writeFileSync(join(dir, "fs.conf"), "");
  for (const at of [1, 2]) {
    writeFileSync(
      join(dir, `${at}.conf`),
      `HostID tcp://127.0.0.${at}:${port}\nStorageSpace ${dir}/${at}\n`,
    );
    await startByHand(`SERVER fs.conf ${at}.conf`);
  }
  const parameters = { alias: "", serverconfig: join(dir, "1.conf") };
  expect(await acts(1, "monitor stop monitor", parameters)).toBe("0 0 7");
  expect([await answers(1), await answers(2)]).toEqual([false, true]);
});

test("a server without an alias has that of its host", async () => {
  const alias = hostname().replace(/\..*/, "");
  writeFileSync(join(dir, "fs.conf"), section(alias, 1));
  await startByHand(`SERVER -a ${alias} fs.conf`);
  expect(await acts(1, "monitor stop monitor", { alias: "" })).toBe("0 0 7");
});

test.each([
  { name: "executes it", text: `exec ${SERVER} "$@"` },
  {
    name: "clears its environment",
    text: `exec env -i TEST_DIRECTORY=$TEST_DIRECTORY ${SERVER} "$@"`,
  },
  { name: "drops the pid file", text: `[ "$1" != -p ] || shift 2; exec ${SERVER} "$@"` },
  {
    name: "restarts it",
    text: `[ "$1" = -p ] || exec ${SERVER} "$@"; ${SERVER} -f "$@"\nwhile :; do ${SERVER} -d "$@"; done &`,
  },
])("a server whose wrapper $name is started and stopped", async ({ text }) => {
  const parameters = { daemon: script("wrapper", text) };
  expect(await acts(1, "start monitor stop monitor", parameters)).toBe("0 0 0 7");
  expect(processes()).toEqual([]);
});

test.each([
  { name: "one pid file", first: "pid", second: "pid" },
  { name: "pid files of which one begins with the other", first: "fs-10", second: "fs-1" },
])("two servers with $name leave each other alone", async ({ first, second }) => {
  const [one, two] = [{ pidfile: join(dir, first) }, { pidfile: join(dir, second) }];
  expect(await act(1, "start", one)).toBe("0");
  const running = processes();
  expect(await acts(2, "monitor stop start monitor", two)).toBe("7 0 0 0");
  expect(await act(1, "monitor", one)).toBe("0");
  expect(await acts(2, "stop stop", two)).toBe("0 0");
  expect(processes()).toEqual(running);
  expect(await acts(1, "monitor stop", one)).toBe("0 0");
  expect(processes()).toEqual([]);
});

test.each<Settings>([{ alias: "s1" }, { ip: "127.0.0.1" }, { OCF_RESOURCE_INSTANCE: "daemon1" }])(
  "a resource with its neighbour's %o does not stop that server",
  async (slip) => {
    await act(1, "start");
    expect(await acts(2, "monitor stop", slip)).toBe("7 0");
    expect(await answers(1)).toBe(true);
  },
);

test.each<Settings>([{ alias: "s2" }, { ip: "127.0.0.2" }, { OCF_RESOURCE_INSTANCE: "renamed" }])(
  "a running server is still stopped after a change to %o",
  async (change) => {
    await act(1, "start");
    expect(await act(1, "stop", change)).toBe("0");
    expect(processes()).toEqual([]);
  },
);

test("another file system's server with the same alias is left alone", async () => {
  mkdirSync(join(dir, "other"));
  writeFileSync(join(dir, "other/fs.conf"), section("s1", 2));
  await startByHand("cd $TEST_DIRECTORY/other; SERVER -a s1 fs.conf");
  expect(await acts(1, "monitor start stop")).toBe("7 0 0");
  expect(await answers(2)).toBe(true);
});

test("the server of another node on the same machine is left alone", async () => {
  await act(1, "start");
  const node2 = { OCF_RESKEY_CRM_meta_on_node: "node2", HA_RSCTMP: join(dir, "node2") };
  expect(await acts(1, "monitor stop", node2)).toBe("7 0");
  expect(await answers(1)).toBe(true);
});

test("a program that only has the server's arguments is left alone", async () => {
  const bystander = spawn("perl", ["-e", "sleep 600", "--", "-a", "s1", join(dir, "fs.conf")]);
  onTestFinished(() => void bystander.kill("SIGKILL"));
  writeFileSync(join(dir, "pvfs2-daemon1.pid"), `${bystander.pid}\n`);
  expect(await acts(1, "monitor stop")).toBe("7 0");
  expect([bystander.exitCode, bystander.signalCode]).toEqual([null, null]);
});

test("a stop needs neither the configuration, the storage nor an answer", async () => {
  await startByHand("SERVER -a s1 fs.conf");
  process.kill(processes()[0]!, "SIGSTOP");
  for (const name of ["fs.conf", "space1"]) rmSync(join(dir, name), { recursive: true });
  expect(await act(1, "stop", { checkutil: "/nowhere" })).toBe("0");
  expect(processes()).toEqual([]);
});

test("the neighbour's answer passes neither a monitor nor a start", async () => {
  await act(1, "start");
  process.kill(processes()[0]!, "SIGUSR1");
  await act(2, "start");
  const slip = { ip: "127.0.0.2" };
  const refusal = new RegExp(
    `^1 server \\d+ does not listen on 127.0.0.2:${port}, but on 127.0.0.1:`,
  );
  expect(await act(1, "monitor", slip)).toMatch(refusal);
  expect(await act(1, "stop", slip)).toBe("0");
  expect(await act(1, "start", slip)).toMatch(refusal);
  expect(await act(2, "monitor")).toBe("0");
});

test("a server on all addresses serves those of its node only, also by name", async () => {
  writeFileSync(join(dir, "fs.conf"), section("s1", 1).replace("127.0.0.1", "0.0.0.0"));
  expect(await acts(1, "start monitor", { ip: "localhost" })).toBe("0 0");
  const remote = { ip: "192.0.2.77", checkutil: "/bin/true" };
  expect(await act(1, "monitor", remote)).toMatch(/^1 .*does not listen on 192\.0\.2\.77:/);
});

/** Returns variables with which the agent runs the Perl `code` before it reads `$path` in /proc. */
function beforeReading(code: string): Settings {
  writeFileSync(
    join(dir, "Hook.pm"),
    `INIT {
      local $^W = 0;
      my $read = \\&main::proc_text;
      *main::proc_text = sub { my ($path) = @_; ${code}; $read->($path) };
    } 1;`,
  );
  return { PERL5OPT: `-I${dir} -MHook` };
}

/** Simulates a process that holds its mmap lock for longer than an action may take. */
function withLockedMemory(pid: number | undefined): Settings {
  return beforeReading(`sleep 20, exit 1 if $path =~ m{^${pid}/(cmdline|environ)}`);
}

test("a neighbour with locked memory blocks no action", async () => {
  await act(2, "start");
  const running = processes();
  const locked = withLockedMemory(running[0]);
  expect(await act(1, "monitor", locked)).toBe("7");
  expect(await acts(1, "start stop", locked)).toBe("0 0");
  expect(processes()).toEqual(running);
});

test("a server with locked memory is stopped only if its pid file and port agree", async () => {
  await act(1, "start");
  const locked = withLockedMemory(processes()[0]);
  expect(await act(2, "stop", { ...locked, ip: "127.0.0.1" })).toMatch(/^1 process \d+ may be/);
  expect(await answers(1)).toBe(true);
  expect(await act(1, "stop", locked)).toBe("0");
  expect(processes()).toEqual([]);
});

test("a server that daemonises during the search is stopped", async () => {
  const program = join(dir, "pvfs2-server");
  const text = "$SIG{USR1} = sub { exit if fork }; $| = 1; print 1; sleep 1 for 1 .. 600";
  writeFileSync(program, `#!/usr/bin/perl\n${text}`, { mode: 0o755 });
  const server = spawn(program, ["-a", "s1", join(dir, "fs.conf")], {
    env: { TEST_DIRECTORY: dir },
  });
  await once(server.stdout, "data");
  const forking = beforeReading(`if ($path eq "${server.pid}/stat" && kill "USR1", ${server.pid}) {
    select(undef, undef, undef, 0.01) while $read->($path) =~ /\\) [^Z]/;
  }`);
  expect(await act(1, "stop", forking)).toBe("0");
  expect(processes()).toEqual([]);
});

/** Returns variables for a fake policy-engine, to which /dev/shm is the disk of a new server. */
async function withDisk(): Promise<Settings> {
  const path = join(dir, "attributes.sock");
  const answer = async (line: string) =>
    line.startsWith("storage mounts") ? "ok /dev/shm" : "ok new";
  const engine = await serveLines({ path, answer, log: silentLogger });
  onTestFinished(() => engine.close());
  // The agent judges the place of the storage after a failed launch
  return { QUORATE_ATTRIBUTES: path, daemon: "/bin/false" };
}

test.each([
  { text: "Include DIR/more/*.conf", reason: "/elsewhere is not on a mounted file system" },
  { text: "Include more/s?.conf", reason: "/elsewhere is not on a mounted file system" },
  { text: "IncludePath DIR/more\nInclude s1.conf", reason: "/elsewhere is not on a mounted" },
  { text: "Include s1.conf", reason: "its paths are unknown" },
  { text: "Include DIR/none/*.conf", reason: "the server could not be launched" },
])("the place of the storage is judged after $text", async ({ text, reason }) => {
  mkdirSync(join(dir, "more"));
  writeFileSync(join(dir, "more/s1.conf"), "StorageSpace /elsewhere\n");
  writeFileSync(join(dir, "fs.conf"), `StorageSpace /dev/shm/s1\n${text.replace("DIR", dir)}\n`);
  expect(await act(1, "start", await withDisk())).toContain(reason);
});

test("a server is stopped that the agent started by hand with other spellings", async () => {
  mkdirSync(join(dir, "default"));
  const byHand = { HA_RSCTMP: join(dir, "default"), OCF_RESKEY_CRM_meta_on_node: "" };
  expect(await act(1, "start", { ...byHand, ip: "localhost", fsconfig: "fs.conf" })).toBe("0");
  expect(await acts(1, "monitor stop")).toBe("0 0");
  expect(processes()).toEqual([]);
});

test("another file system's server is left alone although ip is a host name", async () => {
  writeFileSync(join(dir, "other.conf"), section("s1", 2));
  await startByHand("SERVER -a s1 $PWD/other.conf");
  expect(await acts(1, "monitor stop", { ip: "localhost" })).toBe("7 0");
  expect(await answers(2)).toBe(true);
});

test("the place of the storage is judged by the host's section without an alias", async () => {
  writeFileSync(join(dir, "fs.conf"), section(hostname().replace(/\..*/, ""), 1));
  expect(await act(1, "start", { ...(await withDisk()), alias: "" })).toContain(
    `${dir}/space1 is not on a mounted file system`,
  );
});

test("the agent works through a symbolic link", async () => {
  const link = join(dir, "PVFS2");
  symlinkSync(join(OCF, "quorate/PVFS2"), link);
  expect([await act(1, "start", {}, link), await act(1, "stop", {}, link)]).toEqual(["0", "0"]);
});

test.each([
  { name: "another alias", text: "Alias s10 tcp://a:1", code: "2" },
  { name: "the alias in another case", text: "Alias S1 tcp://a:1", code: "2" },
  { name: "the alias in a comment", text: "# Alias s1 tcp://a:1\nServer s1", code: "2" },
  { name: "the alias in quotes", text: '\tALIAS\t"s1"\ttcp://a:1\r', code: "0" },
  { name: "the alias on a continued line", text: "Alias \\\n s1 tcp://a:1", code: "0" },
  { name: "an Include", text: "include more.conf", code: "0" },
])("validate-all of a file with $name exits with $code", async ({ text, code }) => {
  writeFileSync(join(dir, "fs.conf"), `<Aliases>\n${text}\n</Aliases>\n`);
  const [found, ...reason] = (await act(1, "validate-all")).split(" ");
  expect(found).toBe(code);
  if (code === "0") return;
  expect(reason.join(" ")).toContain("fs.conf on this node has no Alias s1");
  expect(await act(1, "start")).toBe(`1 ${reason.join(" ")}`);
});

test("a file with fewer servers than the cluster has starts none, but hinders no stop", async () => {
  const needing = (count: number): Settings => ({
    min_servers: String(count),
  });
  const count = readFileSync(join(dir, "fs.conf"), "utf8").match(/Alias /g)!.length;
  const reason = `is outdated: it has ${count} of ${count + 1} servers`;
  expect(await act(1, "validate-all", needing(count + 1))).toMatch(new RegExp(`^2 .*${reason}`));
  expect(await act(1, "start", needing(count + 1))).toMatch(new RegExp(`^1 .*${reason}`));
  expect(await answers(1)).toBe(false);
  expect(await acts(1, "start", needing(count))).toBe("0");
  expect(await acts(1, "monitor stop monitor", needing(count + 1))).toBe("0 0 7");
});
