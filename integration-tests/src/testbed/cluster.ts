/**
 * A testbed: the test machines (process groups on loopback addresses, or Linux namespaces), their
 * power switch, and a client for each node.
 */
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type QuorateClient, connectClient } from "@quorate/client";
import { type PduEmulator, startPduEmulator } from "@quorate/fixtures/pdu-emulator";
import { makeBridge, removeBridge } from "./bridge.ts";
import type { Layout } from "./cluster-addresses-and-paths.ts";
import { loopbackMachine } from "./loopback-machine.ts";
import type { Machine, ProgramSettings } from "./machine.ts";
import { namespaceMachine } from "./namespace-machine.ts";
import { type NodeSettings, writeNodeFiles } from "./node-files.ts";
import type { OwnDisks } from "./private-root-disks.ts";
import { until } from "./until.ts";

export interface TestbedOptions {
  readonly layout: Layout;
  readonly kind: "loopback" | "namespaces";
  readonly programs: ProgramSettings;
  readonly settings: Omit<NodeSettings, "layout" | "clusterKey" | "initialCib">;
  /** Default: a random key. */
  readonly clusterKey?: string | undefined;
  /** Returns the initial CIB, given the address of the power switch. */
  readonly initialCib: (pdu: { readonly address: string; readonly port: number }) => string | null;
  /** The port of the power switch. Default: 1161. */
  readonly pduPort?: number;
  /**
   * Gives each machine a private root file system (namespace machines only). By default all
   * machines share the host's root file system.
   */
  readonly disks?: OwnDisks;
}

export interface Switching {
  readonly node: string;
  readonly powered: boolean;
  /** The wall-clock time at which the outlet finished switching. */
  readonly atMs: number;
}

export interface Cluster {
  readonly layout: Layout;
  readonly machines: ReadonlyMap<string, Machine>;
  readonly pdu: PduEmulator;
  /** All power changes so far, in order. */
  readonly switchings: readonly Switching[];
  machine(node: string): Machine;
  /** Cuts or restores a machine's power. The emulated fence devices call this. */
  setPower(node: string, powered: boolean): Promise<void>;
  client(node: string): QuorateClient;
  /** Polls until `condition` returns a value. `what` appears in the timeout error. */
  until<T>(
    what: string,
    condition: () => Promise<T | null | false>,
    timeoutMs?: number,
  ): Promise<T>;
  stop(): Promise<void>;
}

const UNTIL_MS_DEFAULT = 30_000;

/**
 * Creates the machines' network. Call this function before anything binds to the layout's
 * addresses.
 */
export async function makeNetwork(layout: Layout, kind: TestbedOptions["kind"]): Promise<void> {
  if (kind === "namespaces") await makeBridge(`${layout.hostAddress}/${layout.networkBits}`);
}

/**
 * Removes the machines' network. This is needed only if another cluster follows; otherwise the
 * network disappears with its namespace.
 */
export async function removeNetwork(kind: TestbedOptions["kind"]): Promise<void> {
  if (kind === "namespaces") await removeBridge();
}

/** Writes the files of every node and starts the power switch. The machines are still off. */
export async function makeTestbed(options: TestbedOptions): Promise<Cluster> {
  const { layout, kind, programs } = options;
  mkdirSync(layout.sharedDir, { recursive: true });
  const machines = new Map<string, Machine>();
  const switchings: Switching[] = [];
  /** The machines without power, including those whose power is just being cut. */
  const cut = new Set<string>();
  const setPower = async (node: string, powered: boolean): Promise<void> => {
    const machine = machines.get(node)!;
    if (powered) cut.delete(node);
    else cut.add(node);
    await (powered ? machine.powerOn() : machine.powerOff());
    switchings.push({ node, powered, atMs: Date.now() });
  };
  const pdu = await startPduEmulator({
    address: layout.hostAddress,
    port: options.pduPort ?? 1161,
    outlets: layout.nodes.map(({ name }, index) => ({ number: index + 1, name })),
    onSwitch: ({ outlet, powered }) => setPower(outlet.name, powered),
  });
  const cib = options.initialCib({ address: pdu.address, port: pdu.port });
  const cibFile = join(layout.dir, "cib.xml");
  if (cib !== null) writeFileSync(cibFile, cib);
  const settings: NodeSettings = {
    ...options.settings,
    layout,
    clusterKey: options.clusterKey ?? randomBytes(32).toString("hex"),
    initialCib: cib === null ? null : cibFile,
  };
  for (const place of layout.nodes) await writeNodeFiles(place, settings);
  layout.nodes.forEach((place, index) => {
    const socket = { layout, programs, hasPower: () => !cut.has(place.name) };
    const machine =
      kind === "loopback"
        ? loopbackMachine(place, socket)
        : namespaceMachine(place, {
            ...socket,
            index: index + 1,
            ...(options.disks === undefined ? {} : { disks: options.disks }),
          });
    machines.set(place.name, machine);
  });
  return handle({ layout, machines, pdu, switchings, setPower });
}

function handle(
  parts: Pick<Cluster, "layout" | "machines" | "pdu" | "switchings" | "setPower">,
): Cluster {
  const { machines, pdu } = parts;
  const clients = new Map<string, QuorateClient>();
  const machine = (node: string): Machine => {
    const found = machines.get(node);
    if (found === undefined) throw new Error(`no machine ${node}`);
    return found;
  };
  return {
    ...parts,
    machine,
    client(node) {
      const known = clients.get(node);
      if (known !== undefined) return known;
      const made = connectClient({
        address: `unix:${join(machine(node).place.dir, "run", "policy-engine.sock")}`,
      });
      clients.set(node, made);
      return made;
    },
    until: (what, condition, timeoutMs = UNTIL_MS_DEFAULT) =>
      until(what, condition, { timeoutMs, retryOnError: true }),
    async stop() {
      for (const client of clients.values()) client.close();
      await pdu.close();
      await Promise.all(
        [...machines.values()].filter((one) => one.isOn()).map((one) => one.powerOff()),
      );
    },
  };
}
