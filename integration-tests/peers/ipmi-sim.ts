/**
 * Runs OpenIPMI's simulator, to test against a third-party BMC that speaks IPMI over LAN. The power
 * state of the chassis is kept in a file.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import {
  type FSWatcher,
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  watch,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

const READY_MS = 60_000;
const ASK_PAUSE_MS = 250;
/** The name prefix of the files that hold pending power commands. */
const ORDER = "order-";
/** An RMCP presence ping. Source: IPMI 2.0, 13.2.3. */
const PING = Buffer.from([6, 0, 0xff, 6, 0, 0, 0x11, 0xbe, 0x80, 0, 0, 0]);

export interface IpmiSim {
  hasPower(): boolean;
  /** The commands that the chassis received, oldest first: `power 0`, `power 1`, `reset 1`. */
  orders(): readonly string[];
  close(): Promise<void>;
}

export async function startIpmiSim(options: {
  /** Path of `ipmi_sim`. */
  readonly program: string;
  readonly dir: string;
  /** Default: 127.0.0.1. */
  readonly address?: string;
  readonly port: number;
  /** Default: true. */
  readonly hasPower?: boolean;
  /** If true, the BMC acknowledges power commands but ignores them. */
  readonly isStuck?: boolean;
  /**
   * Called when the power changes. The BMC answers a power-off only after the callback resolves.
   */
  readonly onPower?: (powered: boolean) => Promise<void>;
  readonly user: string;
  readonly password: string;
}): Promise<IpmiSim> {
  const { program, dir, address = "127.0.0.1", port, onPower, user, password } = options;
  const [power, log, chassis] = ["power", "orders", "chassis"].map((name) => join(dir, name)) as [
    string,
    string,
    string,
  ];
  mkdirSync(dir, { recursive: true });
  writeFileSync(power, options.hasPower === false ? "0" : "1");
  writeFileSync(log, "");
  // ipmi_sim calls this script with arguments such as `get power` and `set power 0`
  const script = [
    "#!/bin/sh",
    `if [ "$1" = get ]; then echo "$2:$(cat ${power})"; exit; fi`,
    `echo "$2 $3" >> ${log}`,
    ...(options.isStuck === true ? ["exit"] : []),
    `if [ "$2" = power ]; then echo "$3" > ${power}.new && mv ${power}.new ${power}; fi`,
    ...(onPower === undefined ? [] : waitForMachine(dir)),
  ];
  writeFileSync(chassis, `${script.join("\n")}\n`);
  chmodSync(chassis, 0o755);
  const levels = ["callback", "user", "operator", "admin"];
  const lan = [
    'name "bmc"',
    "startlan 1",
    `addr ${address} ${port}`,
    "priv_limit admin",
    ...levels.map((level) => `allowed_auths_${level} md5`),
    "guid a123456789abcdefa123456789abcdef",
    "endlan",
    `chassis_control "${chassis}"`,
    `user 2 true "${user}" "${password}" admin 10 md5`,
  ];
  writeFileSync(join(dir, "lan.conf"), `${lan.join("\n")}\n`, { mode: 0o600 });
  const controller = [
    "mc_setbmc 0x20",
    "mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02",
    "mc_enable 0x20",
  ];
  writeFileSync(join(dir, "commands"), `${controller.join("\n")}\n`);
  const args = ["-n", "-c", join(dir, "lan.conf"), "-f", join(dir, "commands"), "-s", dir];
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
  const exited = new Promise((resolve) => child.once("close", resolve));
  await isReady(child, { address, port });
  const orders = onPower === undefined ? null : carryOut(dir, onPower);
  return {
    hasPower: () => readFileSync(power, "utf8").trim() === "1",
    orders: () => readFileSync(log, "utf8").trim().split("\n"),
    async close() {
      orders?.close();
      child.kill("SIGKILL");
      await exited;
    },
  };
}

/**
 * Returns shell lines that write the power command to a file, and then wait until the test has
 * executed the command and deleted the file.
 */
function waitForMachine(dir: string): readonly string[] {
  return [
    `order=${dir}/${ORDER}$$`,
    'echo "$2 $3" > "$order.new" && mv "$order.new" "$order"',
    'while [ -e "$order" ]; do sleep 0.02; done',
  ];
}

function carryOut(dir: string, onPower: (powered: boolean) => Promise<void>): FSWatcher {
  const under = new Set<string>();
  return watch(dir, (_event, name) => {
    const file = join(dir, name ?? "");
    if (!/^order-\d+$/.test(name ?? "") || under.has(file) || !existsSync(file)) return;
    under.add(file);
    void obey(readFileSync(file, "utf8").trim(), onPower).finally(() => {
      rmSync(file);
      under.delete(file);
    });
  });
}

/** Executes a power command. Waits for a power-off, but not for the machine to boot. */
async function obey(order: string, onPower: (powered: boolean) => Promise<void>): Promise<void> {
  if (order !== "power 1") await onPower(false);
  if (order !== "power 0") void onPower(true);
}

async function isReady(
  child: ChildProcess,
  { address, port }: { address: string; port: number },
): Promise<void> {
  let output = "";
  for (const stream of [child.stdout!, child.stderr!]) {
    stream.on("data", (part: Buffer) => (output += part.toString()));
  }
  child.once("error", (error) => (output += error.message));
  const socket = createSocket("udp4");
  socket.on("error", () => {}); // the simulator may not be listening yet
  let isThere = false;
  socket.on("message", () => (isThere = true));
  const limit = performance.now() + READY_MS;
  try {
    while (!isThere) {
      if (child.pid === undefined || child.exitCode !== null || performance.now() > limit) {
        child.kill("SIGKILL");
        throw new Error(`ipmi_sim did not start: ${output.trim()}`);
      }
      socket.send(PING, port, address);
      await sleep(ASK_PAUSE_MS);
    }
  } finally {
    socket.close();
  }
}
