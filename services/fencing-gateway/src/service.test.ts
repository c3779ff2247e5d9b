/** Tests the whole gateway with real SNMP, store, gRPC socket and nats-server. */
import { chmod, mkdtemp, readFile, readdir, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type FenceReply, type FenceRequest, requestTimes } from "@quorate/fencing-gateway";
import {
  type Bus,
  type Logger,
  type QuorateConfig,
  connectBus,
  createLogger,
  createRpcClient,
  parseConfig,
  silentLogger,
  systemClock,
  unaryCall,
} from "@quorate/runtime";
import {
  FencingGatewayServiceClient,
  decodeFenceReply,
  encodeFenceRequest,
  fenceReplyFromProto,
  fenceRequestToProto,
} from "@quorate/wire";
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import {
  type NatsServerHandle,
  findNatsServer,
  startNatsServer,
} from "@quorate/fixtures/nats-server";
import { type PduEmulator, startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import { type FencingGateway, createFencingGateway } from "./service.ts";

let nats: NatsServerHandle;
let bus: Bus;
let directory: string;
let pdu: PduEmulator;
let config: QuorateConfig;
let gateway: FencingGateway;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "quorate-gateway-"));
  const [port = 0] = await freePorts(1);
  const listen = `127.0.0.1:${port}`;
  nats = await startNatsServer({
    binary: await findNatsServer(join(import.meta.dirname, "../../../.cache")),
    dir: join(directory, "nats"),
    name: "n1",
    cluster: "test",
    listen,
    clusterListen: null,
    routes: [],
    storeDir: join(directory, "js"),
    jetStream: false,
  });
  bus = await connectBus({ servers: [nats.url], name: "test", log: silentLogger });
});
afterAll(async () => {
  await bus.close();
  await nats.stop();
  await rm(directory, { recursive: true });
});
beforeEach(async () => {
  pdu = await startPduEmulator({
    outlets: [
      { number: 2, name: "node2" },
      { number: 3, name: "node3" },
    ],
  });
  const home = await mkdtemp(join(directory, "node-"));
  const text = `{ cluster: test, node: node1, nodes: [{ name: node1, address: 127.0.0.1 }], nats: { servers: ["${nats.url}"] }, paths: { data: ${home}/data, run: ${home}/run, fenceAgents: [${directory}] } }`;
  config = parseConfig({ file: "test.yaml", text, env: {} });
  gateway = await started();
});
afterEach(async () => {
  await gateway.stopIntake();
  await gateway.close();
  await pdu.close();
});

async function started(log: Logger = silentLogger): Promise<FencingGateway> {
  const one = createFencingGateway({ config, log, clock: systemClock });
  await one.start();
  return one;
}

async function until(fact: () => boolean): Promise<void> {
  await vi.waitUntil(fact, { timeout: 30_000, interval: 5 });
}

let lastId = 0;
function request(given: Partial<FenceRequest> = {}): FenceRequest {
  lastId += 1;
  const parameters = {
    ip: pdu.address,
    udpport: String(pdu.port),
    community: "private",
    pcmk_host_map: "node2:2;node3:3",
    snmp_timeout: "250ms",
    snmp_retries: "20",
  };
  return {
    authority: { term: 5, view: 3 },
    fenceId: `f${lastId}`,
    action: "off",
    target: "node2",
    targetBootId: null,
    devices: [{ id: "pdu", agent: "apc-pdu-snmp", parameters }],
    timeoutMs: 30_000,
    ...given,
  };
}

async function byRpc(what: FenceRequest): Promise<FenceReply> {
  const client = createRpcClient(
    FencingGatewayServiceClient,
    `unix:${join(config.paths.run, "fencing-gateway.sock")}`,
  );
  try {
    return fenceReplyFromProto(
      await unaryCall(client, "fence", fenceRequestToProto(what), 100_000),
    );
  } finally {
    client.close();
  }
}

async function byBus(what: FenceRequest): Promise<FenceReply> {
  return decodeFenceReply(
    await bus.request("quorate.test.fencing.node1", encodeFenceRequest(what), 100_000),
  );
}

test("off over NATS: the outlet is off before the answer", async () => {
  await until(() => bus.connected() && gateway.ready().ready);
  // The gateway's subscription may not have reached the server yet
  await vi.waitFor(() => byBus(request({ action: "status" })), { timeout: 30_000 });
  const times: number[] = [];
  for (const target of ["node2", "node3", "node2", "node3", "node2", "node3", "node2", "node3"]) {
    const startedMs = performance.now();
    expect(await byBus(request({ target }))).toMatchObject({ outcome: "succeeded", device: "pdu" });
    times.push(performance.now() - startedMs);
  }
  expect(pdu.state()).toEqual({ 2: false, 3: false });
  console.log(`off over NATS: answered after ${times.map(Math.round).join(", ")} ms`);
});

test.each(["port", "plug"])("one PDU device per node: its %s is switched", async (name) => {
  const parameters = { ip: pdu.address, udpport: String(pdu.port), pcmk_host_list: "node9" };
  const device = { id: "pdu", agent: "apc-pdu-snmp", parameters: { ...parameters, [name]: "3" } };
  const reply = await byRpc(request({ target: "node9", devices: [device] }));
  expect(reply.outcome).toBe("succeeded");
  expect(pdu.state()).toEqual({ 2: true, 3: false });
});

test("one fence agent per node: its port is passed for both off and status", async () => {
  const agent = join(directory, "fence_single");
  await writeFile(
    agent,
    `#!/bin/sh
while IFS='=' read -r key value; do
  case "$key" in action|port|state) eval "$key=\\$value";; esac
done
echo "$action $port" >> "$state"
[ "$action" = status ] || exit 0
grep -q "^off $port\\$" "$state" && { echo "Status: OFF"; exit 2; }
`,
  );
  await chmod(agent, 0o755);
  const parameters = { port: "7", pcmk_host_list: "node2", state: join(directory, "single-state") };
  const devices = [{ id: "single", agent: "fence_single", parameters }];
  const reply = await byRpc(request({ devices }));
  expect(reply).toMatchObject({ outcome: "succeeded", detail: expect.stringContaining("plug 7") });
  expect(await readFile(parameters.state, "utf8")).toBe("off 7\nstatus 7\n");
});

/**
 * The agent needs a second to power off. The test shortens `stonith-timeout` from the usual minute
 * to 300 ms.
 */
test("does not kill a slow agent before its pcmk_reboot_timeout", async () => {
  const agent = join(directory, "fence_slow");
  await writeFile(
    agent,
    `#!/bin/sh
while IFS='=' read -r key value; do
  case "$key" in action|state) eval "$key=\\$value";; esac
done
case "$action" in
  off) sleep 1; echo off > "$state";;
  on) echo on > "$state";;
  status) grep -q off "$state" 2>/dev/null && { echo "Status: OFF"; exit 2; }; echo "Status: ON";;
esac
`,
  );
  await chmod(agent, 0o755);
  const parameters = { pcmk_host_list: "node2", state: join(directory, "slow-state") };
  const reboot = (more: Record<string, string>): Promise<FenceReply> => {
    const devices = [{ id: "slow", agent: "fence_slow", parameters: { ...parameters, ...more } }];
    const asked = { action: "reboot", target: "node2", deviceTimeoutMs: 300 } as const;
    return byRpc(request({ ...asked, devices, ...requestTimes(devices, asked) }));
  };
  expect(await reboot({})).toMatchObject({ outcome: expect.stringMatching(/failed|unknown/) });
  expect(await reboot({ pcmk_reboot_timeout: "30s" })).toMatchObject({ outcome: "succeeded" });
});

/**
 * An agent that supports `status` but not `list`. The `state` file has a line for each plug that is
 * off.
 */
const withoutList = (parameters: string): string => `#!/bin/sh
while IFS='=' read -r key value; do
  case "$key" in action|port|state) eval "$key=\\$value";; esac
done
case "$action" in
  metadata) echo '<resource-agent name="x"><parameters>${parameters}</parameters></resource-agent>';;
  off) echo "$port" >> "$state";;
  list|on) exit 1;;
  status) [ "$port" = node2 ] || exit 1
    grep -qx "$port" "$state" 2>/dev/null && { echo "Status: OFF"; exit 2; }; echo "Status: ON";;
esac
`;

test.each([
  {
    name: "fences a node that its status knows",
    parameters: `<parameter name="port"/>`,
    target: "node2",
    want: "succeeded",
  },
  {
    name: "does not fence an unknown node",
    parameters: `<parameter name="port"/>`,
    target: "node3",
    want: "failed",
  },
  {
    name: "does not fence if it takes no plug",
    parameters: `<parameter name="ip"/>`,
    target: "node2",
    want: "failed",
  },
])("with neither list support nor a host list, an agent $name", async (given) => {
  const agent = join(directory, "fence_unlisted");
  await writeFile(agent, withoutList(given.parameters));
  await chmod(agent, 0o755);
  const state = join(await mkdtemp(join(directory, "unlisted-")), "state");
  const devices = [{ id: "d", agent: "fence_unlisted", parameters: { state } }];
  const asked = { action: "off", target: given.target, deviceTimeoutMs: 20_000 } as const;
  const reply = await byRpc(request({ ...asked, devices, ...requestTimes(devices, asked) }));
  expect(reply.outcome).toBe(given.want);
  expect(await readFile(state, "utf8").catch(() => "")).toBe(
    given.want === "failed" ? "" : "node2\n",
  );
});

test("reboot over gRPC: answered when off is verified, power comes back", async () => {
  expect(await byRpc(request({ action: "reboot" }))).toMatchObject({ outcome: "succeeded" });
  await gateway.stopIntake();
  await gateway.settle();
  expect(pdu.state()[2]).toBe(true);
});

test("does not report success for a stuck or silent device", async () => {
  pdu.setFault(2, "stuck");
  expect(await byRpc(request({ timeoutMs: 3_000 }))).toMatchObject({ outcome: "failed" });
  pdu.setFault(2, "hang");
  expect(await byRpc(request({ timeoutMs: 800 }))).toMatchObject({ outcome: "unknown" });
});

test("keeps the authority and the ledger across a restart", async () => {
  const done = request();
  expect((await byRpc(done)).outcome).toBe("succeeded");
  await gateway.stopIntake();
  await gateway.close();
  pdu.setFault("all", "refuse");
  gateway = await started();
  expect(await byRpc(done)).toMatchObject({
    outcome: "succeeded",
    detail: expect.stringContaining("status: off"),
  });
  expect(await byRpc(request({ authority: { term: 4, view: 9 } }))).toMatchObject({
    outcome: "refused",
    detail: "authority 4.9 is older than 5.3",
  });
});

test("no parameter of a device reaches the log or the store", async () => {
  await gateway.stopIntake();
  await gateway.close();
  const lines: string[] = [];
  gateway = await started(
    createLogger({
      service: "fencing-gateway",
      node: "node1",
      level: "trace",
      destination: { write: (line) => void lines.push(line) },
    }),
  );
  const secret = { community: "c0mmunity-s3cret", password: "passw0rd-s3cret" };
  const [device] = request().devices;
  await byRpc(
    request({
      devices: [
        { id: "pdu", agent: "apc-pdu-snmp", parameters: { ...device?.parameters, ...secret } },
      ],
      timeoutMs: 400,
    }),
  );
  await byRpc(
    request({
      devices: [
        { id: "none", agent: "fence_none", parameters: { ...device?.parameters, ...secret } },
      ],
    }),
  );
  expect(lines.filter((line) => line.includes("device answered")).length).toBeGreaterThan(2);
  expect(lines.join("")).not.toMatch(/s3cret/);
  const files = await readdir(join(config.paths.data, "fencing"));
  for (const file of files)
    expect((await readFile(join(config.paths.data, "fencing", file))).includes("s3cret")).toBe(
      false,
    );
});

test("rejects an invalid request and switches nothing", async () => {
  await expect(byRpc({ ...request(), fenceId: "" })).rejects.toMatchObject({
    code: "QUORATE_WIRE_INVALID",
  });
  expect(pdu.state()[2]).toBe(true);
});

test("a stopping gateway refuses new requests and completes those in progress", async () => {
  pdu.setFault(2, "none", 50);
  const begun = byRpc(request());
  await until(() => pdu.state()[2] === false);
  await gateway.stopIntake();
  expect(await byRpc(request())).toMatchObject({ outcome: "refused" });
  expect(await begun).toMatchObject({ outcome: "succeeded" });
});
