/**
 * Runs Net-SNMP's snmpd with a table of outlets, to test against a third-party agent. This file is
 * also snmpd's `pass_persist` handler, which keeps the table in a file with one `OID value` per
 * line.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const APC = ".1.3.6.1.4.1.318.1.1";
const READY_MS = 20_000;

export interface SnmpdOptions {
  /** Path of `snmpd`. */
  readonly program: string;
  readonly dir: string;
  readonly port: number;
  readonly sysObjectId: string;
  /** OIDs below 1.3.6.1.4.1.318.1.1 with their values. */
  readonly rows: Readonly<Record<string, string | number>>;
  /**
   * Maps a command OID to a state OID. A value written to the command OID is copied to the state
   * OID.
   */
  readonly effects?: Readonly<Record<string, string>>;
  /** An SNMPv3 user (authPriv, SHA and AES). Passwords need at least eight characters. */
  readonly user?: { readonly name: string; readonly auth: string; readonly priv: string };
}

export interface Snmpd {
  /** Returns the current value of an OID. */
  value(oid: string): string | undefined;
  close(): Promise<void>;
}

export async function startSnmpd(options: SnmpdOptions): Promise<Snmpd> {
  const { program, dir, port, sysObjectId, rows, effects = {}, user } = options;
  mkdirSync(dir, { recursive: true });
  const table = join(dir, "table");
  writeRows(table, new Map(Object.entries(rows).map(([oid, value]) => [oid, String(value)])));
  writeRows(`${table}.effects`, new Map(Object.entries(effects)));
  const script = `${process.execPath} --disable-warning=ExperimentalWarning ${import.meta.filename} ${table}`;
  const lines = [
    `agentaddress udp:127.0.0.1:${port}`,
    `sysObjectID .${sysObjectId}`,
    "rwcommunity private 127.0.0.1",
    "rocommunity public 127.0.0.1",
    `pass_persist ${APC} ${script}`,
    ...(user === undefined
      ? []
      : [`createUser ${user.name} SHA ${user.auth} AES ${user.priv}`, `rwuser ${user.name} priv`]),
  ];
  const { close } = await runSnmpd({ program, dir, lines });
  return { value: (oid) => readRows(table).get(oid), close };
}

/** Runs snmpd with the given lines of configuration. `dir` must exist. */
export async function runSnmpd(options: {
  readonly program: string;
  readonly dir: string;
  readonly lines: readonly string[];
}): Promise<{ readonly close: () => Promise<void> }> {
  const { program, dir, lines } = options;
  const file = join(dir, "agent.conf");
  writeFileSync(file, `${lines.join("\n")}\n`);
  const env = { PATH: process.env["PATH"], SNMP_PERSISTENT_DIR: dir, MIBS: "" };
  const args = ["-f", "-Lo", "-C", "-c", file, "-I", "-smux", "-r"];
  const child = spawn(program, args, { env, stdio: ["ignore", "pipe", "pipe"] });
  await isReady(child);
  return {
    async close() {
      const exited = new Promise((resolve) => child.once("exit", resolve));
      child.kill("SIGKILL");
      await exited;
    },
  };
}

async function isReady(child: ChildProcess): Promise<void> {
  let output = "";
  for (const stream of [child.stdout!, child.stderr!]) {
    stream.on("data", (part: Buffer) => (output += part.toString()));
  }
  const limit = performance.now() + READY_MS;
  while (!output.includes("NET-SNMP version")) {
    if (child.exitCode !== null || performance.now() > limit) {
      child.kill("SIGKILL");
      throw new Error(`snmpd did not start: ${output.trim().split("\n").at(-1)}`);
    }
    await sleep(20);
  }
}

function readRows(file: string): Map<string, string> {
  const lines = readFileSync(file, "utf8")
    .split("\n")
    .filter((line) => line !== "");
  return new Map(
    lines.map((line) => [line.slice(0, line.indexOf(" ")), line.slice(line.indexOf(" ") + 1)]),
  );
}

function writeRows(file: string, rows: ReadonlyMap<string, string>): void {
  writeFileSync(file, [...rows].map(([oid, value]) => `${oid} ${value}\n`).join(""));
}

/** Implements snmpd's line-based `pass_persist` protocol on stdin and stdout. */
async function answer(file: string): Promise<void> {
  const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  const next = async (): Promise<string | undefined> => {
    const { value, done } = await lines.next();
    return done === true ? undefined : String(value);
  };
  const say = (...words: readonly string[]): void =>
    void process.stdout.write(`${words.join("\n")}\n`);
  const reply = (oid: string | undefined): void => {
    const value = oid === undefined ? undefined : readRows(file).get(oid);
    if (value === undefined) say("NONE");
    else say(`${APC}.${oid}`, /^\d+$/.test(value) ? "integer" : "string", value);
  };
  for (let word = await next(); word !== undefined; word = await next()) {
    if (word === "PING") say("PONG");
    if (word === "PING" || word === "") continue; // an empty line follows each value
    const oid = ((await next()) ?? "").slice(APC.length + 1);
    if (word === "get") reply(oid);
    else if (word === "getnext")
      reply([...readRows(file).keys()].sort(byOid).find((one) => byOid(one, oid) > 0));
    else {
      const [, value = ""] = ((await next()) ?? "").split(" ");
      const rows = readRows(file);
      if (!rows.has(oid)) say("not-writable");
      else {
        const effect = readRows(`${file}.effects`).get(oid);
        if (effect !== undefined) rows.set(effect, value);
        writeRows(file, rows.set(oid, value));
        say("DONE");
      }
    }
  }
}

function byOid(one: string, other: string): number {
  const [a, b] = [one, other].map((oid) => (oid === "" ? [] : oid.split(".").map(Number)));
  for (const [at, number] of a!.entries()) {
    if (at >= b!.length || number !== b![at]) return number - (b![at] ?? -1);
  }
  return a!.length - b!.length;
}

if (process.argv[1] === import.meta.filename) await answer(process.argv[2]!);
