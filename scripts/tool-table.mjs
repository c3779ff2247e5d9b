// The benchmarks, the comparisons with other programs, and the generators of pages.

/**
 * @typedef {object} Tool
 * @property {string} summary at most 62 characters
 * @property {string[]} command
 * @property {Record<string, string>} [env]
 * @property {boolean} [needsBuild]
 */

const NODE = ["node", "--conditions=@quorate/source", "--disable-warning=ExperimentalWarning"];
const REFERENCE_TESTS = [
  "scripts/docs/reference.test.ts",
  "services/policy-engine/src/metrics/metrics.test.ts",
  "services/quorate/src/compat/pacemaker/manual.test.ts",
];

const tool = (summary, ...args) => ({ summary, command: [...NODE, ...args] });
const onBuild = (...args) => ({ ...tool(...args), needsBuild: true });
const bench = (summary, stem) => onBuild(summary, `integration-tests/src/bench/${stem}.ts`);

/** @type {Record<string, Record<string, Tool>>} */
export const TOOLS = {
  bench: {
    "agent-tools": bench("the cost of Pacemaker's tools in twenty monitors", "agent-tools"),
    cluster: bench("the cost and speed of a cluster (root)", "cluster"),
    console: bench("the web console in Chromium", "console"),
    failover: bench("the outage after each failure, beside Pacemaker (root)", "failover/main"),
    fencing: tool("each fence driver against faulty devices", "scripts/fencing-matrix/main.ts"),
    domains: bench("readiness with and without failure domains", "domains"),
    guests: bench("the outage of a virtual machine, beside Pacemaker (root)", "guests/main"),
    idle: bench("the cost of a resting node, beside Pacemaker (root)", "idle/main"),
    log: bench("a node's start and data after a million log entries", "log"),
    mmp: bench("what ext4's mount protection adds to a failover (root)", "mmp"),
    notify: bench("how soon a webhook receives an event", "notify"),
    "on-call": bench("readiness and the configuration history", "on-call"),
    postgresql: bench(
      "the outage of a PostgreSQL client, beside Patroni (root)",
      "postgresql/main",
    ),
    scheduler: {
      summary: "a decision, beside crm_simulate",
      command: ["node", "integration-tests/src/bench/scheduler.ts"],
      needsBuild: true,
    },
    site: bench("a thousand storage targets, beside Pacemaker (root)", "site/main"),
    threads: bench("the CPU time of each thread of an idle node (root)", "threads"),
    watches: bench("the idle cost of 200 watched resources (root)", "watches"),
  },
  compare: {
    agents: {
      ...onBuild(
        "our resource agents with Debian's (root)",
        "integration-tests/src/run-tests.ts",
        "src/agents",
      ),
      env: { QUORATE_AGENT_CASES: "all" },
    },
    conformance: tool(
      "the scheduler on Pacemaker's regression cases",
      "libs/scheduler/conformance/run.ts",
    ),
    crm: tool("with recordings of crmsh", "scripts/crm-differential/report.ts"),
    differential: tool(
      "the scheduler with crm_simulate, on random CIBs",
      "libs/scheduler/conformance/differential.ts",
    ),
    "fetch-cases": tool(
      "gets the cases for conformance from Debian 13",
      "scripts/fetch-conformance-cases.ts",
    ),
    pcs: tool("with recordings of pcs", "scripts/pcs-differential/report.ts"),
    "real-shells": {
      summary: "the real pcs and crmsh on our tools (root)",
      command: ["scripts/real-shells/run.sh"],
    },
    "record-crm": tool("adds recordings of crmsh (root)", "scripts/crm-differential/record.ts"),
    "record-pcs": tool("adds recordings of pcs", "scripts/pcs-differential/record.ts"),
    "tool-calls": tool(
      "our tools with the calls in Debian's packages",
      "scripts/tool-calls/main.ts",
    ),
    twin: onBuild(
      "a running cluster with Pacemaker 3 (root)",
      "integration-tests/src/twin/main.ts",
    ),
  },
  docs: {
    commands: tool("the index of commands", "scripts/docs/commands-page.ts"),
    events: tool("the events", "scripts/docs/events-page.ts"),
    reference: {
      summary: "conditions, errors, metrics, properties, settings and tools",
      command: ["vitest", "run", ...REFERENCE_TESTS, "--update"],
    },
    failures: tool("the failure matrix", "scripts/docs/failures-page.ts"),
  },
};
