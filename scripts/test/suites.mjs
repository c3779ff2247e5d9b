// The catalogue of test suites. Every test file belongs to a suite, which suites.test.ts checks.
import { globSync } from "node:fs";
import { fail, projectDir } from "../setup.mjs";
import { countSeeds, countVerdict, countVitest, countCases, countComparedCibs } from "./counts.mjs";
import { DOCS_TESTS, UNIT_TESTS } from "./test-files.mjs";

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {string} summary a description of at most 46 characters
 * @property {"test" | "ci" | "system"} tier which run includes the suite: "test" for `npm test`,
 *   "ci" for `.ci/run`, "system" for `release-check`; each run includes the earlier tiers
 * @property {number} seconds an estimate for two cores, used unless durations.json has the suite
 * @property {() => string[]} command
 * @property {Record<string, string>} [env]
 * @property {string[]} [files] glob patterns of its test files, relative to the project's root
 * @property {string} [startsWith] the name of an earlier suite that mostly waits; both suites run
 *   in parallel
 * @property {boolean} [isExclusive] it overloads the machine, so it runs alone even with `--jobs`
 * @property {boolean} [isLowPriority] it only computes, and yields the CPU to real clusters
 * @property {boolean} [isRepetition] it repeats the cases of another suite, more often or on another
 *   Debian; a release does not need it
 * @property {boolean} [allowsNoSkips] `release-check` is incomplete if any of its tests is skipped
 * @property {string} [partOf] the suite that includes its cases, and replaces it in `release-check`
 * @property {string} [only] a pattern that selects tests by name; the suite fails if none matches
 * @property {boolean} [isFiltered] it runs only the files that a change affects
 * @property {boolean} [needsRoot] without root it has no test to run
 * @property {(output: string) => import("./counts.mjs").Counts} [count] absent: it is one check
 */

const SYSTEM_DIR = "integration-tests/";
/**
 * With this seed, the first twelve steps of the simulated year include all nine kinds of
 * administrative action and three disturbances.
 */
const YEAR_SEED = "950599";
const WORKLOADS = `${SYSTEM_DIR}src/workloads/main.ts`;
const SHORT_NOTIFY_RUN = ["--events", "200", "--seconds", "35", "--optional"];
/** The name of the test in node-loss.test.ts that `npm test` runs. */
const FIRST_FAILOVER = "a crashed node is fenced";
/** The last simulation seed of each tier. */
const SEEDS = { test: 12, ci: 150, system: 300 };
/** A long dead time keeps a busy machine from getting a healthy node fenced. */
const ON_LOOPBACK = { QUORATE_TEST_KIND: "loopback", QUORATE_TEST_DEAD_TIME_MS: "3000" };
/** A first and a later cut of the link, with each of two nodes as the active one. */
const DISTINCT_SPLITS = { QUORATE_TEST_SPLITS: "4" };
/** These files are slow, so the suite `unit` lacks them. */
const SAFETY_TESTS = ["libs/raft/src/safety.test.ts", "libs/sim/src/interlock.test.ts"];
/** Raft's first hundred seeds, and the interlock at the current feature level. */
const SHORT_SAFETY_RUN = String.raw`seed \d\d?$|^at the current feature level`;
/** The unit tests that run more seeds or random cases if QUORATE_TEST_ALL_SEEDS is 1. */
const SEEDED_TESTS = [
  "libs/sim/src/replication.test.ts",
  "libs/sim/src/device-sets/device-sets.property.test.ts",
  "libs/sim/src/isolation.test.ts",
  "libs/sim/src/scenario.test.ts",
  "libs/sim/src/shared-files.test.ts",
  "libs/sim/src/unfencing.test.ts",
  "services/quorate/src/commands/access/roles.property.test.ts",
];

/** @type {Suite[]} */
const FAST = [
  check("types", "the type checker, on the source", 7, "npm run --silent typecheck"),
  check("lint", "lint of all code", 10, "oxlint --type-aware"),
  check("format", "the format of all code", 2, "oxfmt --check **/*.{ts,tsx,css} **/*.mjs"),
  check("contracts", "the Protobuf contracts", 1, "buf lint"),
  check("licences", "licences of the dependencies", 1, "node scripts/licences.mjs --check"),
  {
    name: "docs",
    summary: "links, citations and generated pages",
    tier: "test",
    seconds: 14,
    files: DOCS_TESTS,
    command: () => ["vitest", "run", "--project", "docs"],
    isExclusive: true,
    count: countVitest,
  },
  unit("quick"),
  {
    name: "safety",
    summary: "a short run of Raft's and the interlock's tests",
    tier: "test",
    seconds: 15,
    files: SAFETY_TESTS,
    only: SHORT_SAFETY_RUN,
    command: () => ["vitest", "run", "--project", "unit", ...SAFETY_TESTS, "-t", SHORT_SAFETY_RUN],
    isExclusive: true,
    count: countVitest,
  },
  {
    ...clusters("clusters", "a real failover on loopback", 25, ["node-loss"], FIRST_FAILOVER),
    tier: "test",
    env: ON_LOOPBACK,
    partOf: "loopback",
  },
  { ...simulation("simulation", 1, SEEDS.test), startsWith: "clusters" },
];

/** @type {Suite[]} */
const CI = [
  unit("slow"),
  {
    ...clusters("loopback", "failover, quorum and recovery on loopback", 140, [
      "node-loss",
      "quorum",
    ]),
    env: ON_LOOPBACK,
  },
  { ...simulation("ci-simulation", SEEDS.test + 1, SEEDS.ci), startsWith: "loopback" },
  {
    ...machines(
      "short-fencing",
      "fence_ipmilan reboots a hung node",
      45,
      ["fence-agents/fence-agents"],
      "fence_ipmilan reboots a hung node",
    ),
    partOf: "fence-agents",
  },
  {
    ...machines(
      "short-two-nodes",
      "two nodes: a power cut and a cut link",
      110,
      ["systemd/two-nodes/failures"],
      "node1 loses its power while|a cut link leaves exactly",
    ),
    env: { QUORATE_TEST_SPLITS: "1" },
    partOf: "two-nodes",
  },
  {
    ...machines(
      "short-rolling",
      "a rolling reboot of two machines",
      70,
      ["systemd/rolling/patch"],
      "2 machines",
    ),
    partOf: "rolling",
  },
  {
    ...clusters("short-upgrade", "a rolling upgrade from the last release", 200, [
      "upgrade-events",
      "upgrade-store",
    ]),
    command: () => ["node", "scripts/test-upgrade.mjs", "--short"],
    partOf: "upgrade",
  },
  machines("debian-package", "the Debian package and its page", 190, ["systemd/debian-package"]),
  machines("tutorial", "getting-started.md, word for word", 90, ["systemd/getting-started"]),
  {
    name: "bare-machine",
    summary: "the demo and npm package on a bare Debian",
    seconds: 330,
    needsRoot: true,
    command: () => program("integration-tests/src/bare-machine/main.ts"),
    count: countCases,
  },
  {
    name: "chaos",
    summary: "three minutes of random faults",
    seconds: 210,
    needsRoot: true,
    files: [`${SYSTEM_DIR}src/chaos.test.ts`],
    command: () => program(WORKLOADS, "chaos", "--minutes", "3", "--optional"),
    count: countVerdict,
  },
].map((suite) => ({ ...suite, tier: "ci" }));

const ANSIBLE = machines("ansible", "the Ansible role", 350, ["systemd/ansible"]);
const APT = machines("apt-repository", "installing and upgrading by apt", 780, [
  "systemd/release/apt-*",
]);
const UNITS = machines("unit-resources", "systemd units as resources", 900, [
  "systemd/unit-resources/*",
]);

/** @type {Suite[]} */
const SYSTEM = [
  {
    name: "all-seeds",
    summary: "seeded unit tests, with all their seeds",
    seconds: 85,
    files: SEEDED_TESTS,
    command: () => ["vitest", "run", "--project", "unit", ...SEEDED_TESTS],
    env: { QUORATE_TEST_ALL_SEEDS: "1" },
    isExclusive: true,
    count: countVitest,
  },
  simulation("more-simulation", SEEDS.ci + 1, SEEDS.system),
  {
    name: "matrix",
    summary: "every lasting fault, and 500 pairs",
    seconds: 700,
    command: () => program("libs/sim/run-matrix.ts", "--cells", "--pairs", "500"),
    isLowPriority: true,
    count: countSeeds,
  },
  {
    name: "layouts",
    summary: "predicted and real losses in 1,000 layouts",
    seconds: 600,
    command: () => program("libs/sim/run-layouts.ts", "--layouts", "1000"),
    isLowPriority: true,
    count: countSeeds,
  },
  clusters("failures", "lost nodes, lost quorum, hung disks", 700, [
    "detours",
    "failing-disk",
    "hangs",
    "node-loss",
    "pause-settings",
    "power-cut-events",
    "quorum",
    "recovery",
    "second-network",
    "server-pairs",
    "unfenceable-peer",
    "waiting-clients",
  ]),
  clusters("attachment", "pulled cables, dead ports, a switch's reboot", 120, ["attachment"]),
  clusters("nodes", "adding nodes, restarting services, keys", 370, [
    "key-files",
    "new-addresses",
    "node-identity",
    "nodes",
    "preflight",
    "secure-bus",
    "services",
  ]),
  clusters("weak-key", "a computable cluster key is replaced by hand", 180, ["weak-key"]),
  clusters("shared-secrets", "nodes fence with a changed password", 200, ["shared-secrets"]),
  clusters("local-liveness", "hung and killed services, and a full /run", 120, ["local-liveness"]),
  clusters("resources", "groups, clones, PVFS2, PostgreSQL, DRBD", 400, [
    "disk-records",
    "disks",
    "drbd-handlers",
    "first-cluster",
    "large-cib",
    "large-load",
    "postgresql",
    "promotion",
    "pvfs2-guide",
    "resource-secrets",
    "resources",
    "returning-disks",
  ]),
  clusters("interfaces", "alerts, metrics, clients, Pacemaker's tools", 340, [
    "alarms",
    "alert-agents",
    "cut-notifier",
    "live-warnings",
    "metrics",
    "notify",
    "programs",
    "tool-calls",
  ]),
  clusters("outside-clients", "grpcurl, Python, Go's NATS client, promtool", 150, [
    "outside-clients",
  ]),
  clusters("on-call", "history, hangs, readiness, remote commands", 540, [
    "on-call",
    "readiness",
    "remote-commands",
    "host-keys",
  ]),
  clusters("console", "the web console in Chromium", 700, ["console/*"]),
  machines("installed-console", "the console through an address and a proxy", 240, [
    "systemd/console/*",
  ]),
  clusters("debian-servers", "NATS and Alertmanager of Debian 12 and 13", 180, [
    "debian-servers/*",
  ]),
  machines("readiness", "faults of standbys, and power cuts that confirm them", 900, [
    "systemd/readiness/*",
  ]),
  machines("rooms", "the recipe for two rooms, power losses and a cut link", 420, [
    "systemd/rooms/*",
  ]),
  machines("agents", "our resource agents beside Debian's", 280, ["agents/*"]),
  machines("sbd", "SBD on loop devices, beside Debian's sbd", 100, ["sbd/*"]),
  machines("bus", "simultaneous joins and key rotations", 300, ["systemd/bus/reloads"]),
  {
    ...machines("more-bus", "20 times five joins, and 20 key rotations", 2400, [
      "systemd/bus/reloads",
    ]),
    env: { QUORATE_TEST_BUS_ROUNDS: "20" },
    isRepetition: true,
  },
  machines("installed-upgrade", "the last release's package, upgraded and back", 600, [
    "systemd/bus/{last,refused}-release",
  ]),
  machines("bus-disk", "the event archive's disk fails, under systemd", 240, ["systemd/bus-disk"]),
  machines("fence-agents", "Debian's fence agents in a running cluster", 330, ["fence-agents/*"]),
  machines("containers", "nodes in containers", 110, ["containers/containers"]),
  machines("container-hosts", "a container for each service, and their upgrade", 480, [
    "containers/hosts",
  ]),
  machines("administration", "init, join, import, roles, under systemd", 1_070, [
    "systemd/{access,adopt,founding,import,installation,power,secure,units,witness}",
    "systemd/weak-secrets",
  ]),
  {
    ...machines("debian-13", "units, reboots and a witness on Debian 13", 220, [
      "systemd/{power,units,witness}",
    ]),
    isRepetition: true,
    env: { QUORATE_TEST_DEBIAN: "13" },
  },
  UNITS,
  onDebian13(UNITS),
  {
    ...machines(
      "more-unit-moves",
      "50 moves of a unit while systemd reloads",
      240,
      ["systemd/unit-resources/jobs"],
      "moves outlast",
    ),
    env: { QUORATE_TEST_MOVES: "50" },
    isRepetition: true,
  },
  machines("cluster-stop", "stop, power off and start of three and two machines", 400, [
    "systemd/cluster-stop",
  ]),
  machines("rolling", "rolling reboots of two, three and five machines, and their failures", 700, [
    "systemd/rolling/*",
  ]),
  {
    ...machines("orangefs", "real OrangeFS, if PVFS2_PREFIX names one", 1900, ["systemd/pvfs2/*"]),
    allowsNoSkips: true,
  },
  {
    ...ownKernels("pvfs2-mount", "OrangeFS's kernel client, with PVFS2_PREFIX", 600, [
      "uml/devices/pvfs2-mount",
    ]),
    allowsNoSkips: true,
  },
  ownKernels("san", "multipath, fence_scsi, softdog and SBD on iSCSI", 1760, ["uml/devices/san"]),
  machines("lustre", "the Lustre recipe, with powerman and zfs-fuse", 600, ["systemd/lustre/*"]),
  machines("application", "the recipe for a unit, a container and a database", 240, [
    "systemd/application/recipe",
  ]),
  machines("shutdown-order", "reboots with Docker, Podman and daemons that hang", 300, [
    "systemd/application/shutdown",
  ]),
  machines("shared-files", "shared files: reboots, edits and a frozen disk", 300, [
    "systemd/shared-files",
  ]),
  machines("watches", "failures noticed between two monitors", 300, ["systemd/watches/*"]),
  machines("manual-work", "moves and mounts by hand, with a disk and nginx", 360, [
    "systemd/manual-work",
    "systemd/work-outside-maintenance",
  ]),
  machines("guide", "the npm install guide, word for word", 175, ["systemd/guide"]),
  machines("rpm", "the RPM and its page, with dnf, zypper and firewalld", 240, ["systemd/rpm/*"]),
  clusters("release-folder", "npm run release, and its site in Chromium", 240, ["release/*"]),
  APT,
  onDebian13(APT),
  machines("dnf-repository", "the signed repository, with dnf and zypper", 180, [
    "systemd/release/dnf",
  ]),
  {
    name: "npm-package",
    summary: "failovers from the npm package and a git URL",
    seconds: 600,
    command: () => program("integration-tests/src/release/try-npm-package.ts"),
  },
  ANSIBLE,
  onDebian13(ANSIBLE),
  onDebian13(machines("debian-package", "the Debian package", 240, ["systemd/debian-package"])),
  {
    ...machines("takeover", "from a running Pacemaker 3, and back", 600, [
      "systemd/takeover/takeover",
    ]),
    env: { QUORATE_TEST_DEBIAN: "13" },
  },
  machines("takeover-pcs", "from two nodes of Pacemaker 2.1, and back", 240, [
    "systemd/takeover/pcs-pair",
  ]),
  {
    name: "fresh-cibs",
    summary: "200 new random CIBs against crm_simulate",
    seconds: 50,
    command: () => program("libs/scheduler/conformance/fresh-seeds.ts"),
    isLowPriority: true,
    count: countComparedCibs,
  },
  {
    name: "twin",
    summary: "all scenarios against Pacemaker's recordings",
    seconds: 1800,
    needsRoot: true,
    command: () => program("integration-tests/src/twin/main.ts", "--run", "quorate", "--optional"),
    count: countCases,
  },
  {
    ...machines("two-nodes", "two nodes: failures, growth and the how-to", 900, [
      "systemd/two-nodes/*",
    ]),
    env: DISTINCT_SPLITS,
  },
  machines("drill", "swapped cables and broken standbys, on two and three machines", 900, [
    "systemd/drill",
  ]),
  {
    ...machines("fence-races", "16 cut links, with four kinds of device", 300, [
      "systemd/fence-races",
    ]),
    env: DISTINCT_SPLITS,
  },
  {
    ...machines("more-fence-races", "80 cut links, with four kinds of device", 1200, [
      "systemd/fence-races",
    ]),
    isRepetition: true,
  },
  machines("lasting-faults", "the failure matrix on three machines", 1650, [
    "systemd/lasting-faults/three-nodes",
  ]),
  machines("lasting-faults-2", "the failure matrix on two machines", 3000, [
    "systemd/lasting-faults/two-nodes",
  ]),
  machines("disturbances", "short pauses, outages and disk stalls", 180, [
    "systemd/disturbances/basic",
  ]),
  {
    ...machines("long-disturbances", "long outages, load, memory, clock jumps", 780, [
      "systemd/disturbances/{load-and-clock,long,memory}",
    ]),
    isExclusive: true,
  },
  {
    ...machines("year", "twelve steps of a random year", 300, ["systemd/year/year"]),
    env: {
      QUORATE_YEAR_STEPS: "12",
      QUORATE_YEAR_SEED: YEAR_SEED,
      // Allow long client outages, because the machine may be busy with other work
      QUORATE_YEAR_GAP_MS: "30000",
    },
  },
  machines("databases", "redis, PostgreSQL and MariaDB", 2400, ["databases/*"]),
  ownKernels("uml", "machines with a kernel of their own", 120, ["uml/machines/*"]),
  ownKernels("file-power-cuts", "power cuts while shared files are written", 600, [
    "uml/shared-files",
  ]),
  ownKernels("uml-kernel", "the OOM killer, and the report of a real panic", 300, ["uml/kernel"]),
  ownKernels("nfs", "NFS on a shared disk, and an older setup", 900, [
    "uml/nfs/{older-setup,shared-disk}",
  ]),
  {
    ...ownKernels("drbd-steps", "NFS on DRBD under 20 moves and faults", 3500, ["uml/nfs/drbd"]),
    allowsNoSkips: true,
  },
  {
    ...machines("database-steps", "PostgreSQL 17 and MariaDB, 30 faults each", 3500, [
      "systemd/database-steps/{mariadb,postgresql}",
    ]),
    env: { QUORATE_TEST_DEBIAN: "13" },
  },
  ...["postgresql", "mariadb"].map((server) => ({
    ...machines(`${server}-steps`, `the 30 faults of ${server} on Debian 12`, 1750, [
      `systemd/database-steps/${server}`,
    ]),
    isRepetition: true,
  })),
  machines("database-cuts", "a power cut of each node in each step of `database create`", 1500, [
    "systemd/database-cuts/*",
  ]),
  machines("read-address", "PostgreSQL's read address in ten quiet minutes", 750, [
    "systemd/database-steps/read-address",
  ]),
  machines("database-upgrade", "both databases of the last release are upgraded", 600, [
    "systemd/database-steps/upgrade",
  ]),
  machines("guests", "guests of libvirt: the recipe, 30 moves and faults, TPMs and backups", 1400, [
    "systemd/guests/*",
  ]),
  machines("harmless-commands", "200 commands that must not disturb PostgreSQL", 300, [
    "systemd/harmless-commands/*",
  ]),
  {
    name: "chaos-notify",
    summary: "event delivery under random faults",
    seconds: 60,
    needsRoot: true,
    files: [`${SYSTEM_DIR}src/chaos-notify.test.ts`],
    command: () => program(WORKLOADS, "chaos:notify", ...SHORT_NOTIFY_RUN),
    count: countVerdict,
  },
  {
    ...clusters("endurance", "two rounds of cold starts and restarts", 90, ["endurance"]),
    env: { QUORATE_ENDURANCE_ROUNDS: "2" },
  },
  {
    ...clusters("many-nodes", "sixteen nodes lose seven at once", 130, ["many-nodes"]),
    env: { QUORATE_MANY_NODES: "16" },
    isExclusive: true,
  },
  {
    ...clusters("upgrade", "rolling upgrades from the last release", 560, [
      "upgrade-{events,liveness,starts,store,weak-key}",
    ]),
    command: () => ["node", "scripts/test-upgrade.mjs"],
  },
].map((suite) => ({ ...suite, tier: "system" }));

/** @type {Suite[]} */
export const SUITES = [...FAST, ...CI, ...SYSTEM];

/**
 * Aliases for sets of suites.
 *
 * @type {Record<string, Suite[]>}
 */
export const GROUPS = {
  ci: CI,
  integration: named("failures", "nodes", "resources", "interfaces", "agents", "containers"),
  "more-splits": named("more-fence-races"),
  quick: FAST,
};

/** Exits if no suite or group has this name. @param {string} word @returns {Suite[]} */
export function suitesCalled(word) {
  const suites = Object.hasOwn(GROUPS, word) ? GROUPS[word] : named(word);
  if (suites.length === 0) fail(`there is no test suite "${word}"; see npm test -- list`);
  return suites;
}

/** @param {string[]} names @returns {Suite[]} in the catalogue's order */
export function named(...names) {
  return SUITES.filter(({ name }) => names.includes(name));
}

/** @param {Suite} suite @returns {string[]} its test files, relative to the project's root */
export function filesOf({ files = [] }) {
  return globSync(files, { cwd: projectDir }).sort();
}

/**
 * @param {"quick" | "slow"} speed see durations.mjs
 * @param {string[]} [filters] folders and files; none selects all
 * @returns {Suite}
 */
export function unit(speed, filters = []) {
  const isFiltered = filters.length > 0;
  // A changed package may have no tests, but a full run that finds none must fail
  const selection = isFiltered ? ["--passWithNoTests", ...filters] : [];
  return {
    ...(speed === "quick" ? { name: "unit", seconds: 90 } : { name: "slow-unit", seconds: 450 }),
    summary: isFiltered ? filters.join(" ") : `the ${speed} unit tests`,
    tier: "test",
    files: UNIT_TESTS,
    command: () => ["vitest", "run", "--project", "unit*", ...selection],
    // See libs/fixtures/src/program-file.ts
    env: { QUORATE_TEST_SPEED: speed, QUORATE_TEST_BUNDLED: isFiltered ? "0" : "1" },
    count: countVitest,
    isExclusive: true,
    isFiltered,
  };
}

/** @param {string} name @param {number} first @param {number} last @returns {Suite} */
function simulation(name, first, last) {
  const seeds = last - first + 1;
  return {
    name,
    summary: `simulated clusters, seeds ${first} to ${last}`,
    tier: "test",
    seconds: seeds / 2,
    command: () => program("libs/sim/run.ts", "--seeds", String(seeds), "--start", String(first)),
    count: countSeeds,
    isLowPriority: true,
  };
}

/** A static check. @returns {Suite} */
function check(name, summary, seconds, line) {
  return {
    name,
    summary,
    tier: "test",
    seconds,
    isExclusive: true,
    command: () => line.split(" "),
  };
}

/**
 * Returns a suite of test files in `integration-tests/src`; `stems` are the file names without
 * `.test.ts`. With root, the test machines are namespaces; otherwise they are processes on loopback
 * addresses.
 * @returns {Omit<Suite, "tier">}
 */
function clusters(name, summary, seconds, stems, only) {
  const files = stems.map((stem) => `${SYSTEM_DIR}src/${stem}.test.ts`);
  const paths = () => filesOf({ files }).map((path) => path.slice(SYSTEM_DIR.length));
  const command = () => [...runOnMachines(paths()), ...(only === undefined ? [] : ["-t", only])];
  return { name, summary, seconds, files, only, command, count: countVitest };
}

/** Like `clusters`, for tests that need root. @returns {Omit<Suite, "tier">} */
function machines(name, summary, seconds, stems, only) {
  return { ...clusters(name, summary, seconds, stems, only), needsRoot: true };
}

/** Like `machines`, for User-mode Linux, which needs all cores. @returns {Omit<Suite, "tier">} */
function ownKernels(name, summary, seconds, stems) {
  return { ...machines(name, summary, seconds, stems), isExclusive: true };
}

/** @param {Omit<Suite, "tier">} suite @returns {Omit<Suite, "tier">} the same on Debian 13 */
function onDebian13({ name, summary, ...rest }) {
  const env = { QUORATE_TEST_DEBIAN: "13" };
  return {
    ...rest,
    name: `${name}-13`,
    summary: `${summary} on Debian 13`,
    env,
    isRepetition: true,
  };
}

/** @param {string[]} files @returns {string[]} */
function runOnMachines(files) {
  return program("integration-tests/src/run-tests.ts", ...files);
}

/** @param {string} file @param {string[]} args @returns {string[]} */
function program(file, ...args) {
  return ["node", "--conditions=@quorate/source", file, ...args];
}
