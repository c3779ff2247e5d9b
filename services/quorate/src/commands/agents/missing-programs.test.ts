/**
 * Tests that a program that an agent needs but that is not installed is reported before the
 * resource fails.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HAS_SANDBOX } from "@quorate/fixtures/sandbox";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { QuorateClient } from "@quorate/client";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../../run-cli.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-programs-"));
  mkdirSync(join(directory, "agents/shop"), { recursive: true });
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** Creates an agent that needs `program` unless it is given the password. */
function writeAgent(
  name: string,
  { actions = `<action name="validate-all"/>`, program = "fuser" },
): void {
  const text = `#!/bin/sh
[ "$1" = meta-data ] && { echo '<resource-agent name="${name}"><actions>${actions}</actions></resource-agent>'; exit 0; }
[ "$OCF_RESKEY_board$OCF_RESKEY_password" != oaksecret ] || exit 0
command -v ${program} >/dev/null && exit 0
echo "ocf-exit-reason:Setup problem: couldn't find command: ${program}" >&2; exit 5
`;
  writeFileSync(join(directory, "agents/shop", name), text, { mode: 0o755 });
}

const resource = (id: string, type: string): string =>
  `<primitive id="${id}" class="ocf" provider="shop" type="${type}"><instance_attributes id="${id}-i">
    <nvpair id="${id}-b" name="board" value="oak"/><nvpair id="${id}-p" name="password" value="secret"/>
  </instance_attributes><operations><op id="${id}-m" name="monitor" interval="9s"/></operations></primitive>`;

const cib = (resources: string, status = ""): string =>
  `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="4" num_updates="0"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>${resources}</resources><constraints/></configuration><status>${status}</status></cib>`;

async function quorate(args: readonly string[], running = ""): Promise<string> {
  let errors = "";
  const client = {
    cibQuery: async () => ({ xml: running }),
    cibApply: async () => ({ version: { adminEpoch: 0, epoch: 5, numUpdates: 0 } }),
    status: async () => ({ nodes: [] }),
    close: () => {},
  } as unknown as QuorateClient;
  const environment = fakeCliEnvironment({
    agentDirectories: [join(directory, "agents")],
    cwd: directory,
    writeError: (text: string) => void (errors += text),
    connect: async () => client,
  });
  expect(await runCli(args, environment, "1.2.3"), errors).toBe(0);
  return errors;
}

const ONLY = "is not on this machine (other nodes were not checked)";

test.runIf(HAS_SANDBOX)(
  "cib verify --live validates each agent once, without passing secrets",
  async () => {
    writeAgent("Shelf", { program: "no-such-ping" });
    writeAgent("Till", { program: "sh" });
    const text = cib(resource("a", "Shelf") + resource("b", "Shelf") + resource("c", "Till"));
    writeFileSync(join(directory, "c.xml"), text);
    expect(await quorate(["cib", "verify", "--live", "c.xml"]), "of another machine").toBe("");
    expect(await quorate(["cib", "verify", "--live"], text)).toBe(
      `live CIB:4:16: warning: a: ocf:shop:Shelf needs the program no-such-ping, which ${ONLY}\n`,
    );
  },
);

test("does not call validate-all on an agent that lacks it", async () => {
  writeAgent("Shelf", { actions: `<action name="start"/>`, program: "no-such-program" });
  expect(await quorate(["cib", "verify", "--live"], cib(resource("a", "Shelf")))).toBe("");
});

test("finds programs missing on other nodes in the operation history", async () => {
  writeAgent("Shelf", { program: "sh" });
  const failed = `<lrm_rsc_op id="a_last_0" operation="monitor" interval="0" call-id="1" rc-code="5" op-status="0"
    transition-key="1:1:7:x" transition-magic="0:5;1:1:7:x" exit-reason="Setup problem: couldn't find command: fuser"/>`;
  const status = `<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="2"><lrm_resources>
    <lrm_resource id="a" class="ocf" provider="shop" type="Shelf">${failed}</lrm_resource></lrm_resources></lrm></node_state>`;
  const errors = await quorate(["cib", "verify", "--live"], cib(resource("a", "Shelf"), status));
  expect(errors).toContain(
    "a: n2 lacks the program fuser; on Debian: apt install psmisc; afterwards: quorate resource cleanup a\n",
  );
});

test("configure reports a missing program for a new resource", async () => {
  writeAgent("Shelf", { program: "no-such-program" });
  const words = "primitive a ocf:shop:Shelf op monitor interval=9s op start timeout=20s";
  const errors = await quorate(["configure", ...words.split(" ")], cib(""));
  expect(errors).toBe(
    `the statement: warning: a: ocf:shop:Shelf needs the program no-such-program, which ${ONLY}\n`,
  );
});

/** Writes the configuration of node n1, whose initial CIB is c.xml. Returns its path. */
function writeConfig(): string {
  writeFileSync(join(directory, "key"), "k".repeat(32), { mode: 0o600 });
  const file = join(directory, "quorate.yaml");
  const nodes = "cluster: c\nnode: n1\nnodes: [{ name: n1, address: 127.0.0.1 }]";
  const paths = `{ data: ${directory}/data, run: ${directory}, keyFile: ${directory}/key, ocfRoot: ${directory}, ocfAgents: [${directory}/agents] }`;
  const more = `nats: { servers: ["nats://127.0.0.1:4222"] }\npolicyEngine: { initialCib: ${directory}/c.xml }`;
  writeFileSync(file, `${nodes}\npaths: ${paths}\n${more}\n`);
  return file;
}

test.runIf(HAS_SANDBOX)("config verify reports a missing program for the initial CIB", async () => {
  writeAgent("Shelf", { program: "no-such-program" });
  writeFileSync(join(directory, "c.xml"), cib(resource("a", "Shelf")));
  const said = await quorate(["config", "verify", writeConfig()]);
  expect(said).toMatch(/^[^\n]*quorate\.yaml:4: warning: paths\.ocfAgents: [^\n]*\n$/);
  expect(said).toContain("ocf:shop:Shelf needs the program no-such-program, which is not here\n");
});

test("config verify reports a removed agent, unless its resource may not run here", async () => {
  const ping = (id: string): string =>
    `<primitive id="${id}" class="ocf" provider="pacemaker" type="ping"/>`;
  const ban = `<constraints><rsc_location id="l" rsc="far" node="n1" score="-INFINITY"/></constraints>`;
  const text = cib(ping("up") + resource("far", "Gone") + ping("up2"));
  writeFileSync(join(directory, "c.xml"), text.replace("<constraints/>", ban));
  expect(await quorate(["config", "verify", writeConfig()])).toMatch(
    /^[^\n]*: warning: paths\.ocfAgents: ocf:pacemaker:ping is not installed, so up, up2 cannot run here; on Debian: apt install pacemaker-resource-agents\n$/,
  );
});
