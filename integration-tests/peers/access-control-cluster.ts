/**
 * A real policy-engine for access control tests, with one user for each role and with secrets of
 * every kind in the CIB. The users' commands run inside the test process and connect to the node's
 * TLS port.
 */
import { X509Certificate } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type XmlElement, parseXml } from "@quorate/cib";
import { type QuorateClient, connectClient } from "@quorate/client";
import { createLogger, makeUserCertificate, pinOf } from "@quorate/runtime";
import { runCli } from "../../services/quorate/src/run-cli.ts";
import { fakeCliEnvironment } from "./cli-environment.ts";
import { startSingleNodeCluster } from "./single-node-cluster.ts";

/** Every secret in the test CIB contains this text, so that tests can search output for leaks. */
export const PLANTED = "Zq7planted";

const USERS = ["observer", "operator", "administrator", "db-team", "almost-admin"] as const;
export type RoleName = (typeof USERS)[number] | "root";

export interface CommandResult {
  readonly code: number;
  /** Standard output and standard error. */
  readonly text: string;
}

export interface RoleCluster {
  /** The working directory of the commands. */
  readonly folder: string;
  /** The directory with the node's sockets and quorate.yaml. */
  readonly nodeFolder: string;
  /** Everything that the policy-engine has logged, at level `trace`. */
  readonly log: () => string;
  client(user: RoleName): QuorateClient;
  run(user: RoleName, ...args: string[]): Promise<CommandResult>;
  /** Returns the CIB as `user` sees it. The default user is root, who sees the CIB unredacted. */
  cib(user?: RoleName): Promise<XmlElement>;
  stop(): Promise<void>;
}

const pair = (id: string, name: string, value: string): string =>
  `<nvpair id="${id}" name="${name}" value="${value}"/>`;

export const ROLE_CIB: string = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config><cluster_property_set id="options">
    ${pair("acl", "enable-acl", "true")}${pair("quorum", "no-quorum-policy", "stop")}
  </cluster_property_set></crm_config>
  <nodes><node id="1" uname="n1"><instance_attributes id="n1-a">
    ${pair("n1-site", "site", "east")}<nvpair id-ref="db-pw" name="shared"/>
  </instance_attributes></node></nodes>
  <resources>
    <primitive id="web" class="ocf" provider="test" type="Service">
      <instance_attributes id="web-i">
        ${pair("web-port", "port", "8080")}${pair("web-alias", "plain", `${PLANTED}-alias`)}
      </instance_attributes>
      <meta_attributes id="web-m">${pair("web-role", "target-role", "Started")}</meta_attributes>
    </primitive>
    <primitive id="db" class="ocf" provider="test" type="Service"><instance_attributes id="db-i">
      ${pair("db-pw", "pw", `${PLANTED}-pw`)}${pair("db-licence", "licence", `${PLANTED}-private`)}
      ${pair("db-dsn", "dsn", `postgres://app:${PLANTED}-url@db/main`)}
      <nvpair id-ref="web-alias" name="password"/>
    </instance_attributes></primitive>
    <group id="devices"><primitive id="pdu" class="stonith" type="apc-pdu-snmp">
      <instance_attributes id="pdu-i">
        ${pair("pdu-ip", "ipaddr", "127.0.0.1")}${pair("pdu-pw", "community", `${PLANTED}-pdu`)}
        ${pair("pdu-hosts", "pcmk_host_list", "n1")}
      </instance_attributes>
    </primitive></group>
  </resources>
  <constraints><rsc_location id="never" rsc="banned" node="n1" score="-INFINITY"/></constraints>
  <tags><tag id="banned"><obj_ref id="devices"/></tag></tags>
  <alerts><alert id="chat" path="/bin/true">
    <select><select_attributes/></select>
    <recipient id="room" value="https://chat.example/hooks/${PLANTED}-hook"/>
  </alert><alert id="mail" path="/bin/true"/></alerts>
  <acls>
    ${USERS.map((name) => `<acl_target id="${name}1"><role id="${name}"/></acl_target>`).join("")}
    <acl_role id="db-team">
      <acl_permission id="p1" kind="read" xpath="/cib"/>
      <acl_permission id="p2" kind="write" reference="db"/>
      <acl_permission id="p3" kind="write" reference="devices"/>
      <acl_permission id="p4" kind="deny" reference="n1-site"/>
      <acl_permission id="p5" kind="deny" reference="quorum"/>
    </acl_role>
    <acl_role id="almost-admin">
      <acl_permission id="p6" kind="write" xpath="/cib"/>
      <acl_permission id="p7" kind="read" object-type="acls"/>
    </acl_role>
  </acls>
</configuration><status/></cib>`;

const AGENT = `#!/bin/sh
echo '<resource-agent name="Service"><parameters>
  <parameter name="port"/><parameter name="licence" private="1"/>
</parameters></resource-agent>'
`;

export async function startRoleCluster(): Promise<RoleCluster> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-roles-"));
  const agents = join(folder, "agents");
  mkdirSync(join(agents, "test"), { recursive: true });
  writeFileSync(join(agents, "test", "Service"), AGENT, { mode: 0o755 });
  let logged = "";
  const destination = { write: (line: string): void => void (logged += line) };
  const log = createLogger({ service: "policy-engine", node: "n1", level: "trace", destination });
  const node = await startSingleNodeCluster({ cluster: "roles", cib: ROLE_CIB, log, agents });

  const ca = readFileSync(join(node.folder, "data", "tls", "ca.pem"));
  const clients = new Map<RoleName, QuorateClient>([["root", node.client]]);
  const users: Record<string, unknown> = {};
  for (const name of USERS) {
    const own = await makeUserCertificate(name);
    const key = pinOf(new X509Certificate(own.certificate).publicKey).toString("hex");
    users[`${name}1`] = { id: name, certificates: [{ key, addedAt: 0, from: "test" }] };
    const [certificate, privateKey] = [Buffer.from(own.certificate), Buffer.from(own.key)];
    const tls = { ca, certificate, key: privateKey, isAnyName: true };
    const limitsMs = { read: 60_000, change: 60_000 };
    clients.set(name, connectClient({ address: node.controlPort, tls, limitsMs }));
  }
  const text = JSON.stringify(users);
  await node.client.putDocument({ name: "users", expected: 0, text, by: "test" });

  const client = (user: RoleName): QuorateClient => clients.get(user)!;
  return {
    folder,
    nodeFolder: node.folder,
    log: () => logged,
    client,
    async run(user, ...args) {
      let output = "";
      const write = (part: string): void => void (output += part);
      const environment = fakeCliEnvironment({
        env: { QUORATE_SOCKET: node.controlPort, QUORATE_CONFIG: join(folder, "none.yaml") },
        cwd: folder,
        agentDirectories: [agents],
        write,
        writeError: write,
        connect: async () => ({ ...client(user), close: () => {} }),
      });
      const isTool = /^(?:cibadmin|crm_)/.test(args[0] ?? "");
      const code = await runCli(isTool ? ["crm", ...args] : args, environment, "0.0.0");
      return { code, text: output };
    },
    async cib(user = "root") {
      const parsed = parseXml((await client(user).cibQuery("all")).xml);
      if (!parsed.ok) throw new Error("the node answered with XML that cannot be parsed");
      return parsed.value;
    },
    async stop() {
      for (const name of USERS) client(name).close();
      await node.stop();
      rmSync(folder, { recursive: true });
    },
  };
}
