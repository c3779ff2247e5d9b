/** Tests against simulated PDU menus behind a real sshd. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { DeviceResult, FenceAction } from "@quorate/fencing-gateway";
import {
  afterAll,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
  vi,
} from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { type Sshd, startSshd } from "@quorate/fixtures/sshd";
import { createAdapters } from "../adapters.ts";

const OUTLETS = "1 node1 ON\n2 node2 ON\n3 node2b ON\n";
const MENU = join(import.meta.dirname, "../../../../libs/fixtures/src/fake-pdu-text-menu.ts");

const program = await findDebianProgram({ package: "openssh-server", name: "sshd" });

// Skipped without programs from Debian's archive
describe.runIf(program)("over SSH", () => {
  const adapters = createAdapters({ agentDirectories: [] });
  let dir: string;
  let table: string;
  let port: number;
  let sshd: Sshd;

  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "quorate-ssh-"));
    table = join(dir, "outlets");
    [port = 0] = await freePorts(1);
    // The menu type is read from a file, so that one sshd can serve all types.
    const cache = `NODE_COMPILE_CACHE=${process.env["NODE_COMPILE_CACHE"]}`;
    const node = `${cache} ${process.execPath} --disable-warning=ExperimentalWarning`;
    const command = `touch ${dir}/session; ${node} ${MENU} "$(cat ${dir}/kind)" ${table}`;
    sshd = await startSshd({ program: program!, dir: join(dir, "sshd"), port, command });
  });
  afterAll(async () => {
    await adapters.close();
    await sshd?.close();
    rmSync(dir, { recursive: true, force: true });
  });
  beforeEach(() => writeFileSync(table, OUTLETS));

  interface Given {
    readonly agent?: string;
    readonly plug?: string | null;
    readonly timeoutMs?: number;
    readonly parameters?: Record<string, string>;
  }

  function run(menu: string, action: FenceAction, given: Given = {}): Promise<DeviceResult> {
    writeFileSync(join(dir, "kind"), menu);
    const { agent = menu.startsWith("baytech") ? "baytech-rpc" : "apc-pdu-ssh" } = given;
    const { plug = "2", timeoutMs = 100_000 } = given;
    const login = { username: sshd.user, identity_file: sshd.keyFile, hostkey: sshd.hostKey };
    const parameters = { ip: "127.0.0.1", ipport: String(port), ...login, ...given.parameters };
    const device = { id: "pdu", agent, parameters };
    return adapters.run({ device, action, actionName: action, target: "node2", plug, timeoutMs });
  }

  test.each(["apc", "apc-cli", "baytech"])(
    "%s: status, off, status, on, list, monitor",
    async (menu) => {
      expect(await run(menu, "status")).toMatchObject({ kind: "done", powered: true });
      expect(await run(menu, "off")).toMatchObject({ kind: "done", detail: "accepted" });
      expect(readFileSync(table, "utf8")).toBe(OUTLETS.replace("node2 ON", "node2 OFF"));
      expect(await run(menu, "status")).toMatchObject({ kind: "done", powered: false });
      expect(await run(menu, "status", { plug: "2,3" }), "two supplies").toMatchObject({
        powered: true,
      });
      expect(await run(menu, "on")).toMatchObject({ kind: "done" });
      expect(readFileSync(table, "utf8")).toBe(OUTLETS);
      expect(await run(menu, "list", { plug: null })).toMatchObject({ targets: ["1", "2", "3"] });
      expect(await run(menu, "monitor", { plug: null })).toMatchObject({ kind: "done" });
    },
  );

  test("switches both outlets of a node by name", async () => {
    expect(await run("apc", "off", { plug: "node2,node2b" })).toMatchObject({ kind: "done" });
    expect(readFileSync(table, "utf8")).toBe("1 node1 ON\n2 node2 OFF\n3 node2b OFF\n");
  });

  test("times out if the menu stops responding", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const session = join(dir, "session");
    rmSync(session, { force: true });
    const result = run("apc-mute", "off", { timeoutMs: 3_000 });
    let hasEnded = false;
    void result.then(() => (hasEnded = true));
    while (!existsSync(session) && !hasEnded) await sleep(10);
    vi.advanceTimersByTime(3_000);
    expect(await result).toMatchObject({ kind: "unknown", detail: "no answer within 3000 ms" });
    expect(readFileSync(table, "utf8")).toBe(OUTLETS);
  });

  test.each<{ name: string; menu: string; given: Given; want: object }>([
    {
      name: "an outlet that is not there",
      menu: "apc",
      given: { plug: "9" },
      want: { kind: "failed", detail: "no outlet 9" },
    },
    {
      name: "another machine at the address",
      menu: "apc",
      given: { parameters: { hostkey: "SHA256:x" } },
      want: { kind: "failed", detail: "the host key does not match the hostkey parameter" },
    },
    {
      name: "a login that is refused",
      menu: "apc",
      given: { parameters: { identity_file: "", password: "topsecret" } },
      want: { kind: "failed", detail: "the login was refused" },
    },
    {
      name: "closed port",
      menu: "apc",
      given: { parameters: { ipport: "9" } },
      want: { kind: "failed", detail: "cannot be reached: ECONNREFUSED" },
    },
    {
      name: "no user",
      menu: "apc",
      given: { parameters: { username: "" } },
      want: { kind: "failed", detail: "username is missing" },
    },
  ])("$name", async ({ menu, given, want }) => {
    expect(await run(menu, "off", given)).toMatchObject(want);
    expect(readFileSync(table, "utf8")).toBe(OUTLETS);
  });

  test.each(["apc", "apc-cli"])("%s: rejects a name that two outlets share", async (menu) => {
    const twins = "1 node2 ON\n2 node2 ON\n3 1 ON\n";
    writeFileSync(table, twins);
    const refused = { kind: "failed", detail: "2 outlets have the name node2" };
    expect(await run(menu, "off", { plug: "node2" })).toMatchObject(refused);
    expect(await run(menu, "status", { plug: "node2" })).toMatchObject(refused);
    expect(readFileSync(table, "utf8")).toBe(twins);
    expect(await run(menu, "off", { plug: "1" }), "a number goes first").toMatchObject({
      kind: "done",
    });
    expect(readFileSync(table, "utf8")).toBe(twins.replace("1 node2 ON", "1 node2 OFF"));
  });

  test.each(["apc", "baytech"])("%s: rejects a missing or invalid plug", async (menu) => {
    const refused = { kind: "failed", detail: "missing or invalid plug" };
    for (const plug of [null, "", "2,", "0"]) {
      expect(await run(menu, "status", { plug })).toMatchObject(refused);
      expect(await run(menu, "off", { plug })).toMatchObject(refused);
    }
    expect(readFileSync(table, "utf8")).toBe(OUTLETS);
  });

  test("baytech: rejects outlet names", async () => {
    const refused = {
      kind: "failed",
      detail: "no outlet node2: this device takes only outlet numbers",
    };
    expect(await run("baytech", "off", { plug: "node2" })).toMatchObject(refused);
  });

  test("a stuck outlet accepts off but still reports on", async () => {
    expect(await run("apc-stuck", "off")).toMatchObject({ kind: "done" });
    expect(await run("apc-stuck", "status")).toMatchObject({ powered: true });
  });

  test("hybrid: falls back to SSH if SNMP does not answer", async () => {
    const deaf = { udpport: "9", snmp_timeout: "100ms", snmp_retries: "0", community: "private" };
    const given = { agent: "apc-pdu-hybrid", parameters: deaf };
    expect(await run("apc", "off", given)).toMatchObject({ kind: "done" });
    expect(readFileSync(table, "utf8")).toContain("2 node2 OFF");
  });
});
