/**
 * Runs the programs of docs/reference/api.md that use other people's clients, while their node dies.
 * Under `npm run test:upgrade`, all nodes but the DC run the last release.
 */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventId } from "@quorate/core";
import { cliArguments, installation } from "@quorate/fixtures/installation";
import { connectBus, natsLogin, runProcess, silentLogger, tlsFilesOf } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readEventCopy } from "./chaos-notify/jetstream-events.ts";
import { NATS_PORT } from "./testbed/cluster-addresses-and-paths.ts";
import { findOutsideClients } from "./testbed/outside-clients.ts";
import { findResourceAgents } from "./testbed/resource-agents.ts";
import { OLD, RESTART_ORDER, oldRelease, restartService } from "./testbed/rolling-upgrade.ts";
import {
  KIND,
  STEP_TIMEOUT_MS,
  type TestCluster,
  measured,
  startTestCluster,
} from "./testbed/test-cluster.ts";

const PAGE = readFileSync(join(installation.root, "docs", "reference", "api.md"), "utf8");
const FAILOVER = "group.failover-completed";
const wait = { timeout: 2 * STEP_TIMEOUT_MS, interval: 100 };
const clients = await findOutsideClients();

describe.runIf(clients !== null).each([2, 3])(
  "%i nodes",
  { timeout: 5 * STEP_TIMEOUT_MS },
  (nodes) => {
    const started: ChildProcess[] = [];
    const outputs: Record<string, string> = {};
    const reportedAtMs = new Map<string, number>();
    let cluster: TestCluster;
    let folder: string;
    let env: Record<string, string>;
    let [victim, survivor] = ["", ""];

    function example(name: string): string {
      const [, code = ""] =
        /```\w+\n([^]*?)```/.exec(PAGE.slice(PAGE.indexOf(`\`${name}\``))) ?? [];
      writeFileSync(join(folder, name), code);
      return join(folder, name);
    }
    const run = (command: string, ...args: string[]) =>
      runProcess({ command, args, env, cwd: folder, timeoutMs: STEP_TIMEOUT_MS }).result;
    const quorate = (...args: string[]) => run(process.execPath, ...cliArguments(), ...args);
    function follow(name: string, command: string, ...args: string[]): void {
      const child = spawn(command, args, { cwd: folder, env, stdio: ["ignore", "pipe", "ignore"] });
      started.push(child);
      outputs[name] = "";
      child.stdout.setEncoding("utf8").on("data", (text: string) => {
        outputs[name] += text;
        if (!reportedAtMs.has(name) && outputs[name].includes(FAILOVER))
          reportedAtMs.set(name, Date.now());
      });
    }
    const lacking = (text: string) =>
      Object.keys(outputs).filter((one) => !outputs[one]!.includes(text));
    const alarm = (message: string) =>
      cluster
        .client(survivor)
        .raiseAlarm({ type: "test.note", severity: "warning", message, data: {} });
    const urls = () =>
      [victim, ...[...cluster.machines.keys()].filter((one) => one !== victim)].map(
        (node) => `tls://${cluster.machine(node).place.address}:${NATS_PORT}`,
      );
    function natsAccess(role: "observer" | "notifier") {
      const { dir } = cluster.machine(survivor).place;
      const key = readFileSync(join(dir, "cluster.key"), "utf8").trim();
      return { ...natsLogin(key, role), caFile: tlsFilesOf({ data: join(dir, "data") }).caFile };
    }

    beforeAll(async () => {
      const properties = { "stonith-action": "off", ...(nodes === 2 && { "two-node": "true" }) };
      const ocfRoot = (await findResourceAgents(installation.cacheDir)) ?? "/usr/lib/ocf";
      const agents = [join(OLD, "deploy", "ocf"), join(ocfRoot, "resource.d")].join();
      // With the default dead time
      const old = { ...oldRelease(), env: { QUORATE_PATHS_OCF_AGENTS: agents } };
      const releaseOf = (node: string) => (node === survivor ? installation : old);
      const mixed = OLD === "" ? {} : ({ programs: "services", releaseOf } as const);
      cluster = await startTestCluster({ nodes, groups: 1, properties, ...mixed });
      await cluster.settled();
      victim = (await cluster.nodeOf(0))!;
      survivor = [...cluster.machines.keys()].find((one) => one !== victim)!;
      if (OLD !== "") await upgradeAndElect(cluster, survivor);
      folder = join(cluster.layout.dir, "programs");
      mkdirSync(folder);
      const { user, password, caFile } = natsAccess("observer");
      const nats = { NATS_USER: user, NATS_PASSWORD: password, NATS_CA_FILE: caFile };
      env = { PATH: `${clients!.bin}:/usr/bin:/bin`, HOME: folder, ...clients!.pythonEnv, ...nats };
    }, 5 * STEP_TIMEOUT_MS);
    afterAll(async () => {
      for (const child of started) child.kill("SIGKILL");
      await cluster?.close();
    });

    test("a login is exported for its owner alone", async () => {
      const { stdout } = await cluster.cli(victim, "user", "add", "monitor", "--role", "observer");
      expect(await quorate(.../quorate (login .*)/.exec(stdout)![1]!.split(" "))).toMatchObject({
        code: 0,
      });
      expect(await quorate("context", "export", cluster.layout.cluster, "login")).toMatchObject({
        code: 0,
      });
      const modes = readdirSync(join(folder, "login")).map(
        (file) => statSync(join(folder, "login", file)).mode & 0o777,
      );
      expect(modes).toEqual([0o600, 0o600, 0o600, 0o600]);
    });

    test("grpcurl checks the health and reads the status, but only in its role", async () => {
      const { stdout, stderr } = await run("sh", "-e", example("check.sh"));
      expect(stderr + stdout).toMatch(/^\{\n +"status": "SERVING"[^]*"haveQuorum": true/);
      const address = `${cluster.machine(victim).place.address}:7421`;
      const anonymous = ["-cacert", "login/ca.pem"];
      const user = [...anonymous, "-cert", "login/certificate.pem", "-key", "login/key.pem"];
      expect((await run("grpcurl", ...anonymous, address, "list")).stderr).toContain(
        "PermissionDenied",
      );
      expect((await run("grpcurl", ...user, address, "list")).stdout).toContain("EventService");
      const fence = await run(
        "grpcurl",
        ...user,
        address,
        "quorate.policy.v1.PolicyService/FenceNode",
      );
      expect(fence.stderr).toContain("PermissionDenied");
    });

    test("each program reports the failover of its own node, and every event once", async () => {
      const compile = `"${clients!.protoc}" -I . "--python_out=${folder}" $(find . -name '*.proto')`;
      execFileSync("sh", ["-c", compile], { cwd: join(installation.root, "proto"), stdio: "pipe" });
      clients!.buildGo(example("events.go"), join(folder, "events"));
      const { cluster: name } = cluster.layout;
      const reader = join(installation.root, "deploy", "notify", "follow-events.mjs");
      follow("follow.py", "/usr/bin/python3", example("follow.py"));
      follow("events.go", join(folder, "events"), name, ...urls());
      follow("follow-events.mjs", process.execPath, reader, name, urls().join(), "place");
      follow("quorate events", process.execPath, ...cliArguments(), "events", "--follow");
      const hears = async () => (await alarm("ready"), lacking("ready"));
      await expect.poll(hears, { ...wait, interval: 1_000 }).toEqual([]);

      if (KIND === "namespaces") await cluster.machine(victim).disconnect();
      await cluster.setPower(victim, false);
      const failovers = async () =>
        (await cluster.client(survivor).listEvents({ types: [FAILOVER] })).events;
      await expect.poll(failovers, wait).toHaveLength(1);
      const notes = ["first", "second", "third"].map((word) => `the ${word} note`);
      for (const note of notes) await alarm(note);
      await expect.poll(() => lacking(FAILOVER), wait).toEqual([]);
      const { atMs: completedAtMs } = (await failovers())[0]!;
      for (const [program, atMs] of reportedAtMs)
        measured(`${nodes} nodes, until ${program} reports the failover`, atMs - completedAtMs);
      await expect.poll(() => lacking(notes[2]!), wait).toEqual([]);

      await cluster.powerOn(victim);
      if (KIND === "namespaces") await cluster.machine(victim).reconnect();
      await cluster.settled();
      await alarm("the last note");
      const { events } = await cluster.client(survivor).listEvents({ limit: 1_000 });
      const ids = events.map(eventId).toReversed();
      const { caFile, ...login } = natsAccess("notifier");
      const bus = await connectBus({
        servers: urls(),
        name: "test",
        ...login,
        inbox: "notifier",
        tls: { caFile },
        log: silentLogger,
      });
      const stored = async () =>
        (await readEventCopy(bus, name, "")).map(({ id }) => id).slice(0, ids.length);
      await expect
        .poll(stored, { ...wait, interval: 1_000 })
        .toEqual(ids)
        .finally(() => bus.close());
      await expect.poll(() => lacking("the last note"), wait).toEqual([]);
      const since = events.slice(
        0,
        events.findIndex(({ message }) => message === "ready"),
      );
      for (const [program, output] of Object.entries(outputs)) {
        const times = ({ index, ordinal }: (typeof events)[0]) =>
          output.match(new RegExp(`(^|"id":")${index}\\.${ordinal}\\b`, "gm"))?.length;
        expect(
          since.filter((event) => times(event) !== 1),
          program,
        ).toEqual([]);
      }
    });
  },
);

test.runIf(clients !== null)(
  "promtool finds a critical alert when all nodes are dark",
  async () => {
    const cwd = join(installation.root, "deploy", "monitoring");
    const args = ["test", "rules", "alert-cases-of-a-day.yml"];
    const tested = runProcess({
      command: clients!.promtool,
      args,
      env: {},
      cwd,
      timeoutMs: STEP_TIMEOUT_MS,
    });
    expect(await tested.result).toMatchObject({ code: 0 });
  },
);

async function upgradeAndElect(cluster: TestCluster, node: string): Promise<void> {
  for (const program of RESTART_ORDER) await restartService(cluster, node, program);
  const dc = () => cluster.until("a DC", async () => (await cluster.status(node)).dc);
  for (let attempt = 0; attempt < 10 && (await dc()) !== node; attempt += 1)
    await restartService(cluster, await dc(), "policy-engine");
  expect(await dc()).toBe(node);
}
