/** Combines all device adapters into one, which dispatches on the agent name. */
import { existsSync } from "node:fs";
import { hostname } from "node:os";
import { QuorateError, STONITH_PLUGIN_DIRECTORIES } from "@quorate/core";
import { CMAPCTL, CMAPCTL_REMEDY, isSbd, needsCmapctl } from "@quorate/fencing-gateway";
import { DATA_DIRECTORY, runProcess } from "@quorate/runtime";
import { secretDirectories } from "@quorate/runtime/input";
import { driveApcMenu } from "./apc/apc-pdu-ssh-driver.ts";
import { createApcPduSnmp } from "./apc/apc-pdu-snmp.ts";
import { driveBaytech } from "./apc/baytech-pdu-ssh-driver.ts";
import type { DeviceAdapter } from "./device-adapter.ts";
import { createExternalPlugins } from "./agents/external-plugin.ts";
import { createFenceAgents } from "./agents/fence-agent.ts";
import { createHybrid } from "./agents/snmp-with-ssh-fallback.ts";
import { withHostListCache } from "./agents/host-list-cache.ts";
import { withPermissionCheck } from "./permission-check.ts";
import { createRedfish } from "./redfish/redfish-adapter.ts";
import { type SbdAdapterOptions, createSbdAdapter } from "./sbd-adapter.ts";
import { withSecretFiles } from "./secrets.ts";
import type { HostKeyStore } from "./ssh/host-key-store.ts";
import { createSshDevice } from "./ssh/ssh-device.ts";

const SECRET_SCRIPT_MS = 5_000;

export function createAdapters(options: {
  readonly agentDirectories: readonly string[];
  /** Path of a file with environment variables for all agents. Default: none. */
  readonly environment?: string;
  /** This node's name and SBD devices. Default: the host name, and no devices. */
  readonly sbd?: SbdAdapterOptions;
  /** Default: no SSH host key is learned. */
  readonly hostKeys?: HostKeyStore;
  /** `paths.data`, which has the shared secrets. Default: the standard directory. */
  readonly data?: string;
}): DeviceAdapter {
  const { environment = "", hostKeys } = options;
  const secrets = { secretScript: readSecretScript };
  const apc = createApcPduSnmp(secrets);
  const apcMenu = createSshDevice(driveApcMenu, { ...secrets, hostKeys });
  const own = new Map<string, DeviceAdapter>([
    ["apc-pdu-snmp", withPermissionCheck(apc)],
    ["apc-pdu-ssh", withPermissionCheck(apcMenu)],
    ["apc-pdu-hybrid", withPermissionCheck(createHybrid(apc, apcMenu))],
    ["baytech-rpc", createSshDevice(driveBaytech, { ...secrets, hostKeys })],
    ["redfish", withPermissionCheck(createRedfish(secrets))],
  ]);
  const agents = createFenceAgents({ directories: options.agentDirectories, environment });
  const directories = [...options.agentDirectories, ...STONITH_PLUGIN_DIRECTORIES];
  const plugins = withHostListCache(createExternalPlugins({ directories, environment }));
  const bootIdFile = "/proc/sys/kernel/random/boot_id";
  const sbd = createSbdAdapter(options.sbd ?? { node: hostname(), paths: [], bootIdFile });
  const adapterOf = (agent: string): DeviceAdapter => {
    if (isSbd({ agent })) return sbd;
    const isPlugin = agent.startsWith("external/");
    return own.get(agent) ?? (isPlugin ? plugins : agents);
  };
  const all: DeviceAdapter = {
    run: (run, signal) => {
      if (needsCmapctl(run.device) && !existsSync(CMAPCTL)) {
        const detail = `${CMAPCTL} is missing: ${CMAPCTL_REMEDY}`;
        return Promise.resolve({ kind: "failed", detail });
      }
      return adapterOf(run.device.agent).run(run, signal);
    },
    close: async () => {
      const adapters = [...own.values(), agents, plugins, sbd];
      await Promise.all(adapters.map(async (adapter) => adapter.close()));
    },
  };
  return withSecretFiles(all, secretDirectories(options.data ?? DATA_DIRECTORY));
}

/** Runs a password script and returns the first line of its output. */
async function readSecretScript(script: string, signal?: AbortSignal): Promise<string> {
  const { code, stdout, timedOut, spawnError } = await runProcess({
    command: script,
    args: [],
    env: { PATH: "/usr/bin:/bin" },
    timeoutMs: SECRET_SCRIPT_MS,
    signal,
  }).result;
  if (code !== 0) {
    const why =
      spawnError ?? (timedOut ? `timed out after ${SECRET_SCRIPT_MS} ms` : `exit ${code}`);
    throw new QuorateError("QUORATE_SPAWN_FAILED", `password script ${script}: ${why}`);
  }
  return stdout.split("\n")[0] ?? "";
}
