/**
 * Tests with a fake agent that follows the FenceAgentAPI and stores each plug's power state in a
 * file.
 */
import { existsSync } from "node:fs";
import { chmod, copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DeviceResult, FenceAction } from "@quorate/fencing-gateway";
import { afterAll, beforeAll, expect, test } from "vitest";
import { startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import { createFenceAgents } from "./fence-agent.ts";

const AGENT = `#!/bin/sh
# Test fence agent: key=value on stdin; plug state in $state/<plug>.
while IFS='=' read -r key value; do case "$key" in action|port|outlet|state|nodename|behave|passwd|*_timeout) eval "$key=\\$value";; esac; done
port="\${port:-$outlet}"
case "$0" in *_snmp) port="\${port%%,*}";; esac # like Debian's agents, use only the first outlet
echo "$action $port $nodename" >> "$state/calls"
case "$behave" in
  hang) sleep 60;;
  fail) echo "Unable to connect with $passwd" >&2; exit 1;;
  endless) printf '%s%016380d' "$passwd" 0 >&2; exit 1;;
  crash) kill -9 $$;;
  silentpdu) printf "ERROR: Returned 1: Timeout: No Response from 10.0.0.5\\r\\n\\n\\nERROR: Please use '-h' for usage\\n\\n" >&2; exit 1;;
  noprogram) printf "ERROR: Cannot run command snmpget -c 'fromscript' 10.0.0.5\\n\\nERROR: Please use '-h' for usage\\n\\n" >&2; exit 1;;
  limits) echo "$PCMK_service/$login_timeout/$shell_timeout/$power_timeout" >&2; exit 1;;
  warns) printf 'ERROR: Connection timed out\\n/usr/sbin/fence_test:7: DeprecationWarning: pipes is deprecated\\n  from pipes import quote\\n' >&2; exit 1;;
  logs) echo "2026-01-02 03:04:05,678 ERROR: Failed: Connection lost" >&2; exit 1;;
  usage) echo "fence_test: cannot open file" >&2; exit 2;;
esac
case "$action" in
  off|on) echo "$action" > "$state/$port";;
  status) [ "$(cat "$state/$port" 2>/dev/null)" = off ] && { [ "$behave" = silent ] || echo "Status: OFF"; exit 2; }; echo "Status: ON";;
  list) [ "$behave" = v1 ] && exit 0
    [ "$behave" = many ] && { seq -f 'node%g,4dea22b3-1d52-d8f3-2516-782e98ab3fa0' 1 1000; exit 0; }
    [ "$behave" = nowhere ] && { echo "4,No Such Object available on this agent at this OID"; exit 0; }
    [ "$behave" = nolist ] && { echo "NOTICE: List option is not working on this device yet"; exit 0; }; printf '1,node1\\n2,node2\\n';;
  monitor) ;;
  *) exit 1;;
esac
`;

let directory: string;
let adapter: ReturnType<typeof createFenceAgents>;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-fence-agent-"));
  await writeFile(join(directory, "fence_test"), AGENT);
  await chmod(join(directory, "fence_test"), 0o755);
  await writeFile(join(directory, "fence_broken"), "#!/nonexistent/interpreter\n");
  await chmod(join(directory, "fence_broken"), 0o755);
  adapter = createFenceAgents({ directories: ["/nonexistent", directory] });
});
afterAll(() => rm(directory, { recursive: true }));

function run(
  action: FenceAction,
  given: {
    agent?: string;
    parameters?: Record<string, string>;
    plug?: string;
    timeoutMs?: number;
    actionName?: string;
  } = {},
): Promise<DeviceResult> {
  const parameters = {
    state: directory,
    passwd: "topsecret",
    pcmk_host_map: "node2:2",
    ...given.parameters,
  };
  return adapter.run({
    device: { id: "d", agent: given.agent ?? "fence_test", parameters },
    action,
    actionName: given.actionName ?? action,
    target: "node2",
    plug: given.plug ?? "2",
    timeoutMs: given.timeoutMs ?? 60_000,
  });
}

test("runs each action and passes parameters, plug and node name", async () => {
  expect(await run("off")).toMatchObject({ kind: "done", powered: null });
  expect(await run("status")).toMatchObject({ kind: "done", powered: false });
  expect(await run("on")).toMatchObject({ kind: "done" });
  expect(await run("status")).toMatchObject({ kind: "done", powered: true });
  expect(await run("list")).toMatchObject({ kind: "done", targets: ["1", "2"] });
  expect(await run("monitor")).toMatchObject({ kind: "done" });
  expect((await readFile(join(directory, "calls"), "utf8")).split("\n").slice(0, 2)).toEqual([
    "off 2 node2",
    "status 2 node2",
  ]);
});

test.each([
  {
    name: "exit 1 is unverified, and the output is reported with the password masked",
    behave: "fail",
    want: { kind: "unverified", detail: "exit 1: Unable to connect with ***" },
  },
  {
    name: "reports the error, not the usage hint after it",
    behave: "silentpdu",
    want: {
      kind: "unverified",
      detail: "exit 1: ERROR: Returned 1: Timeout: No Response from 10.0.0.5",
    },
  },
  {
    name: "a command that could not be run is named without its passwords",
    behave: "noprogram",
    want: { kind: "unverified", detail: "exit 1: ERROR: Cannot run command snmpget" },
  },
  {
    name: "an error is reported without the time of the agent's log",
    behave: "logs",
    want: { kind: "unverified", detail: "exit 1: ERROR: Failed: Connection lost" },
  },
  { name: "killed by a signal: unknown", behave: "crash", want: { kind: "unknown" } },
  {
    name: "timeout: unknown",
    behave: "hang",
    timeoutMs: 150,
    want: { kind: "unknown", detail: "fence_test killed after 150 ms" },
  },
])("off: $name", async ({ behave, want, timeoutMs }) => {
  expect(
    await run("off", { parameters: { behave }, ...(timeoutMs === undefined ? {} : { timeoutMs }) }),
  ).toMatchObject(want);
});

test("leaks no part of a password from truncated output", async () => {
  expect(await run("off", { parameters: { behave: "endless" } })).toMatchObject({
    detail: expect.stringMatching(/^exit 1: 0+$/),
  });
});

test('status: exit 2 means off only if the agent prints "off" or nothing', async () => {
  await run("off");
  expect(await run("status", { parameters: { behave: "silent" } })).toMatchObject({
    kind: "done",
    powered: false,
  });
  expect(await run("status", { parameters: { behave: "usage" } })).toMatchObject({
    kind: "unverified",
  });
  expect(await run("status", { parameters: { behave: "fail" } })).toMatchObject({
    kind: "unverified",
  });
  const blank = await run("status", { parameters: { behave: "fail", passwd: "topsecret " } });
  expect(blank.detail).toBe("exit 1: Unable to connect with ***");
});

test("reads a list of a thousand machines without truncating it", async () => {
  const result = await run("list", { parameters: { behave: "many" } });
  expect(result.kind === "done" && [result.targets.length, result.targets[0]]).toEqual([
    1_000,
    "node1",
  ]);
});

test("fails list for an agent that does not support it", async () => {
  expect(await run("list", { parameters: { behave: "nolist" } })).toMatchObject({
    kind: "failed",
    detail: "fence_test does not support list",
  });
});

test.each([
  { agent: "fence_apc_snmp", missing: "9" },
  { agent: "fence_emerson", missing: "1.1.9" },
  { agent: "fence_cisco_mds", missing: "fc1/9" },
])("$agent: does not trust off for an outlet that does not exist", async ({ agent, missing }) => {
  await copyFile(join(directory, "fence_test"), join(directory, agent));
  await mkdir(join(directory, "fc1"), { recursive: true }); // where the state of fc1/9 is kept
  const ask = (action: FenceAction, plug: string, behave = ""): Promise<DeviceResult> =>
    run(action, { agent, plug, parameters: { behave } });
  for (const plug of ["2", "4", missing]) await ask("off", plug);
  expect(await ask("status", "2")).toMatchObject({ kind: "done", powered: false });
  const refused = { kind: "failed", detail: `no outlet ${missing}` };
  expect(await ask("status", missing)).toMatchObject(refused);
  expect(await ask("status", "4", "nowhere"), "the device has no outlets at all").toMatchObject({
    kind: "failed",
  });
});

test.each([
  { name: "pcmk_host_map", parameters: { pcmk_host_map: "node2:2,3" } },
  { name: "port", parameters: { port: "2,3" } },
])("fence_apc_snmp: switches and reads both outlets given in $name", async ({ parameters }) => {
  await copyFile(join(directory, "fence_test"), join(directory, "fence_apc_snmp"));
  const given = { ...(parameters as Record<string, string>), behave: "v1" };
  const ask = (action: FenceAction): Promise<DeviceResult> =>
    run(action, { agent: "fence_apc_snmp", plug: "2,3", parameters: given });
  const power = (plug: string): Promise<string> => readFile(join(directory, plug), "utf8");
  expect(await ask("on")).toMatchObject({ kind: "done" });
  expect([await power("2"), await power("3")]).toEqual(["on\n", "on\n"]);
  await writeFile(join(directory, "2"), "off\n");
  expect(await ask("status")).toMatchObject({ kind: "done", powered: true });
  expect(await ask("off")).toMatchObject({ kind: "done" });
  expect([await power("2"), await power("3")]).toEqual(["off\n", "off\n"]);
  expect(await ask("status")).toMatchObject({ kind: "done", powered: false });
});

test("fence_xvm: lists machines by name and does not report an unknown machine as off", async () => {
  const uuid = "4dea22b3-1d52-d8f3-2516-782e98ab3fa0";
  // Like fence_virtd, this agent reports an unknown machine as off and fails to switch it.
  const agent = `#!/bin/sh
while IFS='=' read -r key value; do case "$key" in action|port) eval "$key=\\$value";; esac; done
case "$action $port" in
  "list ") printf '%-32s %s %s\\n' node1 4dea22b3-1d52-d8f3-2516-782e98ab3fa1 on node2 ${uuid} off;;
  "status node1") echo "Status: ON";;
  status*) echo "Status: OFF"; exit 2;;
  *) echo "Operation failed" >&2; exit 1;;
esac
`;
  await writeFile(join(directory, "fence_xvm"), agent, { mode: 0o755 });
  const ask = (action: FenceAction, plug: string): Promise<DeviceResult> =>
    run(action, { agent: "fence_xvm", plug });
  const question = { action: "list", actionName: "list", target: null, plug: null } as const;
  const device = { id: "d", agent: "fence_xvm", parameters: {} };
  expect(await adapter.run({ device, ...question, timeoutMs: 60_000 })).toMatchObject({
    targets: ["node1", "node2"],
    list: expect.arrayContaining([{ plug: "node2", alias: uuid }]),
  });
  expect(await ask("status", "node1")).toMatchObject({ kind: "done", powered: true });
  expect(await ask("status", "node2")).toMatchObject({ kind: "done", powered: false });
  expect(await ask("status", uuid.toUpperCase())).toMatchObject({ kind: "done", powered: false });
  expect(await ask("status", "other")).toMatchObject({
    kind: "failed",
    detail: "no virtual machine other",
  });
});

test.each([
  { name: "no such agent", given: { agent: "fence_none" }, detail: /no fence agent fence_none/ },
  {
    name: "a path as the agent name",
    given: { agent: "fence_../../bin/sh" },
    detail: /no fence agent/,
  },
  {
    name: "an agent that cannot be started",
    given: { agent: "fence_broken" },
    detail: /could not be started/,
  },
  {
    name: "a value that would add a parameter",
    given: { parameters: { state: "x\naction=on" } },
    detail: /line break/,
  },
])("$name: failed", async ({ given, detail }) => {
  const result = await run("off", given as { agent?: string; parameters?: Record<string, string> });
  expect(result.kind).toBe("failed");
  expect(result.detail).toMatch(detail);
});

test("pcmk_host_argument selects the parameter that carries the plug", async () => {
  expect(
    await run("off", { parameters: { pcmk_host_argument: "outlet" }, plug: "7" }),
  ).toMatchObject({ kind: "done" });
  expect((await readFile(join(directory, "calls"), "utf8")).trimEnd().split("\n").at(-1)).toBe(
    "off 7 node2",
  );
});

// Skipped without an installed fence_apc_snmp
test.runIf(existsSync("/usr/sbin/fence_apc_snmp"))(
  "Debian's unmodified fence_apc_snmp switches an SNMPv3 PDU",
  async () => {
    const pdu = await startPduEmulator({
      outlets: [{ number: 2, name: "node2" }],
      users: [{ name: "apc", authProtocol: "md5", authKey: "apcapcapc" }],
    });
    const agents = createFenceAgents({ directories: ["/usr/sbin"] });
    const parameters = {
      ip: pdu.address,
      ipport: String(pdu.port),
      snmp_version: "3",
      username: "apc",
      password: "apcapcapc",
      snmp_auth_prot: "MD5",
      snmp_sec_level: "authNoPriv",
      power_wait: "0",
    };
    const ask = (action: FenceAction): Promise<DeviceResult> =>
      agents.run({
        device: { id: "d", agent: "fence_apc_snmp", parameters },
        action,
        actionName: action,
        target: "node2",
        plug: "2",
        timeoutMs: 60_000,
      });
    expect(await ask("status")).toMatchObject({ kind: "done", powered: true });
    expect(await ask("off")).toMatchObject({ kind: "done" });
    expect(await ask("status")).toMatchObject({ kind: "done", powered: false });
    expect(pdu.state()[2]).toBe(false);
    await pdu.close();
  },
);

test.each([
  { name: "none is set", parameters: {}, want: "pacemaker-fenced///" },
  { name: "one is set", parameters: { power_timeout: "40" }, want: "/0/0/40" },
  { name: "the device keeps them", parameters: { disable_timeout: "false" }, want: "///" },
])("removes the agent's default time limits: $name", async ({ parameters, want }) => {
  await copyFile(join(directory, "fence_test"), join(directory, "fence_wti"));
  const given = { agent: "fence_wti", parameters: { behave: "limits", ...parameters } };
  const { detail } = await run("off", given);
  expect(detail).toBe(`exit 1: ${want}`);
});

test("a warning of the interpreter does not hide the agent's error", async () => {
  const { detail } = await run("off", { parameters: { behave: "warns" } });
  expect(detail).toBe("exit 1: ERROR: Connection timed out");
});
