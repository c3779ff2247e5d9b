/**
 * Runs the commands of "Try it on one machine" in docs/recipes/containers.md, which start three
 * nodes from the images, using testcontainers. The test then kills a node, and checks from outside
 * the containers that the node's resource group moves.
 */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { connect } from "@nats-io/transport-node";
import { type QuorateClient, connectClient } from "@quorate/client";
import { natsLogin } from "@quorate/runtime";
import {
  DockerComposeEnvironment,
  type StartedDockerComposeEnvironment,
  Wait,
  getContainerRuntimeClient,
} from "testcontainers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type GuideStep, guideSteps, isAsShown } from "../testbed/guide-steps.ts";
import { installation } from "@quorate/fixtures/installation";
import { STEP_TIMEOUT_MS, measured } from "../testbed/test-cluster.ts";
import { removeGroups } from "./container-cgroups.ts";
import { type Engine, findEngine, startEngine } from "./docker-daemon.ts";
import { IMAGES_MADE } from "./make-images.ts";

const PAGE = readFileSync(join(installation.root, "docs", "recipes", "containers.md"), "utf8");
const TRIAL = /^## Try it on one machine$[^]*?(?=^## )/m;
const PLACE = "deploy/containers/three";
const START = "docker-compose up -d";
const NODES = ["node1", "node2", "node3"];
const LIMITS = { timeout: 4 * STEP_TIMEOUT_MS, interval: 500 };

const programs = process.env[IMAGES_MADE] === "1" ? await findEngine() : null;
const group = `${basename(dirname(process.env["QUORATE_TEST_DIR"] ?? "/quorate/0"))}-engine`;

let dir: string;
let engine: Engine;
let nodes: StartedDockerComposeEnvironment | undefined;
let client: QuorateClient | undefined;

describe.runIf(programs !== null)("containers", { timeout: 5 * STEP_TIMEOUT_MS }, () => {
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "containers-"));
    const files = dirname(PLACE);
    cpSync(join(installation.root, files), join(dir, files), { recursive: true });
    engine = await startEngine(programs!, { dir: join(dir, "engine"), hasNetworks: true, group });
    const own = { TESTCONTAINERS_RYUK_DISABLED: "true", ENGINE_SOCKET: engine.socket };
    Object.assign(process.env, engine.env, own, {
      // testcontainers leaves a file in TMPDIR
      TMPDIR: process.env["QUORATE_TEST_DIR"] ?? tmpdir(),
      PATH: `${engine.env["PATH"]}:${process.env["PATH"]}`,
    });
  }, 3 * STEP_TIMEOUT_MS);

  afterAll(async () => {
    client?.close();
    await nodes?.down({ timeout: 1, removeVolumes: true });
    await engine?.stop();
    removeGroups(group);
    rmSync(dir, { recursive: true, force: true });
  }, 3 * STEP_TIMEOUT_MS);

  const steps = guideSteps(TRIAL.exec(PAGE)?.[0] ?? "");
  test.each(steps.map((step) => ({ name: step.kind === "command" ? step.command : "", step })))(
    "$name",
    ({ step }) => follow(step),
  );

  test("an external client logs in over gRPC", async () => {
    const { stdout } = run("docker exec quorate-node1 quorate user add alice --role operator");
    const [, login = ""] = /quorate (login .*)/.exec(stdout) ?? [];
    const command = `"${process.execPath}" "${installation.program("quorate")}" ${login}`;
    expect(run(command)).toMatchObject({ status: 0 });
    const file = join(dir, ".config/quorate/contexts.json");
    const { present, contexts } = JSON.parse(readFileSync(file, "utf8"));
    const { addresses, ca, certificate, key } = contexts[present];
    const tls = {
      ca: Buffer.from(ca),
      certificate: Buffer.from(certificate),
      key: Buffer.from(key),
    };
    const address = `ipv4:${addresses.join(",")}`;
    client = connectClient({ address, tls: { ...tls, isAnyName: true } });
    const { nodes: known } = await client.status();
    expect(known.filter(({ online }) => online).map(({ name }) => name)).toEqual(NODES);
  });

  test("a killed node's group fails over, and the node rejoins with a new boot id", async () => {
    const before = await placeOfGroup();
    const bootIdsBefore = bootIds();
    const asked = NODES.find((name) => name !== before)!;
    const events = await listen(asked);
    const { container } = await getContainerRuntimeClient();

    await container.getById(`quorate-${before}`).kill();

    await expect.poll(() => events.types, LIMITS).toContain("group.failover-completed");
    const after = await placeOfGroup();
    expect(NODES.filter((name) => name !== before)).toContain(after);
    const page = await fetch("http://10.77.0.100/");
    expect(await page.text()).toBe(`This is ${after}\n`);
    const order = events.types.filter((type) => /^(node.lost|fencing|group)/.test(type));
    expect(order.slice(0, 4)).toEqual([
      "node.lost",
      "fencing.started",
      "fencing.succeeded",
      "group.failover-completed",
    ]);
    const address = `10.77.0.${NODES.indexOf(asked) + 1}`;
    const metrics = await fetch(`http://${address}:9664/metrics`).then((answer) => answer.text());
    expect(metrics).toMatch(/^quorate_failover_phase_seconds\{resource="web",phase="start"\} \d/m);

    // Fencing acts as a reboot, because Docker starts the container again
    await expect.poll(online, LIMITS).toEqual(NODES);
    const now = bootIds();
    const changed = NODES.filter((_, at) => now[at] !== bootIdsBefore[at]);
    expect(changed).toEqual([before]);
    await events.close();
  });

  test("a node whose services hang is fenced, and its group fails over", async () => {
    const before = await placeOfGroup();
    const events = await listen(NODES.find((name) => name !== before)!);
    const { stdout } = run(`docker top quorate-${before} -o pid,args`);
    const [, pid] = /^\s*(\d+) .*--max-semi-space-size/m.exec(stdout) ?? [];
    expect(pid, stdout).toBeDefined();
    const hungAtMs = performance.now();

    process.kill(Number(pid), "SIGSTOP");

    await expect.poll(() => events.types, LIMITS).toContain("node.lost");
    measured("until a hung container is lost", performance.now() - hungAtMs);
    await expect.poll(() => events.types, LIMITS).toContain("group.failover-completed");
    expect(events.types).toContain("fencing.succeeded");
    await expect.poll(online, LIMITS).toEqual(NODES);
    await events.close();
  });

  test("a read-only archive volume stops neither the bus nor, for long, the archive", async () => {
    const problems = async (): Promise<readonly string[]> => {
      const found = (await client!.status()).problems ?? [];
      return found.map(({ kind }) => kind).filter((kind) => /^(bus|jetstream)/.test(kind));
    };
    const pid = run("docker inspect --format '{{.State.Pid}}' quorate-node2").stdout.trim();
    const [inside, store] = [`nsenter --mount --pid --target ${pid}`, "/var/lib/quorate-nats"];
    expect(run(`${inside} mount --bind -o ro ${store} ${store}`)).toMatchObject({ status: 0 });
    await expect.poll(problems, LIMITS).toEqual(["jetstream"]);
    expect(run(`${inside} umount ${store}`)).toMatchObject({ status: 0 });
    await expect.poll(problems, LIMITS).toEqual([]);
  });

  test("a stopped container leaves the cluster and is not fenced", async () => {
    const leaving = await placeOfGroup();
    const other = NODES.find((name) => name !== leaving);
    const { status, stderr } = run(`docker stop --time 120 quorate-${leaving}`);
    expect([status, stderr]).toEqual([0, ""]);
    expect(await placeOfGroup()).not.toBe(leaving);
    run(`docker start quorate-${leaving}`);
    await expect.poll(online, LIMITS).toEqual(NODES);
    const { stdout } = run(`docker exec quorate-${other} quorate events`);
    const since = stdout.slice(stdout.lastIndexOf("group.failover-completed"));
    expect(since).toContain(`node.left: ${leaving} `);
    expect(since).not.toContain(`Fencing of ${leaving}`);
  });
});

async function follow(step: GuideStep): Promise<void> {
  if (step.kind !== "command") throw new Error("only commands are expected");
  const { command, want } = step;
  if (command.startsWith("cd ")) {
    expect(command).toBe(`cd ${PLACE}`);
  } else if (command === START) {
    nodes = await new DockerComposeEnvironment(join(dir, PLACE), "compose.yaml")
      .withClientOptions({ executable: { standalone: true } })
      .withDefaultWaitStrategy(Wait.forHealthCheck())
      .withStartupTimeout(4 * STEP_TIMEOUT_MS)
      .up();
  } else {
    const { status, stdout, stderr } = run(command);
    expect([status, stderr]).toEqual([0, ""]);
    if (want !== "") expect(stdout).toSatisfy((printed: string) => isAsShown(printed, want));
  }
}

interface Ended {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs a command in the compose file's directory. The command gets a private home directory, so
 * that it sees no saved logins to other clusters.
 */
function run(command: string): Ended {
  const env = { ...process.env, HOME: dir, XDG_CONFIG_HOME: join(dir, ".config") };
  const options = { cwd: join(dir, PLACE), env, timeout: 4 * STEP_TIMEOUT_MS };
  return spawnSync("sh", ["-c", command], { ...options, encoding: "utf8" });
}

async function online(): Promise<readonly string[]> {
  const status = await client!.status().catch(() => null); // the queried node may be down
  return (status?.nodes ?? []).filter((node) => node.online).map(({ name }) => name);
}

async function placeOfGroup(): Promise<string> {
  const { resources } = await client!.status();
  const [first] = resources.find(({ id }) => id === "web")?.children ?? [];
  return first?.nodes[0] ?? "";
}

function bootIds(): readonly string[] {
  const file = "/run/quorate-life/boot-id";
  return NODES.map((name) => run(`docker exec quorate-${name} cat ${file}`).stdout);
}

/** Collects the types of all future events from the bus, skipping duplicate deliveries. */
async function listen(
  node: string,
): Promise<{ readonly types: readonly string[]; close(): Promise<void> }> {
  const key = readFileSync(join(dir, PLACE, "cluster.key"), "utf8").trim();
  const { user, password: pass } = natsLogin(key, "observer");
  const { stdout: ca } = run(`docker exec quorate-${node} cat /var/lib/quorate/tls/ca.pem`);
  const servers = `tls://10.77.0.${NODES.indexOf(node) + 1}:4222`;
  const bus = await connect({ servers, user, pass, tls: { ca }, inboxPrefix: "_INBOX.observer" });
  const types: string[] = [];
  const seen = new Set<string>();
  const subject = "quorate.trial.events.";
  bus.subscribe(`${subject}>`, {
    callback(_, message) {
      const { id } = message.json<{ id: string }>();
      if (!seen.has(id)) types.push(message.subject.slice(subject.length));
      seen.add(id);
    },
  });
  await bus.flush();
  return { types, close: () => bus.close() };
}
