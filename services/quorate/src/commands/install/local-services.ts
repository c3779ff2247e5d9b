/** Finds out which version this machine's services run, and restarts them through systemd. */
import { readlink, realpath } from "node:fs/promises";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import { DEFAULT_PORTS } from "@quorate/core";
import type { QuorateConfig } from "@quorate/runtime";
import type { ClusterStatus } from "@quorate/wire";
import { SERVICES, controlUnit, systemctl } from "../bootstrap/systemd-units.ts";
import { natsGreeting } from "../nats-greeting.ts";
import { installPaths } from "./install-paths.ts";

export const BUS_UNIT = "quorate-nats-server.service";

export interface ServiceState {
  readonly unit: string;
  /** "outdated" means that the service runs another version than the installed one. */
  readonly state: "current" | "outdated" | "stopped";
  readonly isEnabled: boolean;
}

export interface LocalServices {
  /** Returns all services, in the order in which they are restarted. */
  list(): Promise<readonly ServiceState[]>;
  /** Resolves when the unit has stopped, or is ready again. */
  control(verb: "stop" | "restart", unit: string): Promise<void>;
  /** Returns the status of this machine's cluster, even if the user is logged in to another. */
  status(): Promise<ClusterStatus>;
  /** True if this node's nats-server accepts connections. */
  isBusUp(): Promise<boolean>;
}

export function localServices(cli: Cli): LocalServices {
  const config = async (): Promise<QuorateConfig> => {
    const { configFileOf, loadConfig } = await import("@quorate/runtime");
    return loadConfig({ file: configFileOf(cli.environment.env), env: {} });
  };
  return {
    list: () =>
      Promise.all([busState(), ...SERVICES.map((name) => stateOf(`quorate-${name}.service`))]),
    control: controlUnit,
    async status() {
      const { serviceAddress } = await import("@quorate/runtime");
      const { paths } = await config();
      const client = await cli.environment.connect(serviceAddress(paths.run, "policy-engine"));
      return client.status().finally(() => client.close());
    },
    async isBusUp() {
      const { hostname, port } = new URL((await config()).nats.servers[0] ?? "");
      const host = hostname.replace(/^\[|\]$/g, "");
      return (await natsGreeting(host, Number(port || DEFAULT_PORTS.nats))).startsWith("INFO ");
    },
  };
}

/** The bus is outdated if a restart would run another program, or if it keeps failing to start. */
async function busState(): Promise<ServiceState> {
  const properties = "--property=MainPID,UnitFileState,ActiveState,ExecStart,Environment";
  const { stdout } = await systemctl("show", properties, BUS_UNIT);
  const unit = { unit: BUS_UNIT, isEnabled: /^UnitFileState=enabled$/m.test(stdout) };
  if (!/^ActiveState=(?:active|activating|reloading)$/m.test(stdout))
    return { ...unit, state: "stopped" };
  // A drop-in that replaces the command has its own program
  if (!stdout.includes("/quorate-bus-server nats-server ")) return { ...unit, state: "current" };
  const [, pid = "0"] = /^MainPID=(\d+)$/m.exec(stdout) ?? [];
  const [, path = ""] = /^Environment=.*\bPATH=(\S+)/m.exec(stdout) ?? [];
  const running = await readlink(`/proc/${pid}/exe`).catch(() => null);
  const programs = await Promise.all(
    path.split(":").map((directory) => realpath(`${directory}/nats-server`).catch(() => null)),
  );
  const installed = programs.find((program) => program !== null);
  if (installed === undefined) {
    const message = `${BUS_UNIT} could not start again: install nats-server into one of ${path}`;
    throw new CommandFailure(EXIT.unavailable, message);
  }
  return { ...unit, state: running === installed ? "current" : "outdated" };
}

async function stateOf(unit: string): Promise<ServiceState> {
  if (process.getuid?.() !== 0) {
    throw new CommandFailure(EXIT.unavailable, "this command must be run as root");
  }
  const { stdout } = await systemctl("show", "--property=MainPID,UnitFileState", unit);
  const pid = /^MainPID=(\d+)$/m.exec(stdout)?.[1];
  if (pid === undefined) {
    const message = `cannot read the state of ${unit}: see \`systemctl status ${unit}\``;
    throw new CommandFailure(EXIT.unavailable, message);
  }
  const isEnabled = /^UnitFileState=enabled$/m.test(stdout);
  if (pid === "0") return { unit, state: "stopped", isEnabled };
  // A service's working directory is the directory of the version from which it was started
  const running = await readlink(`/proc/${pid}/cwd`).catch(() => null);
  const installed = await realpath(installPaths("/").current).catch(() => null);
  if (running === null || installed === null) {
    const message = `cannot tell which version ${unit} runs: see \`systemctl status ${unit}\``;
    throw new CommandFailure(EXIT.unavailable, message);
  }
  return { unit, state: running === installed ? "current" : "outdated", isEnabled };
}
