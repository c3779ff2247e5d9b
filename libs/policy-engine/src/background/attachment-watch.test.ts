/** The watches of several nodes share one replica, and every plan is carried out at once. */
import { moveConstraint, parseCib } from "@quorate/cib";
import { type Copy, withoutConsequences } from "@quorate/health";
import {
  applyCommand,
  createReplica,
  isActiveOn,
  isPromotedOn,
  transientAttribute,
} from "@quorate/replica";
import { withConstraint } from "@quorate/scheduler";
import { describe, expect, test } from "vitest";
import { attachmentLacks } from "../explain/machine-faults.ts";
import type { NetworkReading, NetworkRequest } from "../io/network-ports.ts";
import { settle } from "../planning/settle.ts";
import { attachmentFindings } from "../problems/attachment-findings.ts";
import { ProblemDebounce } from "../problems/problem-debounce.ts";
import { mayChangePlacement } from "../resource-state/attachment.ts";
import { fakeTaskContext } from "../testbed/fake-task-context.ts";
import { AttachmentWatch } from "./attachment-watch.ts";
import { AttributeWriter } from "./attribute-writer.ts";

/** `dead` has a carrier, and forwards nothing. `island` reaches only the other islands. */
type Port = "up" | "pulled" | "dead" | "island" | "flushed" | "removed";

const pairs = (id: string, values: Record<string, string>, kind = "instance_attributes"): string =>
  `<${kind} id="${id}-${kind}">${Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join("")}</${kind}>`;
const primitive = (id: string, type = "Dummy", inner = ""): string =>
  `<primitive id="${id}" class="ocf" provider="heartbeat" type="${type}">${inner}</primitive>`;
const address = (id: string, ip: string, more = {}): string =>
  primitive(id, "IPaddr2", pairs(id, { ip, ...more }));
const group = (...members: string[]): string => `<group id="web">${members.join("")}</group>`;
const at = (rsc: string, node: string, score: number | string): string =>
  `<rsc_location id="${rsc}-${node}" rsc="${rsc}" node="${node}" score="${score}"/>`;
const VIP = address("vip", "10.1.0.100");
const WEB = group(primitive("disk", "Filesystem"), VIP, primitive("server"));

interface Site {
  readonly nodes?: readonly string[];
  readonly hasRouter?: boolean;
  readonly resources?: string;
  readonly constraints?: string;
  readonly properties?: Record<string, string>;
  readonly scores?: Record<string, number>;
  /** The ports of the first network from the beginning. */
  readonly ports?: Record<string, Port>;
}

function site(given: Site = {}) {
  const { nodes = ["n1", "n2", "n3"], hasRouter = true, resources = WEB } = given;
  const properties = pairs(
    "o",
    { "stonith-enabled": "false", ...given.properties },
    "cluster_property_set",
  );
  const parsed = parseCib(
    `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>${properties}</crm_config><nodes/><resources>${resources}</resources><constraints>${given.constraints ?? ""}</constraints></configuration><status/></cib>`,
  );
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.error));
  const replica = createReplica(nodes, parsed.value.cib);
  const apply = (command: object): unknown =>
    applyCommand(replica, replica.applied + 1, {
      atMs: 1,
      requestId: `t${replica.applied}`,
      ...command,
    } as never);
  const members = nodes.map((node) => ({ node, bootId: node }));
  apply({ kind: "view", dc: "n1", members, gone: [] });
  for (const node of nodes)
    apply({ kind: "joined", node, bootId: node, session: node, history: [] });
  const set = (node: string, name: string, value: string): unknown =>
    apply({ kind: "attribute", node, name, value });
  for (const [node, score] of Object.entries(given.scores ?? {}))
    set(node, "master-db", String(score));

  const clock = { nowMs: 0 };
  const ports = new Map(
    Object.entries(given.ports ?? {}).map(([node, port]) => [`${node} 1`, port]),
  );
  const requests = new Map<string, [NetworkRequest, (readings: NetworkReading[] | null) => void]>();
  const state = {
    isRouterUp: true,
    copies: [] as Copy[],
    withoutQuorum: new Set<string>(),
    blind: new Set<string>(),
  };
  const [actions, announced]: [string[], string[]] = [[], []];
  const portOf = (node: string, net: string): Port => ports.get(`${node} ${net}`) ?? "up";
  const ownAddress = (node: string, net: string): string => `10.${net}.0.${node.slice(1)}`;

  function readingsOf(node: string, { addresses, peers }: NetworkRequest): NetworkReading[] {
    const onLink = addresses.filter(({ ip }) => ip.startsWith("10."));
    return [...new Set(onLink.map(({ ip }) => ip.split(".")[1]!))].map((net) => {
      const port = portOf(node, net);
      const probed = nodes.filter((one) => peers.includes(ownAddress(one, net)));
      const answers =
        ["up", "island"].includes(port) && probed.some((one) => portOf(one, net) === port);
      const router = port === "up" && state.isRouterUp ? "answers" : "silent";
      const ofPeers = answers ? "answer" : "silent";
      return {
        network: `10.${net}.0.0/24`,
        nic: null,
        card: `eth${net}`,
        ownAddress: ownAddress(node, net),
        link:
          ({ pulled: "no-carrier", flushed: "absent", removed: "absent" } as const)[
            port as "pulled"
          ] ?? "up",
        ...(port === "flushed" && { isFlushed: true }),
        router: hasRouter ? router : "none",
        peers: probed.length === 0 ? "none" : ofPeers,
      };
    });
  }

  function startWatch(node: string): AttachmentWatch {
    const base = fakeTaskContext({ node, replica, clock });
    const engine = Object.create(base.engine, {
      connectedQuorum: { get: () => !state.withoutQuorum.has(node) },
    });
    const context = { ...base, engine };
    return new AttachmentWatch(context, new AttributeWriter(context), {
      watch: (request, onReadings) => requests.set(node, [request, onReadings]),
      announce: (ips) => announced.push(`${clock.nowMs / 1000} s ${node} ${ips.join()}`),
      checkReplication: (onDone) => onDone(state.copies),
    });
  }

  const watches = new Map(nodes.map((node) => [node, startWatch(node)]));
  let planned;
  function run(seconds: number, { plans = true } = {}): string {
    actions.length = 0;
    for (const endMs = clock.nowMs + seconds * 1000; clock.nowMs < endMs;) {
      for (const [node, [request, onReadings]] of requests)
        onReadings(state.blind.has(node) ? null : readingsOf(node, request));
      for (const watch of watches.values()) watch.tick();
      clock.nowMs += 500;
      if (!plans || replica.cib === planned) continue;
      const series = settle(replica.cib, 1_000_000);
      for (const { kind, task, resource, node } of series.plans.flatMap(
        ({ graph }) => graph.actions,
      ))
        if (kind === "rsc" && task !== "monitor") actions.push(`${task} ${resource} ${node}`);
      replica.cib = planned = series.cib;
    }
    return actions.join(", ");
  }
  run(2, { plans: false });
  run(1);

  return {
    replica,
    state,
    run,
    set,
    watches,
    announced,
    restart: (node: string) => watches.set(node, startWatch(node)),
    plug: (port: Port, names: string, net = "1"): void => {
      for (const node of names.split(" ")) ports.set(`${node} ${net}`, port);
    },
    where: (id = "vip") => nodes.filter((node) => isActiveOn(replica.cib, id, node)).join(),
    primary: () => nodes.filter((node) => isPromotedOn(replica.cib, "db", node)).join(),
    health: () =>
      attachmentFindings(replica).map(({ severity, summary }) => `${severity}: ${summary}`),
    move: (resource: string, node: string): void => {
      const move = { resource, node, kind: "prefer", role: "Started", endMs: null } as const;
      replica.cib = withConstraint(moveConstraint(move))(replica.cib);
    },
  };
}

describe("a running service", () => {
  test.each([
    { port: "pulled", hasRouter: true, nodes: ["n1", "n2", "n3"] },
    { port: "dead", hasRouter: true, nodes: ["n1", "n2", "n3"] },
    { port: "dead", hasRouter: false, nodes: ["n1", "n2", "n3"] },
    { port: "dead", hasRouter: true, nodes: ["n1", "n2"] },
    { port: "pulled", hasRouter: false, nodes: ["n1", "n2"] },
  ] as const)(
    "moves whole after the grace: $port, router $hasRouter, $nodes",
    ({ port, ...given }) => {
      const { plug, run, where } = site(given);
      plug(port, "n1");
      expect(run(3)).toBe("");
      run(1);
      expect(["disk", "vip", "server"].map((id) => where(id))).toEqual(["n2", "n2", "n2"]);
    },
  );

  test("waits for pause-tolerance if that is longer", () => {
    const { plug, run, where } = site({ properties: { "pause-tolerance": "10s" } });
    plug("pulled", "n1");
    expect(run(10)).toBe("");
    run(1);
    expect(where()).toBe("n2");
  });

  test("leaves nodes that reach only each other for one that reaches the router", () => {
    const { plug, run, where, health } = site();
    plug("island", "n1 n2");
    run(4);
    expect(where()).toBe("n3");
    expect(health()).toEqual([
      "warning: each of n1, n2 cannot reach the router on eth1 (10.1.0.0/24). Services with an address in that network prefer other nodes",
    ]);
  });

  test("moves once, to the node that reaches the router, although it prefers another", () => {
    const { plug, run, where } = site({
      nodes: ["n1", "n2", "n3", "n4"],
      constraints: at("web", "n1", 200) + at("web", "n2", 100),
    });
    plug("pulled", "n1");
    plug("island", "n2 n3");
    expect(run(10)).not.toContain("n2");
    expect(where()).toBe("n4");
  });

  test("stays, and is critical, if the only better node may not run it", () => {
    const { plug, run, health } = site({ constraints: at("server", "n3", "-INFINITY") });
    plug("pulled", "n1 n2");
    expect(run(90)).toBe("");
    expect(health()).toContain(
      "critical: Clients cannot reach web: each of n1, n2 has no carrier on eth1 (10.1.0.0/24)",
    );
  });

  test("stays if a member is unmanaged", () => {
    const unmanaged = pairs("server", { "is-managed": "false" }, "meta_attributes");
    const cluster = site();
    const { cib } = cluster.replica;
    const changed = site({
      resources: group(primitive("disk"), VIP, primitive("server", "Dummy", unmanaged)),
    });
    const [configuration] = changed.replica.cib.root.children;
    cluster.replica.cib = {
      ...cib,
      root: { ...cib.root, children: cib.root.children.with(0, configuration!) },
    };
    cluster.plug("pulled", "n1");
    expect(cluster.run(10)).toBe("");
  });

  test("does not move if that would stop another service", () => {
    const { plug, run, where } = site({
      nodes: ["n1", "n2"],
      resources: group(VIP, primitive("server")) + primitive("other"),
      constraints: `${at("other", "n1", "-INFINITY")}<rsc_colocation id="apart" rsc="other" with-rsc="web" score="-INFINITY"/>`,
    });
    plug("pulled", "n1");
    expect(run(10)).toBe("");
    expect([where(), where("other")]).toEqual(["n1", "n2"]);
  });

  test("does not displace another service to the detached node", () => {
    const { plug, run } = site({
      nodes: ["n1", "n2"],
      resources: VIP + address("other", "10.1.0.101"),
      constraints: '<rsc_colocation id="apart" rsc="other" with-rsc="vip" score="-INFINITY"/>',
    });
    plug("dead", "n1");
    expect(run(10)).toBe("");
  });

  test("moves although a service on the same storage cannot", () => {
    const after = (id: string): string => `<rsc_order id="o-${id}" first="disks" then="${id}"/>`;
    const { plug, run, where } = site({
      nodes: ["n1", "n2"],
      resources: `<clone id="disks">${primitive("disk")}</clone>${VIP}${address("other", "10.1.0.101")}`,
      constraints:
        after("vip") + after("other") + at("vip", "n2", "-INFINITY") + at("other", "n1", 100),
    });
    plug("pulled", "n1");
    expect(run(10)).toBe("stop other n1, start other n2");
    expect(where()).toBe("n1");
  });

  test("takes along what is colocated with it, in either direction", () => {
    const tie = (rsc: string, other: string): string =>
      `<rsc_colocation id="${rsc}-${other}" rsc="${rsc}" with-rsc="${other}" score="INFINITY"/>`;
    const { plug, run, where } = site({
      resources: primitive("disk") + VIP + primitive("server"),
      constraints: tie("vip", "disk") + tie("server", "vip") + at("disk", "n1", "INFINITY"),
    });
    plug("pulled", "n1");
    run(4);
    expect(["disk", "vip", "server"].map((id) => where(id))).toEqual(["n2", "n2", "n2"]);
  });

  test("with two networks, does not trade one for the other", () => {
    const { plug, run, where } = site({ resources: group(VIP, address("back", "10.2.0.100")) });
    plug("pulled", "n1");
    plug("pulled", "n2 n3", "2");
    expect(run(90)).toBe("");
    plug("up", "n3", "2");
    run(1);
    expect(where()).toBe("n3");
  });

  test("stays for a node without quorum, or one that cannot watch", () => {
    const { plug, run, state } = site();
    state.withoutQuorum.add("n2");
    state.blind.add("n3");
    plug("pulled", "n1");
    expect(run(90)).toBe("");
  });

  test.each([
    { name: "a routed address", resources: group(address("vip", "192.0.2.1")), ports: {} },
    {
      name: "a network that nobody answers on",
      resources: WEB,
      ports: { n1: "dead", n2: "dead", n3: "dead" },
    },
  ] as const)("with $name is unknown, and stays", (given) => {
    const { plug, run, health, where } = site(given);
    plug("pulled", "n1");
    expect([run(90), where(), health()]).toEqual(["", "n1", []]);
  });

  test("of two nodes without a router stays in silence, with a warning", () => {
    const { plug, run, health } = site({ nodes: ["n1", "n2"], hasRouter: false });
    plug("dead", "n1");
    expect(run(90)).toBe("");
    expect(health()).toEqual([
      expect.stringMatching(/^warning: n1, n2 get no answer from each other/),
    ]);
  });
});

describe("a common outage", () => {
  test.each(["pulled", "dead"] as const)(
    "moves nothing while %s ports return within 60 s",
    (port) => {
      const { plug, run, health } = site();
      plug(port, "n1 n2 n3");
      expect(run(60)).toBe("");
      expect(health().join()).toContain("critical");
      plug("up", "n2 n3");
      expect(run(59)).toBe("");
      plug("up", "n1");
      expect([run(90), health()]).toEqual(["", []]);
    },
  );

  test("moves the service 60 s after another port has returned", () => {
    const { plug, run, where } = site();
    plug("pulled", "n1 n2 n3");
    run(5);
    plug("up", "n3");
    expect(run(60)).toBe("");
    run(1);
    expect(where()).toBe("n3");
  });

  test("has its long grace also if the router returns last", () => {
    const { plug, run, state } = site();
    state.isRouterUp = false;
    plug("pulled", "n1 n2 n3");
    run(5);
    plug("up", "n2 n3");
    expect(run(59)).toBe("");
  });

  test("does not slow the move after a later fault", () => {
    const { plug, run, where } = site();
    plug("pulled", "n1 n2 n3");
    run(5);
    plug("up", "n1 n2 n3");
    run(5);
    plug("pulled", "n1");
    run(4);
    expect(where()).toBe("n2");
  });

  test("of the router alone does not slow the move after a pulled cable", () => {
    const { plug, run, state, where } = site();
    state.isRouterUp = false;
    run(5);
    plug("pulled", "n1");
    run(1);
    state.isRouterUp = true;
    run(3);
    expect(where()).toBe("n2");
  });

  test("of the router is a warning, and moves nothing", () => {
    const { run, health, state } = site();
    state.isRouterUp = false;
    expect(run(90)).toBe("");
    expect(health()).toEqual([expect.stringMatching(/^warning: The router of 10.1.0.0\/24/)]);
  });
});

describe("after the repair", () => {
  test.each([100, "INFINITY"])(
    "a flapping link causes one move, with a preference of %s",
    (score) => {
      const { plug, run, restart } = site({ constraints: at("web", "n1", score) });
      const moves = Array.from({ length: 6 }, () => {
        plug("pulled", "n1");
        const away = run(5);
        plug("up", "n1");
        restart("n1");
        return away + run(200);
      });
      expect(moves.map((one) => one !== "")).toEqual([true, false, false, false, false, false]);
    },
  );

  test.each(["pulled", "up"] as const)(
    "a short fault does not return it to its %s home",
    (port) => {
      const { plug, run, where } = site({
        nodes: ["n1", "n2"],
        constraints: at("web", "n1", 1000),
      });
      plug("pulled", "n1");
      run(5);
      plug(port, "n1");
      run(90);
      plug("dead", "n2");
      expect([run(2), where()]).toEqual(["", "n2"]);
    },
  );

  test("a service that is kept from its home moves on after a second fault", () => {
    const { plug, run, where } = site({ constraints: at("web", "n1", 1000) });
    plug("pulled", "n1");
    run(5);
    plug("pulled", "n2");
    run(4);
    expect(where()).toBe("n3");
  });

  test("a new move returns the service, but an earlier one does not", () => {
    const { plug, run, move, where, replica } = site();
    const outage = (): void => {
      plug("pulled", "n1");
      run(5);
      plug("up", "n1");
      run(5);
    };
    outage();
    expect(where()).toBe("n2");
    move("web", "n1");
    run(1);
    expect(where()).toBe("n1");
    outage();
    expect(where()).toBe("n2");
    expect(transientAttribute(replica.cib, "n1", "#networks")).toContain("cli-prefer-web");
  });

  test("a move to a third node works, despite a preference for the repaired one", () => {
    const { plug, run, move, where } = site({ constraints: at("web", "n1", "INFINITY") });
    plug("pulled", "n1");
    run(5);
    plug("up", "n1");
    move("web", "n3");
    run(5);
    expect(where()).toBe("n3");
  });

  test("the service returns if it must", () => {
    const { plug, run, set, where } = site({ nodes: ["n1", "n2"] });
    plug("pulled", "n1");
    run(5);
    plug("up", "n1");
    set("n2", "standby", "on");
    run(1);
    expect(where()).toBe("n1");
  });

  test("two links that flap in turn do not pass the service back and forth", () => {
    const { plug, run } = site({ nodes: ["n1", "n2"] });
    const turns = Array.from({ length: 20 }, (_, turn) => {
      plug("pulled", `n${1 + (turn % 2)}`);
      const actions = run(5);
      plug("up", "n1 n2");
      return actions + run(3);
    });
    expect(turns.slice(6).join("")).toBe("");
  });
});

describe("a start", () => {
  test.each(["pulled", "dead"] as const)("passes over a %s spare at once", (port) => {
    const { plug, run, set, where } = site({
      constraints: at("web", "n1", 200) + at("web", "n2", 100),
    });
    plug(port, "n2");
    set("n1", "standby", "on");
    run(0.5);
    expect(where()).toBe("n3");
  });

  test("takes a silent node if there is no other, which the readiness does not count", () => {
    const { plug, run, set, where, replica } = site({ nodes: ["n1", "n2"] });
    plug("dead", "n2");
    run(1);
    expect(attachmentLacks(replica.cib, ["n1", "n2"], 0)).toMatchObject([
      { node: "n2", resources: ["vip"], cause: "it gets no answer on eth1 (10.1.0.0/24)" },
    ]);
    set("n1", "standby", "on");
    run(1);
    expect(where()).toBe("n2");
  });

  test.each([
    { check: "false", want: "n2" },
    { check: "true", want: "" },
  ])("needs a carrier only if its agent does: check_link_status=$check", ({ check, want }) => {
    const back = address("back", "10.2.0.100", { check_link_status: check });
    const { plug, run, set, where } = site({
      nodes: ["n1", "n2"],
      resources: group(VIP, back, primitive("server")),
    });
    plug("pulled", "n1 n2", "2");
    set("n1", "standby", "on");
    run(1);
    expect(where("server")).toBe(want);
  });

  test("waits for an absent network", () => {
    const { plug, run, set, where } = site();
    plug("flushed", "n1 n2 n3");
    set("n1", "standby", "on");
    expect(run(30)).not.toContain("start vip");
    plug("up", "n3");
    run(1);
    expect(["disk", "vip", "server"].map((id) => where(id))).toEqual(["n3", "n3", "n3"]);
  });

  test("does not wait for a network that an earlier member creates", () => {
    const { plug, run, set, where, health } = site({
      resources: group(primitive("vlan", "iface-vlan"), VIP),
    });
    plug("removed", "n2 n3");
    run(1);
    expect(health()).toEqual([]);
    set("n1", "standby", "on");
    expect(run(0.5)).toContain("start vlan n2");
    plug("up", "n2");
    run(1);
    expect(where()).toBe("n2");
  });

  test("is forgiven also if the process has restarted without quorum", () => {
    const { run, set, restart, state, replica } = site();
    state.withoutQuorum.add("n2");
    restart("n2");
    run(60);
    state.withoutQuorum.clear();
    set("n2", "fail-count-vip#monitor_10000", "1");
    run(1);
    expect(transientAttribute(replica.cib, "n2", "fail-count-vip#monitor_10000")).toBeNull();
  });

  test("is forgiven only twice, and only soon after the return", () => {
    const { plug, run, set, replica } = site();
    const isForgiven = (node: string, afterSeconds: number): boolean => {
      run(afterSeconds);
      set(node, "fail-count-vip#monitor_10000", "1");
      run(1);
      return transientAttribute(replica.cib, node, "fail-count-vip#monitor_10000") === null;
    };
    plug("flushed", "n2 n3");
    run(1);
    plug("up", "n2 n3");
    expect([8, 1, 1].map((seconds) => isForgiven("n2", seconds))).toEqual([true, true, false]);
    expect(isForgiven("n3", 20)).toBe(false);
  });

  test("that failed without the network is forgiven at its return, but a failed stop is not", () => {
    const { plug, run, set, replica } = site();
    plug("flushed", "n2 n3");
    set("n2", "fail-count-vip#start_0", "INFINITY");
    set("n3", "fail-count-vip#stop_0", "INFINITY");
    run(1);
    plug("up", "n2 n3");
    run(1);
    expect(transientAttribute(replica.cib, "n2", "fail-count-vip#start_0")).toBeNull();
    expect(transientAttribute(replica.cib, "n3", "fail-count-vip#stop_0")).toBe("INFINITY");
  });
});

describe("a primary", () => {
  const copy = (node: string, state: Copy["state"]): Copy => {
    return { resource: "dbs", primitive: "db", node, state, cause: "" };
  };
  const database = (scores: Record<string, number>, tie = 'score="INFINITY"') =>
    site({
      scores,
      resources: `<clone id="dbs">${pairs("dbs", { promotable: "true" }, "meta_attributes")}${primitive("db", "Stateful")}</clone>${VIP}`,
      constraints: `<rsc_colocation id="c" rsc="vip" with-rsc="dbs" with-rsc-role="Promoted" ${tie}/>`,
    });

  test("moves with its address to the best replica, and no instance stops", () => {
    const { plug, run, where, primary } = database({ n1: 1000, n2: 10, n3: 100 });
    plug("pulled", "n1");
    expect(run(10)).not.toContain("stop db");
    expect([primary(), where()]).toEqual(["n3", "n3"]);
    plug("up", "n1");
    expect(run(90)).toBe("");
  });

  test.each([
    {
      name: "the agent vetoes the replicas",
      scores: { n1: 1000, n2: -1000, n3: -1000 },
      pulled: "n1",
    },
    { name: "a veto meets a preference", scores: { n1: 1000 }, pulled: "n1" },
    {
      name: "the best replica is detached too",
      scores: { n1: 1000, n2: 10, n3: 100 },
      pulled: "n1 n3",
    },
  ])("stays if $name", ({ scores, pulled }) => {
    const { plug, run } = database(scores as Record<string, number>);
    plug("pulled", pulled);
    expect(run(90)).toBe("");
  });

  test("passes over a stale replica for a current one with the same score", () => {
    const { plug, run, state, primary } = database({ n1: 1000, n2: 100, n3: 100 });
    state.copies = [copy("n2", "stale"), copy("n3", "current")];
    plug("pulled", "n1");
    run(5);
    expect(primary()).toBe("n3");
  });

  test("does not move to a replica that had not started at the check", () => {
    const { plug, run, set, state, primary } = database({ n1: 1000, n2: 100 });
    set("n2", "standby", "on");
    plug("pulled", "n1");
    run(10);
    state.copies = [copy("n2", "stale")];
    set("n2", "standby", "off");
    run(30);
    expect(primary()).toBe("n1");
  });

  test("is not dragged along by an address that follows its site", () => {
    const scores = { n1: 1000, n2: 100 };
    const { plug, run, set, primary } = database(scores, 'score="INFINITY" node-attribute="site"');
    for (const node of ["n1", "n2", "n3"]) set(node, "site", node);
    run(1);
    plug("pulled", "n1");
    expect([run(30), primary()]).toEqual(["", "n1"]);
  });

  test.each(["INFINITY", "2000"])("waits until the replica is current, with a tie of %s", (tie) => {
    const { plug, run, state, primary } = database({ n1: 150, n2: 100 }, `score="${tie}"`);
    state.copies = [copy("n2", "lagging")];
    plug("pulled", "n1");
    expect(run(30)).toBe("");
    state.copies = [copy("n2", "current")];
    run(6);
    expect(primary()).toBe("n2");
  });

  test("has its address wait for a network that a manager has yet to restore", () => {
    const { plug, run, set, where } = database({ n1: 1000, n2: 100 });
    plug("flushed", "n2");
    set("n1", "standby", "on");
    expect(run(5)).not.toContain("start vip");
    plug("up", "n2");
    run(1);
    expect(where()).toBe("n2");
  });

  test.each(["dead", "pulled", "flushed"] as const)(
    "is chosen by the scores, even if %s",
    (port) => {
      const { plug, run, set, primary } = database({ n1: 1000, n2: 10, n3: 100 });
      plug(port, "n3");
      set("n1", "standby", "on");
      run(1);
      expect(primary()).toBe("n3");
    },
  );
});

describe("announcements", () => {
  const holder = (node: string) => ({ resource: "vip", node, role: "started" }) as const;

  function holding(given: Site = {}) {
    const cluster = site(given);
    cluster.replica.ledger.holders.set("vip", [holder("n1")]);
    cluster.run(0.5);
    return cluster;
  }

  test("come from the holder at its monitor's interval, and twice after a return", () => {
    const { plug, run, announced } = holding();
    run(11);
    plug("dead", "n1 n2 n3");
    run(2);
    plug("up", "n1 n2 n3");
    run(3);
    expect(announced).toEqual([
      "13 s n1 10.1.0.100",
      "16.5 s n1 10.1.0.100",
      "17.5 s n1 10.1.0.100",
    ]);
  });

  test("wait for the quorum", () => {
    const { run, announced, state } = holding();
    state.withoutQuorum.add("n1");
    run(30);
    expect(announced).toEqual([]);
    state.withoutQuorum.clear();
    run(0.5);
    expect(announced).toHaveLength(1);
  });

  test("cease while the ledger has another holder", () => {
    const { run, announced, replica } = holding();
    replica.ledger.holders.set("vip", [holder("n1"), holder("n2")]);
    run(30);
    expect(announced).toEqual([]);
  });
});

test("a report causes a decision only if a node is or was detached", () => {
  const { plug, run, state, replica } = site();
  const matters = (change: () => void): boolean => {
    const before = replica.cib;
    change();
    run(0.5, { plans: false });
    expect(replica.cib).not.toBe(before);
    return mayChangePlacement(before, replica);
  };
  expect(matters(() => (state.isRouterUp = false))).toBe(false);
  expect(matters(() => plug("pulled", "n2"))).toBe(true);
  expect(matters(() => plug("up", "n2"))).toBe(true);
});

test("a node knows without quorum that it has lost its carrier", () => {
  const { plug, run, state, watches } = site({ nodes: ["n1", "n2"], hasRouter: false });
  state.withoutQuorum.add("n1");
  plug("pulled", "n1");
  run(0.5);
  expect([...watches.values()].map(({ hasLostCarrier }) => hasLostCarrier)).toEqual([true, false]);
});

test("a link that flaps within the grace period moves nothing, but is a warning", () => {
  const { plug, run, replica } = site({ properties: { "pause-tolerance": "10s" } });
  const debounce = new ProblemDebounce({ beginMs: 3_000, endMs: 10_000 }, [], 0);
  const problems = Array.from({ length: 20 }, (_, second) => {
    plug(second % 4 < 2 ? "pulled" : "up", "n1");
    expect(run(1)).toBe("");
    const found = withoutConsequences(attachmentFindings(replica), []);
    return debounce.update(found, { nowMs: second * 1_000, wallMs: 0 });
  });
  expect(problems.at(-1)).toMatchObject([{ kind: "detached", node: "n1", isFlapping: true }]);
});

test.each([
  { hasRouter: true, want: [true, true] },
  { hasRouter: false, want: [false, true] },
])("with routers ($hasRouter), one and two lost carriers count: $want", ({ hasRouter, want }) => {
  const resources = group(VIP, address("san", "10.2.0.100"));
  const { plug, run, watches } = site({ nodes: ["n1", "n2"], hasRouter, resources });
  const counts = ["2", "1"].map((net) => {
    plug("pulled", "n1", net);
    run(0.5);
    return watches.get("n1")!.hasLostCarrier;
  });
  expect(counts).toEqual(want);
});
