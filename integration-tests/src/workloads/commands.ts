/** The options of `npm run chaos`, `chaos:notify` and `endurance`: see docs/internals/tests.md. */
import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { resolve } from "node:path";
import { oneOf, readToolOptions, usage, whole } from "../../../scripts/parse-dev-script-options.ts";
import { describeFault as describeNotifyFault } from "../chaos-notify/fault.ts";
import { findExim } from "../chaos-notify/mail-server.ts";
import { planFaults } from "../chaos-notify/plan.ts";
import { describeFault } from "../chaos/fault.ts";
import { NODES, PROGRAMS } from "../chaos/nodes.ts";
import { planRounds } from "../chaos/plan.ts";
import { packetFilter } from "../testbed/packet-filter.ts";
import { NEEDED_FOR_NAMESPACES } from "../testbed/private-namespaces.ts";
import { renderSchedule } from "./schedule.ts";

export interface Launch {
  /** The arguments of run-tests.ts. */
  readonly test: readonly string[];
  /** The workload's variables, without the prefix `QUORATE_`. */
  readonly settings: Readonly<Record<string, string | number>>;
  /** After this time the run counts as hung. */
  readonly limitMinutes: number;
  readonly flags?: Readonly<Record<"plan" | "keep" | "optional", boolean>>;
  plan?(): string;
  /** Returns the prerequisites that this machine lacks, or "". */
  lacks?(): Promise<string>;
}

export const COMMANDS = { chaos, "chaos:notify": chaosNotify, endurance };

const SEEDS = 1_000_000;
const FLAG = { type: "boolean", default: false } as const;
const CHAOS_OPTIONS = {
  seed: text("1"),
  "log-level": text("info"),
  plan: FLAG,
  keep: FLAG,
  optional: FLAG,
};

function chaos(): Launch {
  const own = { minutes: text("3"), programs: text("services"), json: text("") };
  const flags = readToolOptions({ ...CHAOS_OPTIONS, ...own });
  const shared = chaosSettings(flags);
  const minutes = whole("--minutes", flags.minutes, 1);
  const layout = oneOf("--programs", flags.programs, ["services", "node"])!;
  // npm runs scripts in the project's directory; INIT_CWD is the user's directory
  const json = flags.json && resolve(process.env["INIT_CWD"] ?? "", flags.json);
  const size = { ms: minutes * 60_000, nodes: NODES, programs: PROGRAMS[layout] };
  const filter = `tc filter add dev lo ingress bpf da bytecode "${packetFilter([])}"`;
  const trial = `unshare --net sh -c 'tc qdisc add dev lo clsact && ${filter}'`;
  return {
    test: ["src/chaos.test.ts"],
    settings: { ...shared, CHAOS_MINUTES: minutes, CHAOS_PROGRAMS: layout, CHAOS_JSON: json },
    limitMinutes: 2 * minutes + 10,
    flags,
    plan: () =>
      planRounds({ seed: shared.CHAOS_SEED, ...size })
        .map(({ faults }) => renderSchedule(faults, describeFault))
        .join("everything heals, and is checked\n"),
    lacks: async () =>
      missing("tc", "flock") || (works(trial) ? "" : "packet filters (cls_bpf) in the kernel"),
  };
}

function chaosNotify(): Launch {
  const flags = readToolOptions({ ...CHAOS_OPTIONS, events: text("1000"), seconds: text("180") });
  const shared = chaosSettings(flags);
  const ms = whole("--seconds", flags.seconds, 1) * 1_000;
  return {
    test: ["src/chaos-notify.test.ts"],
    settings: { ...shared, CHAOS_MS: ms, CHAOS_EVENTS: whole("--events", flags.events, 1) },
    limitMinutes: ms / 60_000 + 6,
    flags,
    plan: () => renderSchedule(planFaults({ seed: shared.CHAOS_SEED, ms }), describeNotifyFault),
    lacks: async () => missing("openssl") || ((await findExim()) === null ? "Exim" : ""),
  };
}

function endurance(): Launch {
  // The published exit code of this command is 1 for a usage error too
  process.once("exit", (code) => (process.exitCode = code === 64 ? 1 : code));
  const { year, pauses, machines, ...values } = readToolOptions({
    year: FLAG,
    pauses: FLAG,
    rounds: { type: "string" },
    machines: { type: "string" },
    steps: text("100"),
    seed: text(String(randomInt(SEEDS))),
    gap: text("10"),
  });
  if (year && pauses) usage("--year and --pauses are separate runs: give one of them");
  if (machines !== undefined && !year) usage("--machines applies only to --year");
  const seed = whole("--seed", values.seed, 0);
  if (year) {
    const steps = whole("--steps", values.steps, 1);
    const settings = {
      YEAR_MACHINES: oneOf("--machines", machines, ["2", "3"]) ?? "3",
      YEAR_STEPS: steps,
      YEAR_SEED: seed,
      YEAR_GAP_MS: whole("--gap", values.gap, 1) * 1_000,
    };
    return { test: ["src/systemd/year/year.test.ts"], settings, limitMinutes: 15 * steps };
  }
  const rounds = whole("--rounds", values.rounds ?? (pauses ? "50" : "20"), 1);
  const limitMinutes = 10 * (rounds + 1);
  const settings = { ENDURANCE_ROUNDS: rounds };
  if (!pauses) return { test: ["src/endurance.test.ts"], settings, limitMinutes };
  const test = ["src/systemd/disturbances/long.test.ts", "-t", "random pauses"];
  return { test, settings: { PAUSES_ROUNDS: rounds, PAUSES_SEED: seed }, limitMinutes };
}

function chaosSettings(flags: Record<"seed" | "log-level", string>) {
  return {
    TEST_KIND: "namespaces",
    CHAOS_SEED: whole("--seed", flags.seed, 0),
    CHAOS_LOG_LEVEL: oneOf("--log-level", flags["log-level"], ["debug", "info"])!,
  };
}

function text(fallback: string): { type: "string"; default: string } {
  return { type: "string", default: fallback };
}

function missing(...programs: readonly string[]): string {
  if (process.getuid?.() !== 0) return "root";
  const needed = [...NEEDED_FOR_NAMESPACES, ...programs];
  return needed.filter((name) => !works(`command -v ${name}`)).join(", ");
}

function works(command: string): boolean {
  return spawnSync("sh", ["-c", command], { timeout: 60_000 }).status === 0;
}
