/**
 * The policy-engine's real API over gRPC, with roles and agents, on a cluster whose nodes are
 * simulated: the state machine applies each change, and the scheduler's actions succeed at once.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Caller } from "@quorate/access";
import { type Cib, parseCib, serializeXml } from "@quorate/cib";
import { type QuorateClient, connectClient } from "@quorate/client";
import { changeConfiguration, readStatements } from "@quorate/crmsh";
import { describeSteps, simulatedReplica } from "@quorate/policy-engine";
import { parseConfig, serveRpc, silentLogger, systemClock } from "@quorate/runtime";
import { readState } from "@quorate/scheduler";
import { CibServiceService, InspectServiceService } from "@quorate/wire";
import { createActionService } from "../../services/policy-engine/src/actions/action-service.ts";
import { JOBS } from "../../services/policy-engine/src/analysis/analysis-jobs.ts";
import { createCibService } from "../../services/policy-engine/src/calls/cib-service.ts";
import { createOperateService } from "../../services/policy-engine/src/calls/resource-and-node-commands.ts";
import { whatIfCalls } from "../../services/policy-engine/src/inspect/what-if-calls.ts";
import { runCli } from "../../services/quorate/src/run-cli.ts";
import { fakeCliEnvironment } from "./cli-environment.ts";

export const ROLES = ["administrator", "operator", "observer"] as const;
export const NODES = ["ash", "elm", "oak"] as const;

export interface SimulatedCluster {
  /** Calls the API in the current role. */
  readonly client: QuorateClient;
  role: (typeof ROLES)[number];
  /** Starts anew with these crmsh statements, and lets the resources start. */
  load(statements: string): void;
  /** Runs a `quorate` command line. Words are separated by spaces. */
  run(line: string): Promise<{ readonly code: number; readonly text: string }>;
  /** Lets the cluster settle, and returns its steps since the last call. */
  steps(): readonly string[];
  cib(): Cib;
  /** Returns the nodes on which a primitive is active. */
  nodesOf(resource: string): readonly string[];
  stop(): Promise<void>;
}

/** The agent `ocf:test:Service`. It rejects an `ip` that ends in four digits. */
const AGENT = `#!/bin/sh
case $1 in
meta-data) echo '<resource-agent name="Service"><parameters>
  <parameter name="ip"/><parameter name="size"/><parameter name="password"/></parameters><actions>
  <action name="start"/><action name="stop"/><action name="promote"/><action name="demote"/>
  <action name="monitor" interval="10s" timeout="20s"/><action name="validate-all"/>
  </actions></resource-agent>' ;;
validate-all) case $OCF_RESKEY_ip in *[0-9][0-9][0-9][0-9])
  echo "ocf-exit-reason:$OCF_RESKEY_ip is no address" >&2; exit 6 ;; esac ;;
esac
`;

const STATE = 'in_ccm="true" crmd="online" join="member" expected="member"';
const EMPTY = `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"
  have-quorum="1"><configuration><crm_config/>
  <nodes>${NODES.map((name) => `<node id="${name}" uname="${name}"/>`).join("")}</nodes>
  <resources/><constraints/>
  <acls>${ROLES.map((id) => `<acl_target id="${id}1"><role id="${id}"/></acl_target>`).join("")}</acls>
  </configuration>
  <status>${NODES.map((id) => `<node_state id="${id}" uname="${id}" ${STATE}/>`).join("")}</status>
</cib>`;

function cibOf(statements: string): Cib {
  const read = readStatements(`property enable-acl=true stonith-enabled=false\n${statements}`);
  const empty = parseCib(EMPTY);
  const changed = empty.ok && changeConfiguration(empty.value.cib.root, read.statements, "create");
  const loaded = changed && changed.ok && parseCib(serializeXml(changed.value));
  if (loaded && loaded.ok && read.issues.length === 0) return loaded.value.cib;
  throw new Error(`invalid statements: ${JSON.stringify([read.issues, loaded || changed])}`);
}

export async function startSimulatedCluster(): Promise<SimulatedCluster> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-simulated-"));
  const agents = join(folder, "agents");
  mkdirSync(join(agents, "test"), { recursive: true });
  writeFileSync(join(agents, "test", "Service"), AGENT, { mode: 0o755 });
  const text = JSON.stringify({
    cluster: "grove",
    node: NODES[0],
    nodes: NODES.map((name, at) => ({ name, address: `127.0.0.${at + 1}` })),
    paths: { data: folder, run: folder, ocfAgents: [agents] },
    nats: { servers: ["nats://127.0.0.1:1"] },
  });
  let simulated = simulatedReplica(cibOf(""), Date.now());
  let reported = 0;
  const parts = {
    config: parseConfig({ file: "quorate.yaml", text, env: {} }),
    engine: {
      // The services keep this object, while `load` replaces the replica behind it
      replica: new Proxy({}, { get: (_, name) => Reflect.get(simulated.replica, name) }),
      outlook: { missing: new Map() },
      suspects: [],
      connectedQuorum: true,
      raftStatus: { leader: NODES[0] },
    },
    requests: {
      ask: async () => {},
      async submit(make: (id: string) => never) {
        simulated.apply(({ requestId }) => make(requestId));
      },
    },
    analyst: {
      run: async (job: "predict", cib: Cib, input: never) => JOBS[job](cib, Date.now(), input),
    },
    disk: { demandRoom: () => {} },
    agentSecrets: async () => () => new Set(),
    callerOf: (): Caller => ({ kind: "user", user: { name: `${cluster.role}1`, groups: [] } }),
    clock: systemClock,
    log: silentLogger,
  } as never;
  const address = `unix:${join(folder, "api.sock")}`;
  const services = [
    { definition: CibServiceService, implementation: createCibService(parts) },
    { definition: InspectServiceService, implementation: whatIfCalls(parts) },
    createOperateService(parts),
    createActionService(parts),
  ];
  const server = await serveRpc({ addresses: [address], services, log: silentLogger });
  const remote = connectClient({ address, limitsMs: { read: 120_000, change: 120_000 } });
  const client: QuorateClient = {
    ...remote,
    cibQuery(section, options) {
      simulated.settle();
      return remote.cibQuery(section, options);
    },
    why: async () => ({ lines: [], json: null }),
    status: async () => ({ pendingFencing: [], resources: [], nodes: [] }) as never,
    close: () => {},
  };
  const cluster: SimulatedCluster = {
    client,
    role: "administrator",
    load(statements) {
      simulated = simulatedReplica(cibOf(statements), Date.now());
      simulated.apply((header) => {
        const marker = { node: NODES[0], name: "loaded", value: "1" };
        return { kind: "attribute", ...header, ...marker };
      });
      reported = 0;
      cluster.steps();
    },
    async run(line) {
      let output = "";
      const write = (part: string): void => void (output += part);
      const environment = fakeCliEnvironment({
        env: { QUORATE_SOCKET: address, QUORATE_CONFIG: join(folder, "none.yaml") },
        cwd: folder,
        agentDirectories: [agents],
        write,
        writeError: write,
        connect: async () => client,
      });
      return { code: await runCli(line.split(" "), environment, "0.0.0"), text: output };
    },
    steps() {
      simulated.settle();
      const steps = simulated.decisions.slice(reported).flatMap(describeSteps);
      reported = simulated.decisions.length;
      return steps.map((step) => step.text);
    },
    cib: () => simulated.replica.cib,
    nodesOf(resource) {
      simulated.settle();
      const { resources } = readState(cluster.cib(), Date.now());
      return resources.flatMap((one) => (one.configId === resource ? one.runningOn : [])).sort();
    },
    async stop() {
      remote.close();
      await server.close(0);
      rmSync(folder, { recursive: true });
    },
  };
  return cluster;
}
