/** `demo --console`: the web console of the demo's cluster, with a switch for each node's power. */
import { join } from "node:path";
import { CONSOLES_DOCUMENT, QuorateError } from "@quorate/core";
import { createLogger } from "@quorate/runtime";
import { startConsole } from "@quorate/service-console";
import type { Cleanups } from "../testbed/cleanups.ts";
import type { Cluster } from "../testbed/cluster.ts";
import { switchPower } from "../testbed/switch-power.ts";

/** Returns a login link. The console runs outside the nodes, so that it survives each power cut. */
export async function startDemoConsole(cluster: Cluster, cleanups: Cleanups): Promise<string> {
  /** The console uses the first node that is on. A node that loses power moves to the end. */
  let order = [...cluster.machines.keys()];
  const powered = (): string[] => order.filter((name) => cluster.machine(name).isOn());
  const server = await startConsole({
    listen: "127.0.0.1:0",
    url: "http://127.0.0.1/",
    tls: null,
    socket: () => join(cluster.machine(powered()[0] ?? order[0]!).place.dir, "run", "control.sock"),
    async power(node, isOn) {
      if (!isOn && powered().length === 1)
        throw new QuorateError("QUORATE_UNSAFE", "The last node stays on, to serve this console");
      await switchPower(cluster, node, isOn);
      order = [...order.filter((name) => name !== node), node];
    },
    log: createLogger({ service: "console", node: "demo", level: "error" }),
  });
  cleanups.push(() => server.close());
  const url = `http://127.0.0.1:${server.port}/`;
  const client = cluster.client("node1");
  const text = JSON.stringify({ node1: url });
  await client.putDocument({ name: CONSOLES_DOCUMENT, expected: 0, text, by: "demo" });
  return `${url}#/login/${(await client.createTicket()).ticket}`;
}
