/**
 * Runs ClusterLabs' unmodified sample alert agents (file, SMTP and SNMP) with alerts that were
 * configured for Pacemaker.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { type MailSink, startMailSink } from "@quorate/fixtures/mail-sink";
import { findAlertSamples } from "./testbed/alert-samples.ts";
import { installation } from "@quorate/fixtures/installation";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const samples = await findAlertSamples();

let cluster: TestCluster;
let mail: MailSink;
let traps: ChildProcess;
let trapped = "";
const log = (): string => join(cluster.layout.dir, "alerts.log");
const logged = (): readonly string[] =>
  existsSync(log()) ? readFileSync(log(), "utf8").trim().split("\n") : [];

beforeAll(async () => {
  if (samples === null) return;
  cluster = await startTestCluster({
    nodes: 3,
    groups: 1,
  });
  await hideAgentUser();
  const { hostAddress, dir } = cluster.layout;
  mail = await startMailSink({ address: hostAddress });
  const [trapPort = 0] = await freePorts(1);
  const listen = ["-f", "-Lo", "-n", "-On", "-C", "--disableAuthorization=yes"];
  traps = spawn(samples.snmptrapd, [...listen, `udp:${hostAddress}:${trapPort}`], {
    env: { PATH: "/usr/bin:/bin", MIBS: "", SNMP_PERSISTENT_DIR: join(dir, "snmptrapd") },
    stdio: ["ignore", "pipe", "inherit"],
  });
  traps.stdout?.on("data", (text: Buffer) => (trapped += text.toString()));
  const file = join(dir, "alerts.xml");
  writeFileSync(file, alertsXml(`${hostAddress}:${trapPort}`));
  const made = await cluster.cli("node1", "cib", "replace", "--section", "alerts", file);
  expect(made, made.stderr).toMatchObject({ code: 0, stderr: "" });
});
afterAll(async () => {
  await cluster?.close();
  await mail?.close();
  traps?.kill();
});

/**
 * Hides the user `hacluster`, which exists if Pacemaker was ever installed. Alert agents would
 * otherwise run as that user, who cannot access the test directory and may not be able to read the
 * checkout.
 */
async function hideAgentUser(): Promise<void> {
  if (KIND !== "namespaces") return;
  const hide =
    "grep -v ^hacluster: /etc/passwd >/run/passwd && mount --bind /run/passwd /etc/passwd";
  for (const machine of cluster.machines.values()) {
    const done = await machine.run(hide);
    expect(done, done.stderr).toMatchObject({ code: 0 });
  }
}

/** Returns alerts in the style of the examples in "Pacemaker Explained", with local paths. */
function alertsXml(trapTo: string): string {
  const { agents = "", mibs = [], snmptrap = "", msmtp = "" } = samples ?? {};
  const { dir, hostAddress } = cluster.layout;
  const programs = join(dir, "bin");
  mkdirSync(programs, { recursive: true });
  const host = `--host=${hostAddress} --port=${mail.port}`;
  // Debian's msmtp has `-f`, but not the synonym `-r` that other sendmails accept
  const sendmail = `#!/bin/sh\n[ "$1 $2" = "-t -r" ] && exec ${msmtp} ${host} -t -f "$3"\nexit 64\n`;
  writeFileSync(join(programs, "sendmail"), sendmail, { mode: 0o755 });
  const tools = join(installation.root, "deploy", "ocf", "tools");
  return `<alerts>
    <alert id="file_alert" path="${agents}/alert_file.sh.sample">
      <select>
        <select_attributes><attribute id="file_pingd" name="pingd"/></select_attributes>
        <select_fencing/><select_nodes/><select_resources/>
      </select>
      <meta_attributes id="file_options">
        <nvpair id="file_timestamp" name="timestamp-format" value="%Y-%m-%d"/>
      </meta_attributes>
      <recipient id="file_destination" value="${log()}"/>
    </alert>
    <alert id="smtp_alert" path="${agents}/alert_smtp.sh.sample">
      <select><select_nodes/><select_fencing/></select>
      <instance_attributes id="config_for_alert_smtp">
        <nvpair id="email_sender" name="email_sender" value="donotreply@example.com"/>
        <nvpair id="path" name="PATH" value="${programs}:${tools}:/usr/sbin:/usr/bin:/sbin:/bin"/>
      </instance_attributes>
      <recipient id="smtp_destination" value="admin@example.com"/>
    </alert>
    <alert id="snmp_alert" path="${agents}/alert_snmp.sh.sample">
      <instance_attributes id="config_for_alert_snmp">
        <nvpair id="trap_node_states" name="trap_node_states" value="lost"/>
        <nvpair id="trap_resource_tasks" name="trap_resource_tasks" value="start,stop"/>
        <nvpair id="trap_binary" name="trap_binary" value="${snmptrap}"/>
        <nvpair id="trap_dir" name="trap_snmp_persistent_dir" value="${dir}/snmp"/>
        <nvpair id="trap_hires" name="trap_add_hires_timestamp_oid" value="false"/>
        <nvpair id="mibs" name="MIBS" value="PACEMAKER-MIB"/>
        <nvpair id="mib_dirs" name="MIBDIRS" value="${mibs.join(":")}"/>
      </instance_attributes>
      <recipient id="snmp_destination" value="${trapTo}"/>
    </alert>
  </alerts>`;
}

test.skipIf(samples === null)("all three agents report a lost node exactly once", async () => {
  const resource = `<primitive id="seen" class="ocf" provider="heartbeat" type="Dummy"/>`;
  const args = ["--section", "resources", "--xml-text", resource];
  expect(await cluster.cli("node1", "cib", "create", ...args)).toMatchObject({ code: 0 });
  const started = /^[\d-]+: Resource operation 'start' for 'seen' on 'node\d': ok$/;
  const isLogged = (line: RegExp): boolean => logged().some((one) => line.test(one));
  await cluster.until("the start in the file", async () => isLogged(started), STEP_TIMEOUT_MS);

  for (const name of ["load", "pingd"]) {
    const set = ["-N", "node2", "-n", name, "-v", "1000", "-l", "reboot"];
    const done = await cluster.cli("node1", "crm", "crm_attribute", ...set);
    expect(done, done.stderr).toMatchObject({ code: 0 });
  }
  const pinged = /^[\d-]+: Attribute 'pingd' on node 'node2' was updated to '1000'$/;
  await cluster.until("the attribute in the file", async () => isLogged(pinged), STEP_TIMEOUT_MS);
  expect(isLogged(/'load'/), "the alert does not select this attribute").toBe(false);

  await cluster.crash("node3");
  const fenced = /^[\d-]+: Fencing Operation \w+ of node3 by node\d for quorate@node\d: OK \(ref=/;
  await cluster.until("the fencing in the file", async () => isLogged(fenced), STEP_TIMEOUT_MS);
  const lost = logged().filter((line) => line.endsWith(": Node 'node3' is now 'lost'"));
  expect(lost).toHaveLength(1);

  const subjects = (): readonly string[] =>
    mail.mails().map(({ headers }) => headers["subject"] ?? "");
  await cluster.until("both mails", async () => subjects().length >= 2, STEP_TIMEOUT_MS);
  expect(subjects()[0]).toMatch(/^\d\d:\d\d:\d\d\.\d{6} test: Node 'node3' is now 'lost'$/);
  expect(subjects()[1]).toMatch(/ test: Fencing Operation \w+ of node3 /);
  const [first] = mail.mails();
  expect(first).toMatchObject({ from: "donotreply@example.com", to: ["admin@example.com"] });
  expect(first?.text).toContain("CRM_alert_kind=node");

  // The OIDs are pacemakerNotificationNode, -Operation and -Description
  const isTrapped = (...texts: readonly string[]): boolean =>
    trapped.split("\n").some((line) => texts.every((text) => line.includes(text)));
  const loss = [`.32723.1.1 = STRING: "node3"`, `.32723.1.4 = STRING: "lost"`];
  await cluster.until("the trap of the loss", async () => isTrapped(...loss), STEP_TIMEOUT_MS);
  expect(isTrapped(`.32723.1.2 = STRING: "seen"`, `.32723.1.3 = STRING: "start"`)).toBe(true);

  await cluster.powerOn("node3");
  await cluster.settled();
  const back = /^[\d-]+: Node 'node3' is now 'member'$/;
  await cluster.until("its return in the file", async () => isLogged(back), STEP_TIMEOUT_MS);
  expect(new Set(logged()).size, "no alert is duplicated").toBe(logged().length);

  const tried = await cluster.cli("node2", "notify", "test", "alerts/file_alert/file_destination");
  expect(tried, tried.stderr).toMatchObject({ code: 0 });
  expect(isLogged(/: Node 'node[12]' is now 'member'$/), "about the node that makes it").toBe(true);
});
