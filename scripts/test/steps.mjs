// The steps of `npm test`.
import { join } from "node:path";
import { nodeBinary, projectDir } from "../setup.mjs";
import { withoutColours } from "./failures.mjs";

const SIMULATION_SEEDS = "300";
const QUICK_SEEDS = "40";
/** The libraries, but for two whose tests take minutes. Those of services start programs. */
const QUICK_PACKAGES = ["./libs/*", "!./libs/sim", "!./libs/runtime"];
/** Its first twelve steps have all nine kinds of administration in them, and three disturbances. */
const YEAR_SEED = "950599";
/** Whoever runs the tests may do other things too. */
const BUSY_GAP_S = "30";
/** Many tests wait for programs that they have started. */
const PACKAGES_AT_A_TIME = "3";
const NONE = () => 0;

/**
 * @typedef {object} Step
 * @property {string} name
 * @property {string[]} command
 * @property {(text: string) => number} count how many tests its output says it ran
 * @property {boolean} [isBeside] it mostly waits, and runs beside the others
 */

/** @param {string} file @param {string[]} args @returns {string[]} a program of the project */
const program = (file, ...args) => [
  nodeBinary,
  "--conditions=@quorate/source",
  join(projectDir, file),
  ...args,
];
/** @param {string[]} args @returns {string[]} */
const integration = (...args) => [
  "npm",
  "run",
  "--silent",
  "test:integration",
  "--workspace",
  "integration-tests",
  ...(args.length === 0 ? [] : ["--", ...args]),
];
/** @param {string} seeds @returns {Step} */
const simulation = (seeds) => ({
  name: "simulation",
  command: program("libs/sim/run.ts", "--seeds", seeds),
  count: numberIn(/^(\d+) seeds, 0 with a violation/m),
});

/** @type {Step[]} */
const CHECKS = [
  {
    name: "types",
    command: ["tsc", "--project", "tsconfig.tests.json"],
    count: NONE,
  },
  { name: "lint", command: ["npm", "run", "--silent", "lint"], count: NONE },
];
/** @type {Step} */
const UNIT = {
  name: "unit",
  command: [
    "turbo",
    "run",
    "test",
    "--continue",
    "--output-logs=new-only",
    "--ui=stream",
    `--concurrency=${PACKAGES_AT_A_TIME}`,
  ],
  count: vitestCount,
};

/** @type {Step[]} */
export const STEPS = [
  ...CHECKS,
  { name: "contracts", command: ["buf", "lint"], count: NONE },
  {
    name: "licences",
    command: [nodeBinary, join(projectDir, "scripts/licences.mjs"), "--check"],
    count: NONE,
  },
  {
    name: "docs",
    command: [
      "vitest",
      "run",
      "--config",
      join(projectDir, "vitest.config.ts"),
      "--root",
      join(projectDir, "scripts/docs"),
    ],
    count: vitestCount,
  },
  UNIT,
  simulation(SIMULATION_SEEDS),
  { name: "integration", command: integration(), count: vitestCount },
  {
    name: "year",
    command: [
      nodeBinary,
      join(projectDir, "scripts/endurance.mjs"),
      "--year",
      "--steps",
      "12",
      "--seed",
      YEAR_SEED,
      "--gap",
      BUSY_GAP_S,
    ],
    count: vitestCount,
  },
  {
    name: "disturbances",
    command: integration("src/systemd/disturbances/basic.test.ts"),
    count: vitestCount,
  },
  {
    name: "debian-package",
    command: integration("src/systemd/debian-package.test.ts"),
    count: vitestCount,
  },
  {
    name: "chaos",
    command: program("integration-tests/src/chaos/main.ts", "--minutes", "3", "--optional"),
    count: (text) => (/^chaos: nothing went wrong/m.test(text) ? 1 : 0),
  },
  {
    name: "chaos-notify",
    command: program(
      "integration-tests/src/chaos-notify/main.ts",
      "--events",
      "200",
      "--seconds",
      "35",
      "--optional",
    ),
    count: (text) => (/^chaos:notify: nothing went wrong/m.test(text) ? 1 : 0),
  },
  {
    name: "bare-machine",
    command: program("integration-tests/src/bare-machine/main.ts"),
    count: numberIn(/^bare machine: (\d+) passed, 0 failed/m),
  },
];

/**
 * `npm test -- quick`: what finds most mistakes in a few minutes.
 *
 * @type {Step[]}
 */
export const QUICK = [
  ...CHECKS,
  { ...UNIT, command: [...UNIT.command, ...QUICK_PACKAGES.map((one) => `--filter=${one}`)] },
  simulation(QUICK_SEEDS),
  {
    name: "failover",
    isBeside: true,
    command: integration("src/node-loss.test.ts", "-t", "a crashed node is fenced"),
    count: vitestCount,
  },
];

/** @param {RegExp} pattern @returns {(text: string) => number} */
function numberIn(pattern) {
  return (text) => Number(pattern.exec(text)?.[1] ?? 0);
}

/** Sum over the closing lines of vitest. @param {string} text */
function vitestCount(text) {
  return [...withoutColours(text).matchAll(/Tests\s+(?:\d+ failed \| )?(\d+) passed/g)].reduce(
    (sum, [, count]) => sum + Number(count),
    0,
  );
}
