/**
 * Parses the command lines of the standalone power commands from the 2007 PVFS2 high-availability
 * guide. The device-specific commands take the device's address as an argument. The `fs-power`
 * commands take a node name, and look up its device and outlet in a file (power-switch-config.ts).
 */
import { type Result, err, ok } from "@quorate/core";
import { type FenceDevice, withPlug } from "@quorate/fencing-gateway";

type Switching = "on" | "off" | "reboot";

export type PowerCommand =
  | { readonly kind: "switch"; readonly action: Switching; readonly device: FenceDevice }
  | { readonly kind: "status" | "monitor"; readonly device: FenceDevice }
  | {
      readonly kind: "switchNode";
      readonly action: Switching;
      readonly node: string;
      readonly dir: string | null;
    }
  | { readonly kind: "hosts" | "monitorAll"; readonly dir: string | null };

/** Placeholder node name for commands that address an outlet directly. */
export const OUTLET = "outlet";

type Options = Readonly<Record<string, string>>;

interface Command {
  readonly usage: string;
  readonly read: (args: readonly string[]) => Result<PowerCommand, string>;
}

const HYBRID =
  "--host HOST --ssh-user USER --ssh-pass PASSWORD --snmp-user USER --snmp-pass PASSWORD";
const FS_OPTIONS = "--fs-name NAME [--conf-dir DIR]";

const COMMANDS: Readonly<Record<string, Command>> = {
  "apc-switched-pdu-hybrid-control.pl": {
    usage: `${HYBRID} --outlet N --cmd on|off|reboot`,
    read: (args) =>
      withOptions(args, [...HYBRID_OPTIONS, "outlet", "cmd"], (options) =>
        switching(hybrid(options), options["cmd"]!),
      ),
  },
  "apc-switched-pdu-hybrid-monitor.pl": {
    usage: HYBRID,
    read: (args) =>
      withOptions(args, HYBRID_OPTIONS, (options) =>
        ok({ kind: "monitor", device: hybrid(options) }),
      ),
  },
  "apc-switched-pdu-hybrid-outlet-status.pl": {
    usage: `${HYBRID} --outlet N`,
    read: (args) =>
      withOptions(args, [...HYBRID_OPTIONS, "outlet"], (options) =>
        ok({ kind: "status", device: hybrid(options) }),
      ),
  },
  "apc-switched-pdu-ssh-control.exp": {
    usage: "HOST USER PASSWORD OUTLET on|off|reboot",
    read: (args) =>
      withWords(args, 5, ([host, user, password, outlet, command]) =>
        switching(menu("apc-pdu-ssh", { host, user, password, outlet }), command),
      ),
  },
  "apc-switched-pdu-ssh-monitor.exp": {
    usage: "HOST USER PASSWORD",
    read: (args) =>
      withWords(args, 3, ([host, user, password]) =>
        ok({ kind: "monitor", device: menu("apc-pdu-ssh", { host, user, password, outlet: "" }) }),
      ),
  },
  "baytech-mgmt-control": {
    usage: "HOST USER PASSWORD [STRIP:]OUTLET on|off|reboot",
    read: (args) =>
      withWords(args, 5, ([host, user, password, outlet, command]) =>
        switching(menu("baytech-rpc", { host, user, password, outlet }), command),
      ),
  },
  "baytech-mgmt-monitor": {
    usage: "HOST USER PASSWORD",
    read: (args) =>
      withWords(args, 3, ([host, user, password]) =>
        ok({ kind: "monitor", device: menu("baytech-rpc", { host, user, password, outlet: "" }) }),
      ),
  },
  "fs-power-control.pl": {
    usage: `${FS_OPTIONS} --host NODE --command on|off|reboot`,
    read: (args) =>
      withOptions(args, ["fs-name", "host", "command"], (options) => {
        const action = options["command"]!;
        if (!isSwitching(action)) return err(`${action} is not one of on, off, reboot`);
        return ok({ kind: "switchNode", action, node: options["host"]!, dir: dirOf(options) });
      }),
  },
  "fs-power-gethosts.pl": {
    usage: FS_OPTIONS,
    read: (args) =>
      withOptions(args, ["fs-name"], (options) => ok({ kind: "hosts", dir: dirOf(options) })),
  },
  "fs-power-monitor.pl": {
    usage: FS_OPTIONS,
    read: (args) =>
      withOptions(args, ["fs-name"], (options) => ok({ kind: "monitorAll", dir: dirOf(options) })),
  },
};

const HYBRID_OPTIONS = ["host", "ssh-user", "ssh-pass", "snmp-user", "snmp-pass"];

const POWER_COMMANDS: readonly string[] = Object.keys(COMMANDS);

/**
 * Parses a command line. On failure, the error is human-readable and never quotes an argument that
 * may be a secret.
 */
export function parsePowerCommand(
  name: string,
  args: readonly string[],
): Result<PowerCommand, string> {
  // Some installations call the Baytech commands with a `.pl` or `.exp` suffix.
  const bare = name.replace(/^(baytech-mgmt-\w+)\.(?:pl|exp)$/, "$1");
  const command = Object.hasOwn(COMMANDS, bare) ? COMMANDS[bare]! : null;
  if (command === null)
    return err(`unknown power command ${name}; available: ${POWER_COMMANDS.join(", ")}`);
  const read = command.read(args);
  return read.ok ? read : err(`${read.error}\nusage: ${name} ${command.usage}`);
}

function withOptions(
  args: readonly string[],
  needed: readonly string[],
  read: (options: Options) => Result<PowerCommand, string>,
): Result<PowerCommand, string> {
  const options: Record<string, string> = {};
  for (let at = 0; at < args.length; at += 1) {
    const [, name = "", joined] = /^--([a-z-]+)(?:=(.*))?$/s.exec(args[at]!) ?? [];
    if (![...needed, "conf-dir", "fs-name"].includes(name)) {
      return err(name === "" ? `argument ${at + 1} is not an option` : `unknown option --${name}`);
    }
    const value = joined ?? args[(at += 1)];
    if (value === undefined) return err(`--${name} needs a value`);
    options[name] = value;
  }
  const missing = needed.filter((name) => (options[name] ?? "") === "");
  if (missing.length > 0) return err(`missing: ${missing.map((name) => `--${name}`).join(", ")}`);
  return read(options);
}

type Words = readonly [string, string, string, string, string];

function withWords(
  args: readonly string[],
  count: number,
  read: (words: Words) => Result<PowerCommand, string>,
): Result<PowerCommand, string> {
  if (args.length !== count) return err(`expected ${count} arguments, got ${args.length}`);
  return read(args as unknown as Words);
}

function switching(device: FenceDevice, action: string): Result<PowerCommand, string> {
  if (!isSwitching(action)) return err(`${action} is not one of on, off, reboot`);
  return ok({ kind: "switch", action, device });
}

function isSwitching(action: string): action is Switching {
  return action === "on" || action === "off" || action === "reboot";
}

function dirOf(options: Options): string | null {
  return options["conf-dir"] ?? null;
}

/**
 * Builds a device that uses SNMPv3 (MD5, authNoPriv), as the scripts of the 2007 PVFS2 guide do,
 * with SSH as the fallback.
 */
function hybrid(options: Options): FenceDevice {
  const parameters = {
    ip: options["host"]!,
    snmp_version: "3",
    snmp_sec_level: "authNoPriv",
    snmp_user: options["snmp-user"]!,
    snmp_pass: options["snmp-pass"]!,
    ssh_user: options["ssh-user"]!,
    ssh_pass: options["ssh-pass"]!,
  };
  return withOutlet(
    { id: options["host"]!, agent: "apc-pdu-hybrid", parameters },
    options["outlet"] ?? "",
  );
}

function menu(
  agent: string,
  given: Readonly<Record<"host" | "user" | "password" | "outlet", string>>,
): FenceDevice {
  const { host, user, password, outlet } = given;
  const parameters = { ip: host, username: user, password };
  return withOutlet({ id: host, agent, parameters }, outlet);
}

function withOutlet(device: FenceDevice, outlet: string): FenceDevice {
  return outlet === "" ? device : withPlug(device, OUTLET, outlet);
}
