/**
 * Agent runners for system services: the resource classes `lsb` (init scripts), `systemd` (units)
 * and `service` (the init script if it exists, otherwise the unit).
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { SERVICE_NAME } from "@quorate/core";
import type { RunOutcome } from "@quorate/executor";
import { AGENT_PATH, OCF_EXIT, ocfCodeOfLsb } from "@quorate/ocf";
import { type AgentRunner, notInstalled, processRun, settled } from "./agent-run.ts";
import { captureHang } from "./capture-hang.ts";
import { confirmInitScripts } from "./confirm-init-script.ts";
import { runMarker } from "./reap-leftover-agents.ts";
import { spawnWithRetry } from "./spawn-with-retry.ts";
import { createSystemdRunner } from "./systemd-agent.ts";
import type { UnitOverrides } from "./unit-overrides.ts";

/**
 * This directory exists if systemd is the service manager. systemd also reads runtime units from
 * it.
 */
export const BOOTED_MARK = "/run/systemd/system";

const LSB_ACTIONS: Readonly<Record<string, string>> = {
  start: "start",
  stop: "stop",
  monitor: "status",
  status: "status",
  reload: "reload",
};
const UNIMPLEMENTED: RunOutcome = { status: "done", rc: OCF_EXIT.unimplemented, exitReason: "" };

export interface InitRunners {
  readonly lsb: AgentRunner;
  readonly systemd: AgentRunner;
  readonly service: AgentRunner;
}

export interface InitOptions {
  readonly scripts?: string;
  readonly systemctl?: string;
  readonly bootedMark?: string;
  readonly overrides?: UnitOverrides;
}

export function createInitRunners({
  scripts = "/etc/init.d",
  systemctl = "systemctl",
  bootedMark = BOOTED_MARK,
  overrides,
}: InitOptions = {}): InitRunners {
  const script: AgentRunner = (request) => {
    const { operation } = request;
    const { type } = operation.agent;
    const command = join(scripts, type);
    if (!SERVICE_NAME.test(type) || !existsSync(command))
      return notInstalled(`init script ${type}`, request);
    const action = LSB_ACTIONS[operation.task];
    if (action === undefined) return settled(UNIMPLEMENTED);
    const env = { PATH: AGENT_PATH, LC_ALL: "C", ...runMarker(request) };
    const process = spawnWithRetry({
      resetsPriority: true,
      command,
      args: [action],
      env,
      timeoutMs: operation.timeoutMs,
      inspect: captureHang,
      cwd: "/",
    });
    return processRun(process, request, (code) => ocfCodeOfLsb(action, code));
  };
  const systemd = createSystemdRunner({
    systemctl,
    bootedMark,
    ...(overrides === undefined ? {} : { overrides }),
  });
  const confirmed = confirmInitScripts({
    script,
    systemd: createSystemdRunner({ systemctl, bootedMark }),
    bootedMark,
  });
  const lsb: AgentRunner = (request) =>
    (SERVICE_NAME.test(request.operation.agent.type) ? confirmed : script)(request);
  return {
    lsb,
    systemd,
    service: (request) =>
      (existsSync(join(scripts, request.operation.agent.type)) ? lsb : systemd)(request),
  };
}
