/** Asks firewalld which of the cluster's ports it blocks. Other firewalls are not inspected. */
import { readFile, readdir } from "node:fs/promises";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import {
  type ClosedPorts,
  type Listener,
  closedPorts,
  isSameAddress,
  parseZones,
} from "@quorate/health";
import { isExecutable } from "./agents.ts";
import { type Inspector, failureOf } from "./read-only-command-runner.ts";

const COMMAND = "/usr/bin/firewall-cmd";
/** firewall-cmd is a large Python program, which starts slowly on a busy machine. */
const CALL = { timeoutMs: 12_000, outputLimit: 1_048_576 };
const EXIT_NOT_RUNNING = 252;
/** A definition in the second directory replaces one of the same name in the first. */
const SERVICE_DIRECTORIES = ["/usr/lib/firewalld/services", "/etc/firewalld/services"];

/** Returns null if firewalld is not running, or cannot be asked, which `inspector` then notes. */
export async function firewallFacts(
  inspector: Inspector,
  listeners: readonly Listener[],
): Promise<readonly ClosedPorts[] | null> {
  const exposed = listeners.flatMap((listener) => {
    const device = deviceOf(listener.address);
    return device === null ? [] : [{ ...listener, device }];
  });
  if (exposed.length === 0 || !(await isExecutable(COMMAND))) return null;
  const results = await Promise.all([
    inspector.call(COMMAND, ["--get-default-zone"], CALL),
    inspector.call(COMMAND, ["--list-all-zones"], CALL),
    inspector.call(COMMAND, ["--permanent", "--list-all-zones"], CALL),
  ]);
  if (results.some(({ code }) => code === EXIT_NOT_RUNNING)) return null;
  const failed = results.find(({ code }) => code !== 0);
  if (failed !== undefined) {
    inspector.note("firewall", `firewall-cmd did not list the open ports: ${failureOf(failed)}`);
    return null;
  }
  const [defaultZone, runtime, permanent] = results;
  const state = {
    defaultZone: defaultZone.stdout.trim(),
    runtime: parseZones(runtime.stdout),
    permanent: parseZones(permanent.stdout),
    services: await readServices(),
  };
  return closedPorts(state, exposed);
}

/** Returns null for a loopback address, which firewalld never filters, and for a foreign one. */
function deviceOf(address: string): string | null {
  const found = Object.entries(networkInterfaces()).find(([, all = []]) =>
    all.some((one) => !one.internal && isSameAddress(one.address, address)),
  );
  return found === undefined ? null : found[0].replace(/:.*/, ""); // drop an address label
}

async function readServices(): Promise<ReadonlyMap<string, string>> {
  const services = new Map<string, string>();
  for (const directory of SERVICE_DIRECTORIES) {
    const files = await readdir(directory).catch(() => []);
    for (const file of files.filter((name) => name.endsWith(".xml"))) {
      const xml = await readFile(join(directory, file), "utf8").catch(() => "");
      services.set(file.slice(0, -".xml".length), xml);
    }
  }
  return services;
}
