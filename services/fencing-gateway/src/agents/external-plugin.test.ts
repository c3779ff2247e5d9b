/**
 * Tests with a fake plug-in that follows the cluster-glue interface, and with Debian's plug-ins if
 * installed.
 */
import { existsSync } from "node:fs";
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { DeviceResult, FenceAction } from "@quorate/fencing-gateway";
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { createExternalPlugins } from "./external-plugin.ts";

const PLUGIN = `#!/bin/sh
echo "$* hostname=$hostname pcmk=$pcmk_host_list" >> "$state/calls"
case "$behave" in
  hang) sleep 60;;
  lost) echo "cannot read $PWD/etc/pvfs2" >&2; touch "$state/said"; sleep 60;;
  place) pwd; exit 1;;
  fail) echo "login as $userid with $passwd failed" >&2; exit 1;;
esac
case "$1" in
  gethosts) echo $hostname;;
  status|on|off|reset) ;;
  *) exit 1;;
esac
`;
const GLUE = "/usr/lib/stonith/plugins";

let directory: string;
let adapter: ReturnType<typeof createExternalPlugins>;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-plugin-"));
  await mkdir(join(directory, "external"));
  await writeFile(join(directory, "external", "test"), PLUGIN);
  await chmod(join(directory, "external", "test"), 0o755);
  adapter = createExternalPlugins({ directories: ["/nonexistent", directory] });
});
afterAll(() => rm(directory, { recursive: true }));

interface Given {
  readonly agent?: string;
  readonly parameters?: Record<string, string>;
  readonly timeoutMs?: number;
}

function run(action: FenceAction, given: Given = {}): Promise<DeviceResult> {
  const { agent = "external/test", timeoutMs = 60_000 } = given;
  const own = { state: directory, hostname: "node2", userid: "admin", passwd: "topsecret" };
  const parameters = { ...own, pcmk_host_list: "node2", ...given.parameters };
  const isOfNode = !["list", "monitor"].includes(action);
  const target = isOfNode ? "node2" : null;
  const device = { id: "d", agent, parameters };
  return adapter.run({ device, action, actionName: action, target, plug: target, timeoutMs });
}

test("calls a plug-in with cluster-glue action names and without pcmk_* parameters", async () => {
  for (const action of ["off", "on", "reboot", "monitor"] as const) {
    expect(await run(action)).toMatchObject({ kind: "done", powered: null });
  }
  expect(await run("list")).toMatchObject({ kind: "done", targets: ["node2"] });
  const calls = (await readFile(join(directory, "calls"), "utf8")).trimEnd().split("\n");
  const words = ["off node2", "on node2", "reset node2", "status", "gethosts"];
  expect(calls).toEqual(words.map((word) => `${word} hostname=node2 pcmk=`));
});

test("keeps the output of a plug-in that is killed on timeout", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const result = run("list", { parameters: { behave: "lost" }, timeoutMs: 2_000 });
  while (!existsSync(join(directory, "said"))) await sleep(10);
  vi.advanceTimersByTime(2_000);
  expect(await result).toMatchObject({
    kind: "unknown",
    detail: "external/test killed after 2000 ms: cannot read //etc/pvfs2",
  });
});

test.each<{ name: string; action: FenceAction; given: Given; want: object }>([
  {
    name: "reports exit 1 with the password masked",
    action: "off",
    given: { parameters: { behave: "fail" } },
    want: { kind: "unverified", detail: "exit 1: login as admin with *** failed" },
  },
  {
    name: "no answer in time",
    action: "off",
    given: { parameters: { behave: "hang" }, timeoutMs: 150 },
    want: { kind: "unknown", detail: "external/test killed after 150 ms" },
  },
  {
    name: "it runs in /, as resource agents do",
    action: "off",
    given: { parameters: { behave: "place" } },
    want: { kind: "unverified", detail: "exit 1: /" },
  },
  {
    name: "no host",
    action: "list",
    given: { parameters: { hostname: "" } },
    want: { kind: "unverified", detail: "external/test lists no hosts" },
  },
  {
    name: "the power cannot be read",
    action: "status",
    given: {},
    want: { kind: "failed", detail: "external/test cannot read the power state" },
  },
  {
    name: "not installed",
    action: "off",
    given: { agent: "external/none" },
    want: { kind: "failed", detail: expect.stringMatching(/^no external\/none in /) },
  },
  {
    name: "rejects a path as the plug-in name",
    action: "off",
    given: { agent: "external/../../bin/sh" },
    want: { kind: "failed" },
  },
  {
    name: "rejects a loader variable as a parameter",
    action: "off",
    given: { parameters: { LD_PRELOAD: "x" } },
    want: { kind: "failed", detail: "parameter LD_PRELOAD cannot be an environment variable" },
  },
])("$name", async ({ action, given, want }) => {
  expect(await run(action, given)).toMatchObject(want);
});

test.each([
  { name: "the password is no argument", given: {}, args: "-U admin -E", env: "topsecret" },
  {
    name: "the password is in a file",
    given: { passwd_method: "file", passwd: "/etc/bmc", interface: "lanplus", priv: "OPERATOR" },
    args: "-U admin -f /etc/bmc -L OPERATOR",
    env: "",
  },
])("queries the BMC for the status of external/ipmi: $name", async ({ given, args, env }) => {
  const tool = join(directory, "ipmitool");
  const script = `#!/bin/sh\necho "$* $IPMI_PASSWORD" > "$state/asked"\necho "Chassis Power is $power"\n`;
  await writeFile(tool, script, { mode: 0o755 });
  await writeFile(join(directory, "external", "ipmi"), PLUGIN, { mode: 0o755 });
  const ask = (power: string): Promise<DeviceResult> => {
    const parameters = { ipmitool: tool, ipaddr: "10.0.0.2", power, ...given };
    return run("status", { agent: "external/ipmi", parameters });
  };
  expect(await ask("on")).toMatchObject({ kind: "done", powered: true });
  const words = `-I ${given.interface ?? "lan"} -H 10.0.0.2 ${args} power status ${env}`;
  expect(await readFile(join(directory, "asked"), "utf8")).toBe(`${words}\n`);
  expect(await ask("off")).toMatchObject({ kind: "done", powered: false });
  expect(await ask("officially unknown")).toMatchObject({ kind: "unknown" });
});

// Skipped without an installed cluster-glue
test.runIf(existsSync(join(GLUE, "external", "ssh")))(
  "lists the hosts of Debian's unmodified external/ssh",
  async () => {
    const glue = createExternalPlugins({ directories: [GLUE] });
    const device = { id: "d", agent: "external/ssh", parameters: { hostlist: "node1 node2" } };
    const list = { device, action: "list", actionName: "list", target: null, plug: null } as const;
    expect(await glue.run({ ...list, timeoutMs: 60_000 })).toMatchObject({
      targets: ["node1", "node2"],
    });
  },
);
