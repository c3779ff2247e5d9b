/** Plants secrets throughout a node's setup, and checks that none reaches the report archive. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { deflateSync } from "node:zlib";
import type { FollowOptions, QuorateClient } from "@quorate/client";
import { type ClusterEvent, QuorateError } from "@quorate/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

const SECRETS = {
  fenceDevice: 'fence<Device>&"7',
  agent: "replication-user-pw",
  node: "attribute-token-55",
  clusterKey: "the-cluster-key-of-this-test",
  nats: "nats-password-12",
  webhookPath: "services/T000/B000/sLaCkToKeN",
  webhookHeader: "header-token-98",
  mail: "mail-password-3",
  proxy: "http://joe:proxy-word@10.0.0.1:3128",
  oldDecision: "former-password",
  inline: "typed-into-the-file",
  apiKey: "module sink key",
  inUrl: "url-word-41",
  privateParameter: "marked-by-the-agent",
  ofUnknownAgent: "maybe-private",
  alertPath: "alert/T0KEN",
  named: "value-of-a-reference",
};
const xml = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll('"', "&quot;");

const cibWith = (password: string): string => `<cib admin_epoch="0" epoch="1" num_updates="0">
  <configuration><crm_config/><nodes><node id="1" uname="n1"><instance_attributes id="a">
  <nvpair id="a1" name="api-token" value="${SECRETS.node}"/></instance_attributes></node></nodes>
  <resources><primitive id="pdu" class="stonith" type="fence_apc"><instance_attributes id="i">
  <nvpair id="i1" name="passwd" value="${xml(password)}"/><nvpair id="i2" name="ip" value="10.9.9.9"/>
  <nvpair id="i3" name="licence" value="${SECRETS.privateParameter}"/>
  <nvpair id="i4" name="dsn" value="postgres://app:${SECRETS.inUrl}@db/main"/>
  </instance_attributes></primitive><primitive id="db" class="ocf" provider="x" type="y">
  <instance_attributes id="d"><nvpair id="d1" name="rep_cred" value="${SECRETS.agent}"/>
  <nvpair id="d2" name="other" value="${SECRETS.ofUnknownAgent}"/>
  </instance_attributes></primitive></resources><constraints/><alerts><alert id="l" path="/bin/l">
  <recipient id="l1" value="https://chat.example/${SECRETS.alertPath}"/></alert></alerts></configuration><status/></cib>`;

const event = (message: string): ClusterEvent => ({
  index: 1,
  ordinal: 0,
  type: "fencing.failed",
  severity: "error",
  atMs: Date.now(),
  node: "n1",
  resource: null,
  message,
  data: {},
});

const outline = { fencing: [], actions: ["Start db n1"], places: [], graph: [], warnings: [] };
const CLIENT = {
  status: async () => {
    throw new QuorateError("QUORATE_TIMEOUT", `no answer to ${SECRETS.agent}`);
  },
  cibQuery: async () => ({ xml: cibWith(SECRETS.fenceDevice) }),
  fenceHistory: async () => [{ detail: `fence_apc: login with ${SECRETS.fenceDevice} refused` }],
  listRecipients: async () => [{ reason: `https://hooks.example/${SECRETS.webhookPath}: 404` }],
  listDeadLetters: async () => [{ reason: `Authorization: Bearer ${SECRETS.webhookHeader}` }],
  listDecisions: async () => ({ decisions: [{ id: 3, atMs: Date.now() }], node: "n1", dc: "n1" }),
  getDecision: async () => ({
    decision: { id: 3 },
    document: deflateSync(JSON.stringify({ cib: cibWith(SECRETS.oldDecision), outline })),
  }),
  followEvents: (options: FollowOptions) => {
    options.onEvent(event(`the device said: ${btoa(SECRETS.fenceDevice)}`));
    options.onEvent(event(`${SECRETS.privateParameter} ${SECRETS.inUrl} ${SECRETS.apiKey}`));
    options.onEvent(event(`the daemon got ${SECRETS.named}`));
    options.onEvent(event(`password=${SECRETS.oldDecision} was refused`));
    return { ended: Promise.resolve(), close: () => {} };
  },
  close: () => {},
};

let dir: string;
let said: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-report-test-"));
  said = "";
  const file = (name: string, text: string): string => {
    writeFileSync(join(dir, name), `${text}\n`, { mode: 0o600 });
    return join(dir, name);
  };
  mkdirSync(join(dir, "secrets"));
  file("secrets/db", SECRETS.named);
  const smtp = `{ host: localhost, passwordFile: ${file("mail", SECRETS.mail)}, user: u }`;
  const headers = `{ X-Token: ${file("header", SECRETS.webhookHeader)} }`;
  const url = `https://hooks.example/${SECRETS.webhookPath}`;
  const parameter = `<parameter name="licence" private="1"/>`;
  const metadata = `<resource-agent name="a"><parameters>${parameter}</parameters></resource-agent>`;
  writeFileSync(join(dir, "fence_apc"), `#!/bin/sh\necho '${metadata}'\n`, { mode: 0o755 });
  const config = `cluster: c
node: n1
nodes: [ { name: n1, address: 127.0.0.1 } ]
paths: { data: ${dir}, fenceAgents: [ ${dir} ], keyFile: ${file("key", SECRETS.clusterKey)}, agentEnvironment: ${file("environment", `https_proxy=${SECRETS.proxy}`)} }
nats: { servers: [ "nats://127.0.0.1:1" ], user: u, passwordFile: ${file("nats", SECRETS.nats)} }
notifier:
  sinks:
    - { name: chat, kind: webhook, url: "${url}", headers: ${headers} }
    - { name: ops, kind: email, from: a@b.example, to: [ c@b.example ], smtp: ${smtp} }
    - { name: own, kind: module, file: ${file("sink.mjs", "")}, settings: { apiKey: "${SECRETS.apiKey}" } }
# once it was: password: ${SECRETS.inline}
`;
  file("quorate.yaml", config);
  mkdirSync(join(dir, "out"));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

function report(client: object | null, ...args: readonly string[]): Promise<number> {
  const environment = fakeCliEnvironment({
    env: { QUORATE_SOCKET: "unix:/nowhere", QUORATE_CONFIG: join(dir, "quorate.yaml") },
    cwd: join(dir, "out"),
    user: "root@n1",
    write: (text: string) => void (said += text),
    writeError: (text: string) => void (said += text),
    connect: async () => {
      if (client === null) throw new QuorateError("QUORATE_DISCONNECTED", "nobody listens");
      return client as QuorateClient;
    },
  });
  return runCli(["report", ...args], environment, "0.0.0");
}

/** Returns the concatenated contents of an archive. */
function contentOf(file: string): string {
  const { stdout } = spawnSync("tar", ["-xzOf", join(dir, "out", file)], { encoding: "utf8" });
  return stdout;
}

test("contains no secret in any encoding", async () => {
  expect([await report(CLIENT), said]).toEqual([0, expect.stringContaining("Collecting cib.xml")]);
  const [file = ""] = readdirSync(join(dir, "out"));
  expect(file).toMatch(/^quorate-report-.*\.tar\.gz$/);
  expect(statSync(join(dir, "out", file)).mode & 0o777).toBe(0o600);
  const text = contentOf(file);
  for (const secret of Object.values(SECRETS)) {
    for (const form of [secret, xml(secret), JSON.stringify(secret).slice(1, -1), btoa(secret)]) {
      expect(text).not.toContain(form);
    }
  }
  for (const kept of ["10.9.9.9", "Start db n1", "hooks.example/", "fence_apc: login with *"]) {
    expect(text).toContain(kept);
  }
  expect(text).toContain("status.txt is missing: no answer to ********");
});

test("still writes a report if the cluster does not answer", async () => {
  expect(await report(null, "mine.tar.gz")).toBe(0);
  expect(contentOf("mine.tar.gz")).toMatch(/cib.xml is missing: nobody listens[^]*cluster: c\n/);
  expect(await report(null, "mine.tar.gz")).toBe(108);
  expect(await report(null, "no/such/folder.tar.gz")).toBe(73);
  expect(readdirSync(join(dir, "out"))).toEqual(["mine.tar.gz"]);
});
