/**
 * Adapter for the STONITH plug-ins of cluster-glue and Heartbeat 2, such as `external/ipmi`. Action
 * and host are passed as arguments and parameters as environment variables; exit code 0 is success.
 * Plug-ins cannot report a machine's power state, but for `external/ipmi` we query the BMC
 * directly. Source: cluster-glue, README.external.
 */
import { type DeviceResult, type DeviceRun, isForAgent } from "@quorate/fencing-gateway";
import type { RunResult } from "@quorate/runtime";
import { OUTPUT_MAX, lastOutputLine } from "./agent-output.ts";
import { AgentRunner } from "./agent-runner.ts";
import { ABORTED, type DeviceAdapter, isAborted } from "../device-adapter.ts";
import { ipmiStatus, withPower, withPrivilege } from "./ipmi-power.ts";

const PLUGIN_NAME = /^external\/[A-Za-z0-9_-][A-Za-z0-9_.-]{0,63}$/;
/** The last directory contains `ha_log.sh`, which the plug-ins use for logging. */
const PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/share/cluster-glue";
const VARIABLE = /^[A-Za-z_][A-Za-z0-9_]*$/;
/** Variables that control the shell or the dynamic loader cannot be set through parameters. */
const RESERVED = /^(?:PATH|IFS|ENV|BASH_ENV|SHELLOPTS|BASHOPTS|PS4|LD_.*|HA_LOGTAG)$/;

/** Maps our action names to the plug-ins' action names. */
const ACTIONS: Readonly<Record<string, string>> = {
  off: "off",
  on: "on",
  reboot: "reset",
  list: "gethosts",
  monitor: "status",
};

/** `directories` are searched in order for `external/NAME`. */
export function createExternalPlugins(options: {
  readonly directories: readonly string[];
  readonly environment?: string;
}): DeviceAdapter {
  const runner = new AgentRunner(options.directories, options.environment);
  return {
    async run(run, signal) {
      const { agent } = run.device;
      const env = environment(run);
      if (typeof env === "string") return { kind: "failed", detail: env };
      const isQuestion = run.action === "status";
      if (isQuestion && agent !== "external/ipmi") {
        return { kind: "failed", detail: `${agent} cannot read the power state` };
      }
      const call = isQuestion ? ipmiStatus(run.device, env) : { args: words(run), env };
      const bounds = { timeoutMs: run.timeoutMs, outputLimit: OUTPUT_MAX, signal };
      const result = PLUGIN_NAME.test(agent)
        ? await runner.run(agent, { ...call, ...bounds })
        : null;
      if (isAborted(signal)) return ABORTED;
      if (result === null) {
        return { kind: "failed", detail: `no ${agent} in ${options.directories.join(", ")}` };
      }
      const read = readResult(run, result);
      return isQuestion ? withPrivilege(withPower(read, result), run) : read;
    },
    close: () => runner.close(),
  };
}

function words({ actionName, plug }: DeviceRun): readonly string[] {
  const action = ACTIONS[actionName] ?? actionName;
  return plug === null ? [action] : [action, plug];
}

/** Returns the plug-in's environment, or an error message. */
function environment({ device }: DeviceRun): Record<string, string> | string {
  const own = Object.entries(device.parameters).filter(([name]) => isForAgent(name));
  const wrong = own.find(([name]) => !VARIABLE.test(name) || RESERVED.test(name));
  if (wrong !== undefined) return `parameter ${wrong[0]} cannot be an environment variable`;
  if (own.some(([, value]) => value.includes("\0"))) return "a parameter contains a NUL byte";
  return { ...Object.fromEntries(own), PATH, LC_ALL: "C", HA_LOGTAG: `stonith ${device.id}` };
}

function readResult(run: DeviceRun, result: RunResult): DeviceResult {
  const { agent } = run.device;
  const { spawnError, timedOut, code, signal } = result;
  if (spawnError !== null) {
    return { kind: "failed", detail: `${agent} could not be started: ${spawnError}` };
  }
  if (timedOut) {
    const detail = `${agent} killed after ${run.timeoutMs} ms${lastOutputLine(run, result)}`;
    return { kind: "unknown", detail };
  }
  if (code === null)
    return { kind: "unknown", detail: `${agent} killed by ${signal ?? "a signal"}` };
  if (code !== 0)
    return { kind: "unverified", detail: `exit ${code}${lastOutputLine(run, result)}` };
  const targets =
    run.action === "list" ? result.stdout.split(/\s+/).filter((name) => name !== "") : [];
  if (run.action === "list" && targets.length === 0) {
    return { kind: "unverified", detail: `${agent} lists no hosts` };
  }
  return { kind: "done", powered: null, targets, detail: "exit 0" };
}
