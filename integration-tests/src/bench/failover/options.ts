/** The command line of `npm run bench -- failover`. */
import {
  listOf,
  readToolOptions,
  usage,
  whole,
} from "../../../../scripts/parse-dev-script-options.ts";
import { say } from "../output.ts";
import { commitsOf } from "../packages.ts";
import type { Plan } from "./rounds.ts";
import { ROWS, ROW_FAMILIES, type Row, VICTIMS, selectRows } from "./rows.ts";
import type { Column } from "./samples.ts";

const HELP = `npm run bench -- failover [OPTIONS]

  --cases LIST         daemon,address,mount,panic,power-loss,frozen,redfish,
                       main-process,two-nodes, or single rows such as
                       frozen-slow; pause checks the pause tolerance
  --systems LIST       quorate,pacemaker
  --no-peer            the same as --systems quorate
  --agents LIST        Quorate's agents: heartbeat (Debian's), quorate (its own)
  --against COMMIT     also measure the package of that commit; may be repeated
  --devices LIST       for power-loss and frozen: quick,slow (1 s per request)
  --victims LIST       the role of the active node: non-dc (default), dc
  --pause-tolerance T  the pause that both systems must survive (10s)
  --runs N             of each row (3)
  --long-runs N        of each row except power-loss-quick (as --runs)
  --search-steps N     bisections in the search for the longest pause (0)
  --timeline           print what each cluster reported during each outage
  --json               print JSON instead of tables
  --output FILE        also write the JSON to FILE, after every sample
`;
const SYSTEMS = ["quorate", "pacemaker"] as const;
const AGENTS = ["heartbeat", "quorate"] as const;
const DEVICES = ["quick", "slow"] as const;
const CASES = [...ROW_FAMILIES, ...ROWS.map(({ id }) => id), "pause", "rest"];
/** With a lower tolerance, Corosync's consensus timeout would be too short for its token timeout. */
const TOLERANCE_S_MIN = 2;
const TOLERANCE_S_MAX = 60;

export interface Options extends Plan {
  readonly rows: readonly Row[];
  /** The short hashes of `--against`. */
  readonly commits: readonly string[];
  readonly showsTimeline: boolean;
  readonly isJson: boolean;
  readonly output: string | null;
}

/** Exits after `--help`, and on an invalid option. */
export function readOptions(): Options {
  const values = readToolOptions({
    cases: { type: "string" },
    systems: { type: "string", default: SYSTEMS.join(",") },
    "no-peer": { type: "boolean", default: false },
    agents: { type: "string", default: AGENTS.join(",") },
    against: { type: "string", multiple: true },
    devices: { type: "string", default: DEVICES.join(",") },
    victims: { type: "string", default: "non-dc" },
    "pause-tolerance": { type: "string", default: "10s" },
    runs: { type: "string", default: "3" },
    "long-runs": { type: "string" },
    "search-steps": { type: "string", default: "0" },
    timeline: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
    output: { type: "string" },
    help: { type: "boolean", default: false },
    colds: { type: "string", default: "0" },
    peer: { type: "string" },
  });
  if (values.help) {
    process.stdout.write(HELP);
    process.exit(0);
  }
  const cases = values.cases === undefined ? null : listOf("--cases", values.cases, CASES);
  if (whole("--colds", values.colds, 0) > 0 || cases?.includes("rest") === true)
    say("Cold starts and idle cost are measured by: npm run bench -- cluster --rows cold,rest");
  if (values.peer !== undefined) say("--peer has no effect: Pacemaker comes from Debian.");
  const rows = selectRows({
    cases,
    devices: listOf("--devices", values.devices, DEVICES),
    victims: listOf("--victims", values.victims, VICTIMS),
  });
  const runs = whole("--runs", values.runs, 1);
  const longRuns = whole("--long-runs", values["long-runs"] ?? values.runs, 1);
  const runsOf = ({ id }: Row): number => (id.startsWith("power-loss-quick") ? runs : longRuns);
  const steps = whole("--search-steps", values["search-steps"], 0);
  const searchSteps = cases?.includes("pause") === true ? steps : null;
  const commits = commitsOf(values.against);
  const systems = listOf("--systems", values.systems, SYSTEMS);
  const providers = listOf("--agents", values.agents, AGENTS);
  const columnsOf = (version: Omit<Column, "agents">): Column[] =>
    providers.map((agents) => ({ ...version, agents }));
  const pacemaker: Column = { system: "pacemaker", agents: "heartbeat" };
  const columns = [
    ...(systems.includes("pacemaker") && !values["no-peer"] ? [pacemaker] : []),
    ...commits.flatMap((commit) => columnsOf({ system: "against", commit })),
    ...(systems.includes("quorate") ? columnsOf({ system: "quorate" }) : []),
  ];
  if (columns.length === 0 || (rows.length === 0 && searchSteps === null))
    usage("these options leave nothing to measure; see --help");
  return {
    columns,
    rows,
    rounds: rows.flatMap((row) => Array.from({ length: runsOf(row) }, () => row)),
    toleranceMs: toleranceOf(values["pause-tolerance"]),
    searchSteps,
    commits,
    showsTimeline: values.timeline,
    isJson: values.json,
    output: values.output ?? null,
  };
}

function toleranceOf(text: string): number {
  const count = Number(/^(\d+)s?$/.exec(text)?.[1]);
  if (count >= TOLERANCE_S_MIN && count <= TOLERANCE_S_MAX) return count * 1_000;
  const range = `from ${TOLERANCE_S_MIN}s to ${TOLERANCE_S_MAX}s`;
  return usage(`--pause-tolerance is whole seconds ${range}; not "${text}"`);
}
