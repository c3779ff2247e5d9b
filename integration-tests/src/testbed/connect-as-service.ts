/** Gives a test the bus login of one of the cluster's services. */
import { join } from "node:path";
import { type Bus, connectServiceBus, loadConfig, silentLogger } from "@quorate/runtime";
import type { Cluster } from "./cluster.ts";

/** Resolves when the bus is connected. The connection has the permissions of `service`. */
export async function connectAsService(
  cluster: Cluster,
  service: "executor" | "membership" | "notifier" | "policy-engine",
): Promise<Bus> {
  const file = join(cluster.machine("node1").place.dir, "quorate.yaml");
  const config = loadConfig({ file, env: {} });
  const bus = await connectServiceBus({ service, config, log: silentLogger });
  try {
    await cluster.until("the bus", () => Promise.resolve(bus.connected()));
    return bus;
  } catch (error) {
    await bus.close();
    throw error;
  }
}
