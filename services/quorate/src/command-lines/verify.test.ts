/**
 * Tests all checks of `quorate cib verify`: schema, unsupported features and scheduler warnings.
 */
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

interface Given {
  readonly options?: string;
  readonly resources?: string;
  readonly constraints?: string;
  readonly more?: string;
  readonly status?: string;
  /** The shell script of each fake fence agent, keyed by agent name. */
  readonly agents?: Readonly<Record<string, string>>;
}

const DUMMY = `<primitive id="web" class="ocf" provider="test" type="Dummy"/>`;
const DEVICE = `<primitive id="pdu" class="stonith" type="fence_x"><instance_attributes id="i">
  <nvpair id="i1" name="pcmk_host_list" value="n1 n2"/></instance_attributes></primitive>`;
const NO_FENCING = `<nvpair id="o1" name="stonith-enabled" value="false"/>`;

function cib({
  options = "",
  resources = DUMMY,
  constraints = "",
  more = "",
  status = "",
}: Given): string {
  return `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9"><configuration>
    <crm_config><cluster_property_set id="o">${options}</cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
    <resources>${resources}</resources><constraints>${constraints}</constraints>${more}
    </configuration><status>${status}</status></cib>`;
}

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-verify-"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Installs the fence agents and returns the path of a quorate.yaml that uses them. */
function configWith(agents: Readonly<Record<string, string>>): string {
  for (const [name, script] of Object.entries(agents)) {
    writeFileSync(join(directory, name), `#!/bin/sh\n${script}\n`);
    chmodSync(join(directory, name), 0o755);
  }
  const file = join(directory, "quorate.yaml");
  const node = "cluster: c\nnode: n1\nnodes: [{ name: n1, address: 127.0.0.1 }]";
  const nats = "nats: { servers: [nats://127.0.0.1:4222] }";
  writeFileSync(file, `${node}\n${nats}\npaths: { fenceAgents: [${directory}] }\n`);
  return file;
}

async function verify(
  given: Given,
  ...args: readonly string[]
): Promise<{ exit: number; out: string; errors: string }> {
  const { agents } = given;
  writeFileSync(join(directory, "c.xml"), cib(given));
  const said = { out: "", errors: "" };
  const environment = fakeCliEnvironment({
    env: agents === undefined ? {} : { QUORATE_CONFIG: configWith(agents) },
    cwd: directory,
    write: (text: string) => void (said.out += text),
    writeError: (text: string) => void (said.errors += text),
  });
  return { exit: await runCli(["cib", "verify", "c.xml", ...args], environment, "1.2.3"), ...said };
}

const NO_DEVICE =
  "c.xml: warning: Fencing is enabled but no fence device is configured: nothing is started or moved\n";

test("warns, but accepts the file, if fencing is enabled without a device", async () => {
  expect(await verify({})).toStrictEqual({
    exit: 0,
    out: "c.xml: valid (0 errors, 1 warning)\n",
    errors: NO_DEVICE,
  });
});

test("--strict exits with 78 for warnings, 65 for an invalid file and 0 otherwise", async () => {
  expect(await verify({}, "--strict")).toMatchObject({ exit: 78, errors: NO_DEVICE });
  expect(await verify({ resources: "<primitive/>" }, "--strict")).toMatchObject({ exit: 65 });
  expect(await verify({ options: NO_FENCING }, "--strict")).toMatchObject({ exit: 0, errors: "" });
});

test("nodes that no cluster has seen yet do not count as lost", async () => {
  expect(await verify({ resources: DUMMY + DEVICE })).toMatchObject({ exit: 0, errors: "" });
});

test("evaluates the status section if there is one", async () => {
  const status = `<node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>`;
  const { errors } = await verify({ options: NO_FENCING, status });
  expect(errors).toBe("c.xml: warning: The cluster has no quorum; no-quorum-policy is stop\n");
});

test("warns about a constraint that the scheduler ignores", async () => {
  const constraints = `<rsc_location id="l" rsc-pattern="(" node="n1" score="5"/>`;
  const { exit, errors } = await verify({ options: NO_FENCING, constraints });
  expect([exit, errors]).toStrictEqual([
    0,
    expect.stringMatching(/Location constraint l: the pattern \( cannot be read/),
  ]);
});

test("--live reports unsupported features with line and column", async () => {
  const resources = `<primitive id="job" class="upstart" type="cron"/>`;
  expect(await verify({ options: NO_FENCING, resources })).toMatchObject({ exit: 0, errors: "" });
  const { exit, errors } = await verify({ options: NO_FENCING, resources }, "--live");
  const want = /^c\.xml:4:\d+: warning: .*class upstart cannot be run in a live cluster/;
  expect([exit, errors]).toStrictEqual([0, expect.stringMatching(want)]);
});

test("--live says when an alert agent cannot be run here", async () => {
  const agent = join(directory, "alert.sh");
  writeFileSync(agent, "#!/bin/sh\n", { mode: 0o644 });
  const paths = [agent, join(directory, "none.sh"), "mail.sh", "/bin/true"];
  const alerts = paths.map((path, at) => `<alert id="a${at}" path="${path}"/>`).join("");
  const given = { options: NO_FENCING, more: `<alerts>${alerts}</alerts>` };
  expect(await verify(given)).toMatchObject({ exit: 0, errors: "" });
  const { exit, errors } = await verify(given, "--live");
  const output = errors.trim().split("\n");
  expect([
    exit,
    output.map((line) => line.replace(/^.*warning: /, "").replace(/^\/cib\S+ /, "")),
  ]).toEqual([
    0,
    [
      `alert a0: ${agent} is not executable on this machine: chmod +x ${agent}`,
      `alert a1: there is no ${directory}/none.sh on this machine; each node needs it`,
      "alert a2: mail.sh is not an absolute path, so the agent is never run",
    ],
  ]);
});

test("--live suggests the faster agents in a hint, not a warning", async () => {
  const agent = (id: string, type: string): string =>
    `<primitive id="${id}" class="ocf" provider="heartbeat" type="${type}"/>`;
  const resources = `${agent("a", "IPaddr2")}${agent("b", "Filesystem")}${agent("c", "apache")}`;
  const given = { options: NO_FENCING, resources };
  const valid = "c.xml: valid (0 errors, 0 warnings)\n";
  expect(await verify(given, "--live", "--strict")).toMatchObject({
    exit: 0,
    out: expect.stringMatching(
      /hint: 2 resources use ocf:heartbeat:Filesystem and ocf:heartbeat:IPaddr2; /,
    ),
  });
  expect(await verify(given)).toMatchObject({ out: valid });
  expect(await verify(given, "--live", "--quiet")).toMatchObject({ out: "" });
  expect(await verify({ options: NO_FENCING }, "--live")).toMatchObject({ out: valid });
});

const META_DATA = `<resource-agent name="x"><parameters/><actions>
  <action name="off"/><action name="monitor"/></actions></resource-agent>`;

test("uses an installed fence agent's metadata to check that it can confirm power-off", async () => {
  const resources = DUMMY + DEVICE;
  // The agent must be called only for its metadata
  const script = `read line; [ "$line" = action=metadata ] && echo '${META_DATA}'`;
  const { exit, errors } = await verify({ resources, agents: { fence_x: script } });
  expect([exit, errors]).toStrictEqual([
    0,
    expect.stringMatching(/^c\.xml:4:\d+: warning: .*fence device pdu can never fence a node/m),
  ]);
  const broken = await verify({ resources, agents: { fence_x: "exit 1" } });
  expect(broken, "missing metadata causes no warning").toMatchObject({ errors: "" });
});
