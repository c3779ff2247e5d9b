// A log of ordinary administration, with the cases that the fault profiles rarely or never reach.

export const SCRIPTED_NODES = ["n1", "n2", "n3"];

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration><crm_config/><nodes/><resources>
    <primitive id="web" class="ocf" provider="test" type="Server"/>
    <clone id="db-clone">
      <meta_attributes id="db-meta"><nvpair id="db-p" name="promotable" value="true"/></meta_attributes>
      <primitive id="db" class="ocf" provider="test" type="Server"/>
    </clone>
  </resources><constraints/></configuration><status/></cib>`;
const AGENT = { class: "ocf", provider: "test", type: "Server" };
const START_MS = 1_800_000_000_000;
const INTERVAL_MS = 10_000;

/**
 * Returns the commands of each step by the step's name. Each step continues the previous one.
 * @param {number} level the release's feature level
 */
export function scriptedSteps(level) {
  const { request, view, joined, result, report, cleanup, shutdown } = commandFactory();
  const monitor = (resource, rc, targetRc) =>
    result({ resource, task: "monitor", intervalMs: INTERVAL_MS, targetRc }, rc);
  const probe = (resource, rc) => result({ resource, task: "monitor", targetRc: 7 }, rc);
  const done = (resource, task) => result({ resource, task }, 0);
  const operation = { kind: "replace", section: "all", xml: CIB, force: true };
  return {
    start: [
      request({ kind: "featureLevel", level }),
      { ...request({ kind: "cib", operation }), requestId: "initial-cib" },
      view(SCRIPTED_NODES),
      ...SCRIPTED_NODES.map((node) => joined(node)),
      ...SCRIPTED_NODES.map((node) => report(node, probe("web", 7), done("db", "start"))),
      report("n1", done("db", "promote"), monitor("db", 8, 8)),
      report("n3", done("web", "start"), monitor("web", 0, 0)),
    ],
    "exit code 190": [report("n2", monitor("db", 190, 0))],
    "exit code 191": [report("n1", monitor("db", 191, 8))],
    "cleanup on one node": [cleanup("db", "n1")],
    "probe with exit code 191": [report("n1", probe("db", 191))],
    "cleanup on all nodes": [cleanup("db", null)],
    "claim before the probes": [view(SCRIPTED_NODES), joined("n2"), joined("n3")],
    probes: [report("n2", probe("db", 0)), report("n1", probe("db", 8))],
    "failure in a restarted executor's history": [joined("n2", monitor("db", 7, 0))],
    "clean leave": [shutdown("n2"), report("n2", done("db", "stop")), view(["n1", "n3"], "n2")],
    rejoin: [view(SCRIPTED_NODES), joined("n2")],
    "clean leave with an active resource": [shutdown("n3"), view(["n1", "n2"], "n3")],
    "cleanup of a node that has left": [cleanup("web", null)],
    "rejoin with an active resource": [view(SCRIPTED_NODES), joined("n3")],
  };
}

/** Returns functions that create commands. Call them in the order of the log. */
function commandFactory() {
  let count = 0;
  const nextMs = () => START_MS + 1_000 * ++count;
  const executors = new Map(SCRIPTED_NODES.map((node) => [node, { history: [] }]));
  const boot = (node) => ({ node, bootId: `boot-${node}` });
  const request = (command) => ({ ...command, atMs: nextMs(), requestId: `r${count}`, by: "root" });
  return {
    request,
    cleanup: (resource, node) => request({ kind: "cleanup", resource, node }),
    shutdown: (node) => request({ kind: "attribute", node, name: "shutdown", value: "1" }),
    view: (members, ...leavers) => {
      const gone = leavers.map((node) => ({ node, how: "left", reason: "it was stopped" }));
      return { kind: "view", atMs: nextMs(), dc: "n1", members: members.map(boot), gone };
    },
    joined: (node, ...unreported) => {
      const history = [...executors.get(node).history, ...unreported];
      const session = `session-${count}`;
      executors.set(node, { history: [...history], session, reportSequence: 0 });
      return { kind: "joined", atMs: nextMs(), ...boot(node), session, history };
    },
    report: (node, ...results) => {
      const executor = executors.get(node);
      executor.history.push(...results);
      executor.reportSequence += results.length;
      const { session, reportSequence } = executor;
      return { kind: "results", atMs: nextMs(), node, session, reportSequence, results };
    },
    result: ({ intervalMs = 0, targetRc = 0, ...action }, rc) => {
      const atMs = nextMs();
      const transitionKey = `1:${count}:${targetRc}:dc`;
      const call = { agent: AGENT, timeoutMs: 20_000, parameters: {}, meta: {} };
      const operation = { ...action, ...call, intervalMs, targetRc, transitionKey };
      const times = { startedAtMs: atMs, rcChangedAtMs: atMs, execMs: 5, queueMs: 0 };
      return { operation, callId: count, status: "done", rc, exitReason: "", ...times };
    },
  };
}
