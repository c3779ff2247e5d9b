/** These tests run on the real machine, with fake agents and a fake systemctl. */
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Cib, parseCib } from "@quorate/cib";
import { HAS_SANDBOX } from "@quorate/fixtures/sandbox";
import {
  type NodeFacts,
  type Prerequisite,
  type Fact,
  preflightNeeds,
  prerequisitesIn,
} from "@quorate/health";
import { type QuorateConfig, runProcess } from "@quorate/runtime";
import { afterAll, expect, test } from "vitest";
import { type NodeCheckOptions, checkNode } from "./check-node.ts";
import type { StartNeed } from "./check-start.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-check-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const paths: QuorateConfig["paths"] = {
  data: dir,
  run: join(dir, "run"),
  bootId: "/proc/sys/kernel/random/boot_id",
  keyFile: join(dir, "key"),
  ocfRoot: dir,
  ocfAgents: [dir],
  fenceAgents: [],
  agentEnvironment: join(dir, "environment"),
};
const DISK: Prerequisite = { resource: "disk", kind: "directory", name: "/srv/shared" };
const ADDRESS: Prerequisite = { resource: "ip", kind: "address", name: "10.0.0.5" };
const METADATA = `<resource-agent name="x"><parameters>
  <parameter name="code" private="1"><content type="string"/></parameter>
  <parameter name="data"><content type="string" default="/srv/default/data"/></parameter>
  </parameters><actions><action name="validate-all" timeout="5s"/></actions></resource-agent>`;

function script(name: string, lines: string): string {
  mkdirSync(join(dir, "own"), { recursive: true });
  writeFileSync(join(dir, name), `#!/bin/sh\n${lines}\n`, { mode: 0o755 });
  return join(dir, name);
}

function check(options: Partial<NodeCheckOptions>): Promise<NodeFacts> {
  const lists = { nodes: [], agents: [], fenceAgents: [], devices: [], addresses: [] };
  return checkNode({
    node: "here",
    version: "1.0.0",
    needs: { ...lists, volumeGroups: [], drbd: [] },
    starts: [],
    fenceDevices: [],
    paths,
    wallMs: 1,
    run: ({ command, ...rest }) =>
      runProcess({ ...rest, command: command === "systemctl" ? join(dir, command) : command }),
    ...options,
  });
}

async function checkStart(
  need: Partial<StartNeed>,
  before: readonly Prerequisite[],
  options: Partial<NodeCheckOptions> = {},
): Promise<Fact<"starts">> {
  const agent = { name: "ocf:own:A", standard: "ocf", provider: "own", type: "A" };
  const start = { resource: "db", ...agent, parameters: {}, meta: {}, ...need };
  return (await check({ ...options, starts: [{ ...start, prerequisites: () => before }] }))
    .starts![0]!;
}

function validate(
  lines: string,
  before: readonly Prerequisite[],
  need: Partial<StartNeed> = {},
  options: Partial<NodeCheckOptions> = {},
) {
  script("own/A", `[ $1 = meta-data ] && { echo '${METADATA}'; exit; }\n${lines}`);
  return checkStart(need, before, options);
}

const fails = (text: string, code = 5): string =>
  `echo "ocf-exit-reason:${text}" >&2; exit ${code}`;

test.runIf(HAS_SANDBOX).each<[string, string, Prerequisite[], string]>([
  ["an accepted resource", "exit 0", [DISK], "passed "],
  ["a silent failure", "exit 1", [ADDRESS], "rejected validate-all exits with 1"],
  ["a local file", fails("no /etc/db.conf"), [DISK, ADDRESS], "rejected no /etc/db.conf"],
  ["a similar directory", fails("no /srv/shared2/x"), [DISK], "rejected no /srv/shared2/x"],
  [
    "a file on the disk",
    fails("no /srv/shared/db.conf."),
    [DISK],
    "unchecked the check needs disk",
  ],
  ["a silent failure behind a disk", "exit 1", [DISK], "unchecked the check needs disk"],
  ["a default on the disk", fails("bad /etc/x"), [{ ...DISK, name: "/srv/default" }], "unchecked"],
  ["the address", fails("/etc/x: bind() to 10.0.0.5:80 failed"), [ADDRESS], "unchecked"],
  [
    "a gateway in its network",
    fails("Gateway address 10.0.0.6 is unreachable."),
    [{ ...ADDRESS, prefix: 30 }],
    "unchecked",
  ],
  [
    "a gateway elsewhere",
    fails("Gateway address 10.0.0.9 is unreachable."),
    [{ ...ADDRESS, prefix: 30 }],
    "rejected",
  ],
  ["another address", fails("/etc/x: bind() to 10.0.0.50:80 failed"), [ADDRESS], "rejected"],
  ["a missing program", fails("Setup problem: couldn't find command: fuser"), [DISK], "failed"],
  ["a full sandbox", fails("No space left on device"), [], "unchecked validate-all writes more"],
  ["an unimplemented action", "exit 3", [], "unchecked"],
])("validation: %s", async (_, lines, before, want) => {
  const { outcome, detail } = await validate(lines, before);
  expect(`${outcome} ${detail}`.slice(0, want.length)).toBe(want);
});

test.runIf(HAS_SANDBOX && process.getuid?.() === 0).each([
  ["ledgerd", "unchecked"],
  ["absentd", "failed"],
])("with ledgerd on a hidden mount, a need for %s is %s", async (program, want) => {
  const machine = 'mount -t ramfs none $0; cp /bin/true $0/ledgerd; exec "$@"';
  const words = ["--mount", "sh", "-ec", machine, "/usr/local/sbin"];
  const run: NodeCheckOptions["run"] = ({ command, args, ...rest }) =>
    runProcess({ ...rest, command: "unshare", args: [...words, command, ...args] });
  const lines = `command -v ${program} || { ${fails(`couldn't find command: ${program}`)}; }`;
  expect((await validate(lines, [], {}, { run })).outcome).toBe(want);
});

/** A group in which `db` follows a resource with this agent and parameter. */
function groupAfter(agent: string, parameter: string): Cib {
  const primitive = (id: string, names: readonly string[], [name, value]: readonly string[]) =>
    `<primitive id="${id}" class="${names[0]}" type="${names.at(-1)}"
      ${names.length === 3 ? `provider="${names[1]}"` : ""}><instance_attributes id="${id}-i">
      <nvpair id="${id}-p" name="${name}" value="${value}"/></instance_attributes></primitive>`;
  const parsed = parseCib(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1"
    num_updates="0"><configuration><crm_config/><nodes/><resources><group id="g">
    ${primitive("first", agent.split(":"), parameter.split("="))}
    ${primitive("db", ["ocf", "quorate", "Filesystem"], ["device", "/dev/mapper/vault"])}
    </group></resources><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the CIB is invalid");
  return parsed.value.cib;
}

test.runIf(HAS_SANDBOX).each([
  ["ocf:heartbeat:symlink", "link=/etc/ledger", "no /etc/ledger/conf", "unchecked"],
  ["ocf:heartbeat:symlink", "link=/etc/ledger", "no /etc/ledger2/conf", "rejected"],
  ["ocf:heartbeat:redis", "port=1", "no /run/ledger/socket", "unchecked"],
  ["ocf:own:Vault", "size=1", "no /etc/ledger/conf", "unchecked"],
  ["ocf:own:Vault", "size=1", "bad syntax in /etc/passwd", "rejected"],
  ["ocf:own:Vault", "size=1", "no such user", "rejected"],
  ["systemd:vault", "size=1", "no /srv/ledger/conf", "unchecked"],
  ["systemd:vault", "size=1", "no /usr/share/ledger", "rejected"],
  ["ocf:quorate:IPaddr2", "ip=10.0.0.5", "no /run/ledger/socket", "rejected"],
])("after %s %s, the complaint '%s' is %s", async (agent, parameter, complaint, want) => {
  const cib = groupAfter(agent, parameter);
  const before = prerequisitesIn(cib, preflightNeeds(cib, []).agents)("db");
  expect((await validate(fails(complaint), before)).outcome).toBe(want);
});

test.each([
  ["ocf:own:Vault", true],
  ["ocf:quorate:IPaddr2", false],
])("a device may appear after the start of %s: %s", (agent, isMade) => {
  expect(preflightNeeds(groupAfter(agent, "ip=10.0.0.5"), []).devices).toMatchObject([{ isMade }]);
});

test.runIf(HAS_SANDBOX)("a device that a custom agent may create is not checked", async () => {
  const cib = groupAfter("ocf:own:Vault", "size=1");
  const { agents } = preflightNeeds(cib, []);
  const { parameters } = agents[1]!;
  const { outcome } = await validate("exit 0", prerequisitesIn(cib, agents)("db"), { parameters });
  expect(outcome).toBe("unchecked");
});

test("a check leaves no file behind", async () => {
  await validate(`touch ${dir}/written`, []);
  expect(existsSync(join(dir, "written"))).toBe(false);
});

test("a dangling link to the shared disk is not a failure", async () => {
  symlinkSync("/srv/shared/etc", join(dir, "etc"));
  expect((await validate(fails(`no ${dir}/etc/db.conf`), [DISK])).outcome).toBe("unchecked");
});

test.runIf(HAS_SANDBOX)("the complaint about a running resource is kept as it is", async () => {
  expect(await validate(fails("bad URL"), [DISK], { isRunning: true })).toMatchObject({
    outcome: "running",
    detail: "bad URL",
  });
});

test.runIf(HAS_SANDBOX)("only a configuration error is fatal", async () => {
  expect(await validate(fails("x", 6), [])).toMatchObject({ outcome: "rejected", isFatal: true });
  expect(await validate(fails("x", 5), [])).toMatchObject({ outcome: "rejected", isFatal: false });
});

test.runIf(HAS_SANDBOX)(
  "the agent gets secrets and meta attributes, and its answer shows no secret",
  async () => {
    const need = { parameters: { password: "hunter2", code: "4711-x" }, meta: { clone_max: "2" } };
    const lines = fails("$OCF_RESKEY_password $OCF_RESKEY_code $OCF_RESKEY_CRM_meta_clone_max");
    expect((await validate(lines, [], need)).detail).toBe("******** ******** 2");
  },
);

test.runIf(HAS_SANDBOX)(
  "a secret that a reference has given another name is masked too",
  async () => {
    const need = { parameters: { connect: "S3cret" }, secrets: () => ["S3cret"] };
    expect((await validate(fails("no $OCF_RESKEY_connect"), [], need)).detail).toBe("no ********");
  },
);

test("an action that the agent does not advertise is not run", async () => {
  const metaData = METADATA.replace("validate-all", "start");
  script("own/A", `[ $1 = meta-data ] && { echo '${metaData}'; exit; }\nexit 6`);
  expect((await checkStart({}, [])).detail).toBe("ocf:own:A has no validate-all");
});

test.each([
  ["LoadState=loaded\nUser=root\nExecStart={ path=/bin/sh ; argv[]=/bin/sh }", "passed "],
  ["LoadState=masked", "failed app.service is masked"],
  ["LoadState=not-found", "failed app.service is not installed"],
  ["LoadState=loaded\nUser=no-such-user", "failed the user no-such-user of app.service"],
  ["LoadState=loaded\nUser=no-such-user\nDynamicUser=yes", "passed "],
  ["LoadState=loaded\nRequires=masked.service", "failed masked.service is masked, and app"],
  ["LoadState=loaded\nExecStart={ path=/no/app ; argv[]=app }", "failed /no/app, the program"],
  ["LoadState=loaded\nExecStartPre={ path=/no/app ; ignore_errors=yes }", "passed "],
  ["LoadState=loaded\nEnvironmentFiles=/no/env (ignore_errors=no)", "failed /no/env, the env"],
  ["LoadState=loaded\nEnvironmentFiles=/srv/shared/env (ignore_errors=no)", "unchecked the check"],
  ["", "unchecked systemd did not answer"],
])("unit: %j", async (properties, want) => {
  const masked = '[ $4 = masked.service ] && exec echo "LoadState=masked"';
  script("systemctl", `${masked}\necho '${properties}'`);
  const { outcome, detail } = await checkStart({ standard: "systemd", type: "app" }, [DISK]);
  expect(`${outcome} ${detail}`.slice(0, want.length)).toBe(want);
});

test("reports the fence secrets that cannot be read, without their values", async () => {
  const fenceDevices = [
    { id: "good", parameters: { password_script: script("good", "echo hunter2") } },
    { id: "failing", parameters: { passwd_script: `${script("bad", "echo $1; exit 3")} hunter2` } },
    { id: "empty", parameters: { password_script: script("empty", "true") } },
    { id: "piped", parameters: { password_script: `${dir}/bad 2>/dev/null | head -1` } },
    { id: "keyless", parameters: { identity_file: "/no/key" } },
    { id: "unset", parameters: { community: "secret:never-set" } },
  ];
  expect((await check({ fenceDevices })).fenceSecrets).toEqual([
    { device: "failing", detail: "its passwd_script exits with 3" },
    { device: "empty", detail: "its password_script prints nothing" },
    { device: "keyless", detail: "its identity_file /no/key does not exist" },
    { device: "unset", detail: "there is no secret never-set" },
  ]);
});

test.runIf(HAS_SANDBOX).each([
  ["visible pools", "echo p0; echo p1", "true", "", "passed passed"],
  ["a missing pool", "echo p0; echo p10", "true", "", "passed rejected"],
  ["no ZFS module", "echo p0; echo p1", "false", "", "rejected rejected"],
  [
    "a directory",
    `case "$*" in *heartbeat/ZFS) echo p0; esac`,
    "true",
    `-d ${dir}/heartbeat`,
    "passed rejected",
  ],
  ["a missing directory", "echo p0; echo p1", "true", `-d ${dir}/none`, "rejected rejected"],
  ["a cache file", "echo p0; echo p1", "true", "-c /etc/zfs/gone", "rejected rejected"],
])("one scan spares ZFS's agent its own: %s", async (_, blkid, zpool, importargs, want) => {
  mkdirSync(join(dir, "heartbeat"), { recursive: true });
  script("heartbeat/ZFS", `[ $1 = meta-data ] && { echo '${METADATA}'; exit; }\nexit 6`);
  const fakes = { blkid: script("blkid", blkid), zpool: script("zpool", zpool) };
  const agent = { name: "ocf:heartbeat:ZFS", standard: "ocf", provider: "heartbeat", type: "ZFS" };
  let scans = 0;
  const { starts } = await check({
    starts: ["p0", "p1"].map((pool) => {
      return {
        ...agent,
        resource: pool,
        parameters: { pool, importargs },
        prerequisites: () => [],
      };
    }),
    run({ command, ...rest }) {
      if (command === "blkid") scans += 1;
      return runProcess({ ...rest, command: fakes[command] ?? command });
    },
  });
  expect(starts.map(({ outcome }) => outcome).join(" ")).toBe(want);
  expect(scans).toBeLessThanOrEqual(1);
});

test.runIf(HAS_SANDBOX)("a guest under Debian's agent needs its disk too", async () => {
  mkdirSync(join(dir, "heartbeat"), { recursive: true });
  script("heartbeat/VirtualDomain", `[ $1 != meta-data ] || echo '${METADATA}'`);
  const config = join(dir, "alder.xml");
  const disk = "<disk><source dev='/dev/lun-alder'/></disk>";
  writeFileSync(config, `<domain><name>alder</name><devices>${disk}</devices></domain>`);
  const agent = {
    name: "ocf:heartbeat:VirtualDomain",
    provider: "heartbeat",
    type: "VirtualDomain",
  };
  const ocfAgents = [dir, join(import.meta.dirname, "../../../deploy/ocf")];
  const checked = (parameters) =>
    checkStart({ ...agent, parameters }, [], { paths: { ...paths, ocfAgents } });
  expect(await checked({ config })).toMatchObject({
    outcome: "rejected",
    detail: "alder needs the disk /dev/lun-alder, which does not exist",
  });
  expect(await checked({ config, backingfile: "/base" })).toMatchObject({ outcome: "passed" });
});

test.runIf(HAS_SANDBOX)("a validation gets a secret's value, and its result hides it", async () => {
  const need = { parameters: { url: "secret:shop" } };
  const lines = `[ "$OCF_RESKEY_url" = value-4711 ] || exit 0\n${fails("bad $OCF_RESKEY_url")}`;
  expect(await validate(lines, [], need)).toMatchObject({
    detail: "url needs the secret shop, which is missing",
    remedy: "quorate secret set shop",
  });
  mkdirSync(join(dir, "secrets"), { recursive: true });
  writeFileSync(join(dir, "secrets", "shop"), "value-4711\n", { mode: 0o600 });
  expect((await validate(lines, [], need)).detail).toMatch(/^bad \*+$/);
  expect((await validate(lines, [], need, { resolvesSecrets: false })).outcome).toBe("passed");
});
