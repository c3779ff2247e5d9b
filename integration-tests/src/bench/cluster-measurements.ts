/** The measurements that produce the rows of `npm run bench -- cluster`. */
import type { ChangesSample } from "./changes.ts";
import type { RowName, Value } from "./cluster-metric-definitions.ts";
import type { Plan, Sample } from "./five-nodes/samples.ts";
import type { PeerPlan } from "./five-nodes/pacemaker-side.ts";
import type { InstalledSample } from "./installed/main.ts";
import type { Layout } from "./installed/web-cluster.ts";
import { runProgram } from "./launcher.ts";
import type { ManyPeersSample } from "./many-peers/main.ts";
import type { ManyStarted } from "./many-resources.ts";
import { simulateOurs, simulatePeer } from "./simulate.ts";

/** The number of concurrent writers in the throughput measurement. */
const MANY = 32;
const LASTING_CHANGES = "65000";
/**
 * The number of witnesses (vote-only nodes) that are added to five full nodes to reach sixteen
 * nodes. Sixteen full nodes would overload a small machine.
 */
const WITNESSES = 11;
const DUMMIES = 500;

/**
 * The measurements to take in one turn. Quorate and Pacemaker are measured in alternating turns.
 */
export interface Turn {
  readonly rows: ReadonlySet<RowName>;
  readonly runs: number;
  readonly colds: number;
}

export interface Source {
  readonly rows: readonly RowName[];
  /** If true, the measurement takes minutes and runs only in the first turn. */
  readonly isOnce?: boolean;
  ours(turn: Turn): Promise<readonly Value[]>;
  /** Takes the same measurement on Pacemaker; absent if Pacemaker has no equivalent. */
  peer?(turn: Turn): Promise<readonly Value[]>;
}

/** Measures a cluster of five nodes with resource groups. */
const fiveNodes: Source = {
  rows: ["crash", "cold", "status"],
  async ours(turn) {
    const plan = planOf(turn, turn.rows.has("status") ? ["status"] : []);
    return (await samplesOf(plan)).flatMap(valuesOf);
  },
  async peer(turn) {
    const plan = planOf(turn, []);
    return plan.failovers + plan.colds === 0 ? [] : measurePeer(plan);
  },
};

/** Measures the CPU time and memory of three installed machines. */
const installed: Source = {
  rows: ["installed"],
  async ours() {
    const separate = costValues("services", await measureInstalled("services"));
    return [...separate, ...costValues("single", await measureInstalled("single"))];
  },
  async peer() {
    const samples = await measureInstalled("pacemaker");
    return [...costValues("services", samples), ...costValues("single", samples)];
  },
};

/** Measures one scheduler run on a CIB file. */
const simulate: Source = {
  rows: ["simulate"],
  ours: async () => (await simulateOurs()).map((value) => ({ figure: "simulate", value })),
  peer: async () => (await simulatePeer()).map((value) => ({ figure: "simulate", value })),
};

/** Measures the latency and throughput of configuration changes. */
const changes: Source = {
  rows: ["change", "writers"],
  async ours({ rows }) {
    const writers = [...(rows.has("change") ? [1] : []), ...(rows.has("writers") ? [MANY] : [])];
    const options = { writers: writers.join(",") };
    const samples = await runProgram<ChangesSample>("changes.ts", options);
    return samples.flatMap((sample): Value[] => {
      if (sample.kind !== "changes") return [];
      if (sample.writers > 1) return [{ figure: "writers", value: sample.perSecond }];
      return [
        { figure: "change", value: sample.p50Ms },
        { figure: "slowChange", value: sample.p99Ms },
      ];
    });
  },
  peer: async ({ rows }) => (rows.has("change") ? measurePeer({ changes: 50 }) : []),
};

/** Measures whether a node's memory grows or its throughput drops over many changes. */
const lasting: Source = {
  rows: ["lasting"],
  isOnce: true,
  async ours() {
    const options = { writers: "", many: LASTING_CHANGES };
    return (await runProgram<ChangesSample>("changes.ts", options)).flatMap((sample): Value[] => {
      if (sample.kind !== "lasting") return [];
      const { beforeMb, afterMb, perSecond } = sample;
      return [
        ...afterMb.map((mb, at): Value => ({ figure: "grown", value: mb / beforeMb[at]! })),
        { figure: "pace", value: perSecond.at(-1)! / perSecond[0]! },
      ];
    });
  },
};

const dummies: Source = {
  rows: ["dummies"],
  isOnce: true,
  async ours() {
    const options = { resources: DUMMIES };
    const samples = await runProgram<ManyStarted>("many-resources.ts", options);
    return samples.map(({ allMs }) => ({ figure: "dummies", value: allMs / 1_000 }));
  },
  peer: () => measurePeer({ size: { nodes: 3, groups: 0 }, dummies: DUMMIES }),
};

/** Measures a cluster of sixteen real nodes. */
const sixteen: Source = {
  rows: ["sixteen"],
  isOnce: true,
  async ours() {
    const plan = planOf({ rows: new Set(["crash"]), runs: 3, colds: 0 }, ["rest"]);
    const samples = await samplesOf(plan, WITNESSES);
    return samples.flatMap((sample): Value[] => {
      if (sample.kind === "rest") return [{ figure: "sixteen", value: sample.daemonsPercent }];
      return sample.kind === "failover" ? [{ figure: "sixteenCrash", value: sample.lastMs }] : [];
    });
  },
};

/** Measures one real node in a cluster with 63 emulated nodes, and with four for comparison. */
const manyPeers: Source = {
  rows: ["many"],
  isOnce: true,
  async ours() {
    const samples = await runProgram<ManyPeersSample>("many-peers/main.ts", {});
    const ofFive = await runProgram<ManyPeersSample>("many-peers/main.ts", { nodes: 5 });
    const ratio = ({ kind, percent }: Extract<ManyPeersSample, { percent: number }>): number => {
      const small = ofFive.find((sample) => sample.kind === kind);
      return small !== undefined && "percent" in small ? percent / small.percent : Number.NaN;
    };
    return samples.flatMap((sample): Value[] => {
      switch (sample.kind) {
        case "follows":
          return [
            { figure: "many", value: sample.percent },
            { figure: "manyRatio", value: ratio(sample) },
          ];
        case "leads":
          return [
            { figure: "manyLeads", value: sample.percent },
            { figure: "manyLeadsRatio", value: ratio(sample) },
          ];
        case "lost":
          return [{ figure: "manyLost", value: sample.noticedMs }];
      }
    });
  },
};

export const SOURCES: readonly Source[] = [
  fiveNodes,
  installed,
  changes,
  lasting,
  simulate,
  dummies,
  sixteen,
  manyPeers,
];

function planOf({ rows, runs, colds }: Turn, idleMeasurements: Plan["idleMeasurements"]): Plan {
  return {
    failovers: rows.has("crash") ? runs : 0,
    colds: rows.has("cold") ? colds : 0,
    idleMeasurements,
  };
}

function samplesOf(plan: Plan, witnesses = 0): Promise<readonly Sample[]> {
  return runProgram("five-nodes/quorate-side.ts", { plan: JSON.stringify(plan), witnesses });
}

async function measurePeer(plan: PeerPlan): Promise<readonly Value[]> {
  const options = { plan: JSON.stringify(plan) };
  return (await runProgram<Sample>("five-nodes/pacemaker-side.ts", options)).flatMap(valuesOf);
}

function measureInstalled(layout: Layout): Promise<readonly InstalledSample[]> {
  return runProgram("installed/main.ts", { layout });
}

function costValues(
  column: Exclude<Layout, "pacemaker">,
  samples: readonly InstalledSample[],
): readonly Value[] {
  return samples.flatMap(({ load, percent, megabytes, anonymousMegabytes }): Value[] =>
    load === "idle"
      ? [
          { figure: `${column}Cpu`, value: percent },
          { figure: `${column}Memory`, value: megabytes },
        ]
      : [
          { figure: `${column}ClientCpu`, value: percent },
          { figure: `${column}ClientMemory`, value: megabytes },
          { figure: `${column}Anonymous`, value: anonymousMegabytes },
        ],
  );
}

function valuesOf(sample: Sample): Value[] {
  switch (sample.kind) {
    case "failover": {
      const noticedMs = sample.noticedMs ?? Number.NaN;
      const confirmedMs = sample.confirmedMs ?? Number.NaN;
      return [
        { figure: "crash", value: sample.lastMs },
        { figure: "noticed", value: noticedMs },
        { figure: "fenced", value: confirmedMs - noticedMs },
        { figure: "started", value: sample.lastMs - confirmedMs },
      ];
    }
    case "cold":
      return [{ figure: "cold", value: sample.runningMs }];
    case "status":
    case "change":
      return [{ figure: sample.kind, value: sample.tookMs }];
    case "dummies":
      return [{ figure: "dummies", value: sample.tookMs / 1_000 }];
    case "rest":
      return [];
  }
}
