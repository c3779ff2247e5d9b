/** These tests run on the real machine, with fake agents. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { HAS_SANDBOX } from "@quorate/fixtures/sandbox";
import type { AgentNeed, PreflightNeeds } from "@quorate/health";
import { type QuorateConfig, runProcess } from "@quorate/runtime";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { readNeighbour } from "./inspect-ip-addresses.ts";
import { definitionFacts, readDevice } from "./inspect-block-devices.ts";
import { gatherFacts } from "./gather-facts.ts";
import { createInspector } from "./read-only-command-runner.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-machine-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const everywhere = { onlyOn: null, notOn: [] };
const nothing: PreflightNeeds = {
  nodes: [],
  agents: [],
  fenceAgents: [],
  fenceDevices: [],
  alertAgents: [],
  devices: [],
  volumeGroups: [],
  drbd: [],
  addresses: [],
};
const paths: QuorateConfig["paths"] = {
  data: dir,
  run: join(dir, "run"),
  bootId: "/proc/sys/kernel/random/boot_id",
  keyFile: join(dir, "key"),
  ocfRoot: dir,
  ocfAgents: [join(dir, "resource.d")],
  fenceAgents: [join(dir, "sbin")],
  agentEnvironment: join(dir, "environment"),
};

/** Shortens the timeout of the agent that hangs, and extends that of every other program. */
const run: typeof runProcess = (options) => {
  const factor = options.command.endsWith("/Stuck") ? 0.02 : 12;
  return runProcess({ ...options, timeoutMs: options.timeoutMs * factor });
};

function gather(needs: Partial<PreflightNeeds>): ReturnType<typeof gatherFacts> {
  const options = { node: "here", version: "1.0.0", paths, run, peers: null };
  return gatherFacts({ ...options, needs: { ...nothing, ...needs } });
}

function script(folder: string, name: string, lines: string): void {
  mkdirSync(join(dir, folder), { recursive: true });
  writeFileSync(join(dir, folder, name), `#!/bin/sh\n${lines}\n`, { mode: 0o755 });
}

const metaData = (parameters: string): string =>
  `<resource-agent name="x"><parameters>${parameters}</parameters><actions>
   <action name="validate-all" timeout="5s"/></actions></resource-agent>`;

test("gathers facts on a machine without a cluster", async () => {
  const nodes = [{ name: "localhost", address: null, isWitness: false }];
  const device = { resource: "fs", name: "/dev/no-such-disk", isMade: false, ...everywhere };
  const facts = await gather({ nodes, devices: [device] });
  expect(facts).toMatchObject({ node: "here", hostname: hostname(), peers: null, problems: [] });
  expect(facts.upMs).toBeGreaterThan(0);
  expect(facts.space.freeBytes).toBeGreaterThan(0);
  const loopback = facts.interfaces.find(({ name }) => name === "lo");
  expect(loopback?.addresses).toContainEqual({ address: "127.0.0.1", prefix: 8 });
  const [localhost, here] = facts.names;
  expect(["127.0.0.1", "::1"]).toContain(localhost?.addresses?.[0]);
  expect(here).toMatchObject({ name: "here" });
  expect(facts.devices).toEqual([
    {
      name: "/dev/no-such-disk",
      path: null,
      bytes: null,
      disk: null,
      content: null,
      isUnreachable: false,
    },
  ]);
});

test.runIf(HAS_SANDBOX)("reports the programs that agents are missing", async () => {
  const need = (type: string, resource: string): AgentNeed => {
    const name = `ocf:own:${type}`;
    const agent = { name, standard: "ocf", provider: "own", type, parameters: { tool: resource } };
    return { ...agent, resource, isCloned: false, ...everywhere };
  };
  script(
    "resource.d/own",
    "Needy",
    `[ "$1" = meta-data ] && { echo '${metaData("")}'; exit 0; }
     [ "$1" = validate-all ] || exit 9
     [ "$OCF_RESKEY_tool" = fine ] && exit 0
     echo "ocf-exit-reason:Setup problem: couldn't find command: fuser" >&2; exit 5`,
  );
  // This agent does not advertise validate-all, so that action must not be run.
  script("resource.d/own", "Simple", `[ "$1" = meta-data ] || exec ${dir}/resource.d/own/Needy $1`);
  const agents = [
    need("Needy", "fine"),
    need("Needy", "poor"),
    need("Simple", "s"),
    need("No", "n"),
  ];
  expect((await gather({ agents })).agents).toEqual([
    { agent: "ocf:own:Needy", isThere: true, missing: [{ name: "fuser", package: "psmisc" }] },
    { agent: "ocf:own:Simple", isThere: true, missing: [] },
    { agent: "ocf:own:No", isThere: false, missing: [] },
  ]);
});

test("reports an agent that hangs as a problem", async () => {
  script("resource.d/own", "Stuck", "sleep 600");
  const agent = { name: "ocf:own:Stuck", standard: "ocf", provider: "own", type: "Stuck" };
  const need = { ...agent, parameters: {}, resource: "stuck", isCloned: false, ...everywhere };
  const { agents, problems } = await gather({ agents: [need] });
  expect(agents).toEqual([{ agent: "ocf:own:Stuck", isThere: true, missing: [] }]);
  expect(problems).toEqual([
    { check: "programs", text: "ocf:own:Stuck (stuck) did not finish meta-data in time" },
  ]);
});

test("identifies a DRBD resource by its definition, ignoring comments and the secret", async () => {
  const path = (name: string, secret: string): string =>
    `# resource r0 on ${name}\nresource r0 {\n  net { shared-secret ${secret};\n } }`;
  const ask = async (text: string, code = 0): Promise<string | null> => {
    script("bin", "drbdadm", `cat <<'E'\n${text}\nE\nexit ${code}`);
    const env = { PATH: `${join(dir, "bin")}:/usr/bin:/bin` };
    const inspector = createInspector((options) => run({ ...options, env }), 10_000);
    return (await definitionFacts(inspector, "drbd", ["r0"]))[0]!.id;
  };
  const known = await ask(path("node1", "one"));
  expect(known).toMatch(/^[0-9a-f]{16}$/);
  expect(await ask(path("node2", "two"))).toBe(known);
  expect(await ask("resource r0 { }")).not.toBe(known);
  expect(await ask("", 1)).toBeNull();
});

test("fence agents are only asked for their metadata", async () => {
  const path = `<parameter name="ipmitool_path"><content type="string" default="/no/ipmitool"/></parameter>`;
  script("sbin", "fence_good", `[ "$*" = "-o metadata" ] && echo '${metaData(path)}'`);
  script("sbin", "fence_broken", "echo 'No module named pexpect' >&2; exit 1");
  const fenceAgents = ["fence_good", "fence_broken", "fence_none", "../escape"];
  const missing = [{ parameter: "ipmitool_path", path: "/no/ipmitool" }];
  expect((await gather({ fenceAgents })).fenceAgents).toEqual([
    { agent: "fence_good", isThere: true, failure: null, missing },
    { agent: "fence_broken", isThere: true, failure: "No module named pexpect", missing: [] },
    { agent: "fence_none", isThere: false, failure: null, missing: [] },
  ]);
});

// Skipped without mkfs.ext4
test.runIf(spawnSync("mkfs.ext4", ["-V"]).status === 0)(
  "identifies the content of a disk",
  async () => {
    const inspector = createInspector(run, 10_000);
    const contentOf = async (path: string) =>
      (await readDevice(inspector, { path, disk: null })).content;
    const image = join(dir, "disk");
    writeFileSync(image, Buffer.alloc(4_194_304));
    expect(await contentOf(image)).toEqual({ type: "", id: "", label: "" });
    const id = "0b5ea2a4-7e5e-4d8c-9d5e-1f2a3b4c5d6e";
    spawnSync("mkfs.ext4", ["-q", "-U", id, "-L", "my data", image]);
    expect(await contentOf(image)).toEqual({ type: "ext4", id, label: "my data" });
    expect(inspector.problems).toEqual([]);
    expect(await contentOf(join(dir, "none"))).toBeNull();
    expect(inspector.problems).toMatchObject([
      { check: "devices", text: expect.stringMatching(/none could not be read: .*No such file/) },
    ]);
  },
);

test("a program that hangs times out", async () => {
  const inspector = createInspector(runProcess, 10_000);
  expect(await inspector.call("sleep", ["30"], { timeoutMs: 50 })).toMatchObject({
    timedOut: true,
  });
});

test("starts no more work after the deadline", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const inspector = createInspector(runProcess, 200);
  const seen = await inspector.each([1, 2, 3, 4, 5], async (item) => {
    await sleep(1);
    vi.advanceTimersByTime(201);
    return item;
  });
  expect(seen).toEqual([1, 2, 3, 4]);
});

test.each([
  ["10.0.0.5 dev eth0 lladdr 02:AA:00:00:00:05 REACHABLE", "02:aa:00:00:00:05"],
  ["10.0.0.5 dev eth0 FAILED", null],
  ["10.0.0.5 dev eth0 INCOMPLETE", undefined],
  ["10.0.0.5 dev eth0 lladdr 02:aa:00:00:00:05 STALE", undefined],
  ["10.0.0.50 dev eth0 lladdr 02:aa:00:00:00:05 REACHABLE", undefined],
])("parses the neighbour table: %s", (line, want) => {
  expect(readNeighbour(`fe80::1 dev eth0 FAILED \n${line} \n`, "10.0.0.5")).toBe(want);
});

test("checks alert agents without running them", async () => {
  script("alerts", "good", `touch ${join(dir, "ran")}`);
  writeFileSync(join(dir, "alerts", "plain"), "");
  const paths = ["good", "plain", "none"].map((name) => join(dir, "alerts", name));
  const { alertAgents } = await gather({ alertAgents: [...paths, "no/absolute/path"] });
  const [good, plain, none] = paths;
  expect(alertAgents).toEqual([
    { path: good, isThere: true, isExecutable: true },
    { path: plain, isThere: true, isExecutable: false },
    { path: none, isThere: false, isExecutable: false },
  ]);
  expect(existsSync(join(dir, "ran"))).toBe(false);
});

test.each([
  ["auto", 1],
  ["# auto\ndisabled", 0],
])("postgresql.service starts a server only as its start.conf says: %j", async (mode, count) => {
  script("etc/systemd/system/multi-user.target.wants", "postgresql.service", "");
  script("etc/postgresql/15/shop", "start.conf", mode);
  const parameters = { start_opts: "-c config_file=/etc/postgresql/15/shop/postgresql.conf" };
  const agent = { standard: "ocf", provider: "quorate", type: "postgresql", parameters };
  const need = { resource: "shop", name: "ocf:quorate:postgresql", isCloned: true, ...everywhere };
  const needs = { ...nothing, agents: [{ ...need, ...agent }] };
  const options = { node: "here", version: "1.0.0", paths, run, peers: null, needs };
  const facts = await gatherFacts({ ...options, etcDirectory: join(dir, "etc") });
  expect(facts.bootStarts).toHaveLength(count);
});

test("a machine reports the enabled unit of a daemon that the cluster manages", async () => {
  script("resource.d/heartbeat", "nginx", "exit 0");
  script("etc/systemd/system/multi-user.target.wants", "nginx.service", "");
  const agent = { standard: "ocf", provider: "heartbeat", type: "nginx", parameters: {} };
  const need = { resource: "web", name: "ocf:heartbeat:nginx", isCloned: false, ...everywhere };
  const needs = { ...nothing, agents: [{ ...need, ...agent }] };
  const options = { node: "here", version: "1.0.0", paths, run, peers: null, needs };
  const facts = await gatherFacts({ ...options, etcDirectory: join(dir, "etc") });
  expect(facts.bootStarts).toEqual([
    {
      resource: "web",
      text: "nginx.service is enabled",
      remedy: "systemctl disable --now nginx.service",
    },
  ]);
});
