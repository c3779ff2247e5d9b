/** Runs the steps inside the private machine that run.sh has made. Do not start it directly. */
import { spawn, spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, openSync, writeFileSync } from "node:fs";
import { BESIDE_PACEMAKER, FILE_STEPS, LIVE_STEPS, type Step } from "./steps.ts";

const STEP_TIMEOUT_MS = 60_000;
const INSTALL = "/opt/quorate/deploy/crm-tools/install.sh";
const OLD_CIB = "/var/lib/pacemaker/cib/cib.xml";
const NODE_LOG = "/tmp/node.log";
const CIB = `<cib crm_feature_set="3.16.2" validate-with="pacemaker-3.9"
epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes>
<resources/><constraints/></configuration><status/></cib>`;
const CONFIG = `cluster: shells
node: n1
nodes: [{ name: n1, address: 127.0.0.1 }]
nats: { servers: ["nats://127.0.0.1:4222"] }
policyEngine: { initialCib: /tmp/cib.xml }
`;
/** A fence agent without a device: it reports every node as on, and switches nothing. */
const FENCE_AGENT = `#!/bin/sh
case $(cat) in *action=metadata*) cat <<END ;; *action=off* | *action=reboot*) exit 1 ;; esac
<resource-agent name="fence_toy" shortdesc="Toy">
<longdesc>Toy</longdesc><vendor-url/><parameters>
<parameter name="ip" unique="0" required="1"><content type="string"/>
<shortdesc lang="en">Address</shortdesc></parameter>
</parameters><actions><action name="off"/><action name="on"/>
<action name="reboot"/><action name="status"/><action name="monitor"/>
<action name="metadata"/><action name="validate-all"/></actions></resource-agent>
END
`;

if (process.ppid !== 1) throw new Error("start scripts/real-shells/run.sh instead");
const pattern = new RegExp(process.argv[2] ?? "");
const [onFile = [], live = []] = [
  FILE_STEPS,
  process.argv[3] === "--no-cluster" ? [] : [...LIVE_STEPS, ...BESIDE_PACEMAKER],
].map((steps) => steps.filter(({ command }) => pattern.test(command)));

prepareMachine();
const failed = onFile.filter((step) => !passes(step, "cat draft.xml"));
if (live.length > 0) startCluster();
failed.push(...live.filter((step) => !passes(step, "cibadmin -Q")));
must(`${INSTALL} --remove && [ -f /usr/sbin/cibadmin ] && [ ! -L /usr/sbin/cibadmin ]`);
const count = onFile.length + live.length;
process.stdout.write(`${count - failed.length} of ${count} commands as expected\n`);
process.exit(failed.length === 0 ? 0 : 1);

function prepareMachine(): void {
  for (const name of ["cib.xml", "draft.xml"]) writeFileSync(`/tmp/${name}`, CIB);
  writeFileSync("/usr/sbin/fence_toy", FENCE_AGENT, { mode: 0o755 });
  // Hide Pacemaker's daemons, so that the shells can ask only Quorate
  must("mv /usr/lib/pacemaker /opt/pacemaker");
  must(`ip link set lo up && ${INSTALL} --divert`);
  const stale =
    '<resources><primitive id="stale" class="ocf" provider="pacemaker" type="Dummy"/></resources>';
  writeFileSync(OLD_CIB, CIB.replace("<resources/>", stale));
}

/** The processes end with the PID namespace. */
function startCluster(): void {
  for (const folder of ["/etc/quorate/keys", "/var/lib/quorate", "/run/quorate"]) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }
  writeFileSync("/etc/quorate/quorate.yaml", CONFIG);
  writeFileSync("/etc/quorate/keys/cluster.key", randomBytes(32).toString("hex"), { mode: 0o600 });
  const log = openSync(NODE_LOG, "a");
  const env = { ...process.env, QUORATE_CONFIG: "/etc/quorate/quorate.yaml" };
  spawn("nats-server", ["-a", "127.0.0.1", "-js", "-sd", "/tmp/nats"], { stdio: "ignore" });
  spawn("quorate-node", { env, stdio: ["ignore", log, log] });
  const isUp = "crm_node -l | grep -q member";
  must(`for i in $(seq 20); do sleep 1; ${isUp} && exit; done; tail ${NODE_LOG}; exit 1`);
}

/** `query` is the command that prints the CIB. */
function passes(step: Step, query: string): boolean {
  const { command, output = /^/, stored, isRefused = false } = step;
  const { code, text } = shell(command);
  const isStored = stored?.test(shell(query).text) ?? true;
  const isGood = (code !== 0) === isRefused && output.test(text) && isStored;
  process.stdout.write(`${isGood ? "ok  " : "FAIL"} ${command}\n`);
  if (!isGood) process.stdout.write(`exit ${code}; expected ${output} and ${stored}\n${text}\n`);
  return isGood;
}

function shell(command: string): { readonly code: number | null; readonly text: string } {
  const options = { cwd: "/tmp", encoding: "utf8", timeout: STEP_TIMEOUT_MS } as const;
  const { status, stdout } = spawnSync("sh", ["-c", `exec 2>&1; ${command}`], options);
  return { code: status, text: stdout };
}

function must(command: string): void {
  const { code, text } = shell(command);
  if (code !== 0) throw new Error(`${command}: exit ${code}\n${text}`);
}
