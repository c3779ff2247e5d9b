/** Debian's Redfish clients work with the emulated BMC, so the driver is tested against Redfish. */
import { builtInDeviceParameters, managerParameters } from "@quorate/fencing-gateway";
import { type RunResult, runProcess } from "@quorate/runtime";
import { expect, onTestFinished, test } from "vitest";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { type RedfishOptions, startRedfishServer } from "@quorate/fixtures/redfish-server";

const [agent, tool] = await Promise.all([
  findDebianProgram({ package: "fence-agents", name: "fence_redfish" }),
  findDebianProgram({ package: "redfishtool", name: "redfishtool" }),
]);
const TEST = { timeout: 120_000 };

async function startBmc(options: Partial<RedfishOptions>) {
  const switched: boolean[] = [];
  const onPower = async (powered: boolean): Promise<void> => void switched.push(powered);
  const login = { user: "admin", password: "topsecret" };
  const bmc = await startRedfishServer({ address: "127.0.0.1", ...login, onPower, ...options });
  onTestFinished(() => bmc.close());
  return { bmc, switched };
}

function run(command: string, args: readonly string[], stdin = ""): Promise<RunResult> {
  return runProcess({ command, args, env: { PATH: "/usr/bin:/bin" }, stdin, timeoutMs: 60_000 })
    .result;
}

// Skipped without programs from Debian's archive
test.skipIf(agent === null)("fence_redfish reboots the machine", TEST, async () => {
  const { bmc, switched } = await startBmc({ offMs: 500, offAnswer: "at-once" });
  const parameters = `ip=127.0.0.1 ipport=${bmc.port} username=admin ssl_insecure=1 action=reboot`;
  const reboot = (password: string): Promise<RunResult> =>
    run(agent!, [], `${parameters} password=${password} `.replaceAll(" ", "\n"));
  expect(await reboot("wrong")).toMatchObject({ code: 1 });
  expect(await reboot("topsecret")).toMatchObject({ code: 0 });
  expect(switched).toEqual([false, true]);
});

test.skipIf(agent === null)("the driver knows every parameter of fence_redfish", TEST, async () => {
  const { stdout } = await run(agent!, [], "action=metadata\n");
  const names = [...stdout.matchAll(/<parameter name="(.+?)"/g)].map(([, name]) => name);
  const known = [...builtInDeviceParameters("redfish")!, ...managerParameters()];
  expect(names).toContain("systems_uri");
  expect(known.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
});

test.skipIf(tool === null)("redfishtool follows a task, in a session", TEST, async () => {
  const { bmc, switched } = await startBmc({ refusesBasic: true, offMs: 500, offAnswer: "task" });
  const login = `-r 127.0.0.1:${bmc.port} -u admin -p topsecret -S Always -A Session`;
  const redfishtool = (command: string): Promise<RunResult> =>
    run(tool!, `${login} Systems -I 1 ${command}`.split(" "));
  expect(await redfishtool("reset ForceOff")).toMatchObject({ code: 0 });
  expect(bmc.requests.some(({ route }) => route.includes("TaskMonitors"))).toBe(true);
  expect(switched).toEqual([false]);
  expect(JSON.parse((await redfishtool("get")).stdout)).toMatchObject({ PowerState: "Off" });
  expect(bmc.openSessions()).toBe(0);
});
