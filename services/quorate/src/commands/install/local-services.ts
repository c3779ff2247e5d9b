/** Finds out which version this machine's services run, and restarts them through systemd. */
import { readlink, realpath } from "node:fs/promises";
import { type Cli, CommandFailure, EXIT } from "@quorate/cli";
import type { ClusterStatus } from "@quorate/wire";
import { SERVICES, controlUnit, systemctl } from "../bootstrap/systemd-units.ts";
import { installPaths } from "./install-paths.ts";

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
}

export function localServices(cli: Cli): LocalServices {
  return {
    list: () => Promise.all(SERVICES.map((name) => stateOf(`quorate-${name}.service`))),
    control: controlUnit,
    async status() {
      const { configFileOf, loadConfig, serviceAddress } = await import("@quorate/runtime");
      const { paths } = loadConfig({ file: configFileOf(cli.environment.env), env: {} });
      const client = await cli.environment.connect(serviceAddress(paths.run, "policy-engine"));
      return client.status().finally(() => client.close());
    },
  };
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
