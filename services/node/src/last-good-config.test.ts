/**
 * Restarts and reloads real services with an invalid configuration. The services must continue with
 * the last good configuration and report the problem.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readConfigProblems } from "@quorate/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { programFile } from "@quorate/fixtures/program-file";

const SERVICES = [
  "membership",
  "policy-engine",
  "executor",
  "fencing-gateway",
  "notifier",
  "node",
] as const;
type Service = (typeof SERVICES)[number];

const WAIT = { timeout: 120_000, interval: 50 };

let dir = "";
const running = new Set<ChildProcess>();
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-last-good-"));
  writeFileSync(join(dir, "key"), "only-for-this-test", { mode: 0o600 });
  mkdirSync(join(dir, "run"));
});
afterEach(() => {
  for (const child of running) child.kill("SIGKILL");
  running.clear();
  rmSync(dir, { recursive: true, force: true });
});

const good = (): string => `cluster: c
node: n1
nodes: [ { name: n1, address: 127.0.0.1 } ]
paths: { data: ${dir}/data, run: ${dir}/run, keyFile: ${dir}/key }
nats: { servers: [ "nats://127.0.0.1:1" ] }
`;

interface Started {
  readonly log: () => string;
  hangUp(): void;
  /** Stops the service and resolves with its exit code. */
  stop(): Promise<number | null>;
}

function start(service: Service, text: string): Started {
  writeFileSync(join(dir, "q.yaml"), text);
  const main = programFile(join(import.meta.dirname, "..", "..", service, "src", "main.ts"));
  const child = spawn(process.execPath, ["--conditions=@quorate/source", main], {
    env: {
      PATH: process.env["PATH"],
      NODE_COMPILE_CACHE: process.env["NODE_COMPILE_CACHE"],
      QUORATE_CONFIG: join(dir, "q.yaml"),
    },
    stdio: ["ignore", "pipe", "inherit"],
  });
  running.add(child);
  let log = "";
  child.stdout.on("data", (chunk: Buffer) => void (log += chunk.toString()));
  const ended = new Promise<number | null>((resolve) => child.once("exit", resolve));
  return {
    log: () => log,
    hangUp: () => void child.kill("SIGHUP"),
    async stop() {
      child.kill("SIGTERM");
      return ended;
    },
  };
}

const expectLog = ({ log }: Started, text: string) => expect.poll(log, WAIT).toContain(text);

/** Starts a service and waits until it has saved its configuration as the last good one. */
async function startWell(service: Service): Promise<Started> {
  const started = start(service, good());
  const kept = join(dir, "q.yaml.last-good", service, "context.json");
  await vi.waitUntil(() => existsSync(kept), WAIT);
  return started;
}

test.each(["membership", "node"] as const)(
  "%s: uses the last good configuration after a restart with a misspelt key",
  async (service) => {
    await (await startWell(service)).stop();
    const next = start(service, `${good()}membership: { deadtme: 900 }\n`);
    await expectLog(
      next,
      "q.yaml CANNOT BE USED: this service continues with the last good configuration",
    );
    expect(next.log()).toContain('membership.deadtme: unknown key; did you mean \\"deadTimeMs\\"?');
    const trouble = {
      service,
      problems: [expect.stringContaining("q.yaml:6: membership.deadtme")],
    };
    expect(readConfigProblems({ run: join(dir, "run") })).toEqual([trouble]);
    expect(await next.stop()).toBe(0);
    const mended = start(service, good());
    await vi.waitUntil(() => readConfigProblems({ run: join(dir, "run") }).length === 0, WAIT);
    await mended.stop();
  },
);

test.each(SERVICES)(
  "%s: SIGHUP applies reloadable settings and rejects an invalid file",
  async (service) => {
    const started = await startWell(service);
    const ask = async (text: string, answer: string): Promise<void> => {
      writeFileSync(join(dir, "q.yaml"), text);
      started.hangUp();
      await expectLog(started, answer);
    };
    await ask(`${good()}qourum: 2\n`, "q.yaml was not applied; keeping the current settings");
    const changed = `${good().replace("data,", "dota,")}log: { level: warn }\n`;
    await ask(changed, "q.yaml was reloaded; applied: log.level");
    await expectLog(started, `restart quorate-${service} to apply paths.data`);
    expect(await started.stop()).toBe(0);
  },
);

test("restarts membership and the notifier in-process on a reload", async () => {
  const node = await startWell("node");
  const sink = "{ name: a, kind: webhook, url: 'http://127.0.0.1:1/' }";
  const text = `${good()}membership: { deadTimeMs: 900 }\nnotifier: { sinks: [ ${sink} ] }\n`;
  writeFileSync(join(dir, "q.yaml"), text);
  node.hangUp();
  await expectLog(node, "q.yaml was reloaded; applied: membership.deadTimeMs, notifier.sinks");
  expect(node.log().match(/"message":"beating"/g)).toHaveLength(2);
  const kept = join(dir, "q.yaml.last-good", "node", "q.yaml");
  await vi.waitUntil(() => readFileSync(kept, "utf8") === text, WAIT);
  expect(await node.stop()).toBe(0);
});

test("policy-engine: falls back to the last good configuration after failing to bind an address", async () => {
  await (await startWell("policy-engine")).stop();
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(0, "127.0.0.1", resolve));
  const { port } = other.address() as AddressInfo;
  const text = `${good()}rpc: { listen: "127.0.0.1:${port}" }\n`;
  const failed = start("policy-engine", text);
  await expectLog(failed, "cannot start: ");
  expect(await failed.stop()).toBe(108);
  const next = start("policy-engine", text);
  await expectLog(next, "q.yaml CANNOT BE USED");
  const [trouble] = readConfigProblems({ run: join(dir, "run") });
  expect(trouble?.problems).toEqual([expect.stringMatching(/another process listens on this/)]);
  other.close();
  await next.stop();
});
