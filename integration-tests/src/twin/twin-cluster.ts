/** Three Debian 13 machines with the recording agents, under either cluster manager. */
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type XmlElement, attribute, parseXml } from "@quorate/cib";
import type { SystemdMachine } from "../systemd/machines/machine.ts";
import { setForwarding } from "../systemd/machines/network.ts";
import { makePacemakerMachines } from "../systemd/machines/pacemaker.ts";
import type { SystemdMachines } from "../systemd/machines/systemd-machines.ts";
import { until } from "../testbed/until.ts";
import { CallLog } from "./call-log.ts";
import type { ClusterManager } from "./cluster-managers.ts";
import { cibLines, statusLines, transientAttributes, within } from "./cluster-state.ts";
import { BASE, configurationXml, withStatements } from "./configuration.ts";
import { type Act, NODES, type Node } from "./scenario.ts";

export interface Snapshot {
  /** Null, with few `lines`, if the cluster manager does not answer. */
  readonly cib: XmlElement | null;
  readonly lines: readonly string[];
}

const AGENTS: readonly (readonly [source: string, path: string])[] = [
  ["record.sh", "usr/local/lib/twin/record.sh"],
  ["resource-agent.sh", "usr/lib/ocf/resource.d/twin/recorder"],
  ["resource-agent.sh", "usr/lib/ocf/resource.d/twin/legacy"],
  ["resource-agent.sh", "usr/lib/ocf/resource.d/twin/plain"],
  ["fence-agent.sh", "usr/sbin/fence_twin"],
  ["fence-agent.sh", "usr/sbin/fence_twin_storage"],
  ["alert-agent.sh", "usr/local/bin/twin-alert"],
  ["init-script.sh", "etc/init.d/twin-script"],
  ["twin-unit.service", "etc/systemd/system/twin-unit.service"],
];
const COMMAND_MS = 60_000;
/** A cluster with planned actions needs a new event if no agent was called for this long. */
const STUCK_MS = 8_000;
/** The alert about a returning node or fence device may be delivered this much later. */
const LATE_ALERT_MS = 3_000;
const DEVICE_AT_HOME = "resource power: Started node3";
const WAIT = { timeoutMs: 120_000, pollMs: 500 };

export class TwinCluster {
  readonly log: CallLog;
  readonly #rack: SystemdMachines;
  readonly #manager: ClusterManager;
  /** The CIB to which the cluster returns between scenarios. */
  #base: XmlElement | null = null;
  #bootsBefore: readonly number[] = [];

  static async start(manager: ClusterManager): Promise<TwinCluster> {
    const rack = await makePacemakerMachines({ machines: NODES.length });
    const cluster = new TwinCluster(rack, manager);
    try {
      await cluster.#form();
      return cluster;
    } catch (error) {
      await rack.close();
      throw error;
    }
  }

  private constructor(rack: SystemdMachines, manager: ClusterManager) {
    this.#rack = rack;
    this.#manager = manager;
    for (const node of NODES) installAgents(this.#onDisk(node, ""));
    const logs = NODES.map((node) => [node, this.#onDisk(node, "var/lib/twin/calls")] as const);
    this.log = new CallLog(new Map(logs));
  }

  async version(): Promise<string> {
    return (await this.#machine("node1").must(this.#manager.versionCommand)).trim();
  }

  close(): Promise<void> {
    return this.#rack.close();
  }

  /** Returns the exit code of a command or of a change of the configuration, and otherwise null. */
  async perform(act: Exclude<Act, { kind: "await" }>, observer: Node): Promise<number | null> {
    if (act.kind === "command") return this.#run(act.node ?? observer, act.line);
    if (act.kind === "configure") {
      const cib = await this.#query(observer, "cibadmin --query");
      return cib === null ? 1 : this.#load(observer, withStatements(cib, act.text));
    }
    if (act.kind === "node") await this.#changeNode(act);
    else for (const node of act.node === undefined ? NODES : [act.node]) this.#write(node, act);
    return null;
  }

  async snapshot(observer: Node): Promise<Snapshot> {
    const [cib, status] = await Promise.all([
      this.#query(observer, "cibadmin --query"),
      this.#query(observer, "crm_mon --output-as=xml --inactive"),
    ]);
    const told = cib === null || status === null ? [] : [...statusLines(status), ...cibLines(cib)];
    return { cib, lines: [...told, ...this.facts()].toSorted() };
  }

  /** The lines of the state that need no cluster manager: power, and what really runs. */
  facts(): readonly string[] {
    return NODES.flatMap((node, at) => {
      const machine = this.#machine(node);
      if (!machine.isOn()) return [`machine ${node}: off`];
      const boots = machine.boots() - (this.#bootsBefore[at] ?? 0);
      const roles = this.#rolesOn(node).map(([name, role]) => `runs ${name} on ${node}: ${role}`);
      return boots > 0 ? [`machine ${node}: boots ${boots}`, ...roles] : roles;
    });
  }

  isIdle(observer: Node, cib: XmlElement): Promise<boolean> {
    return this.#manager.isIdle(this.#machine(observer), cib);
  }

  /** Brings back all nodes and the base configuration, and removes every trace of a scenario. */
  async reset(): Promise<void> {
    for (const node of NODES) emptyDirectory(this.#onDisk(node, "var/lib/twin/orders"));
    let isLoaded = false;
    let expectsAlerts = !(await this.snapshot("node2")).lines.includes(DEVICE_AT_HOME);
    const isClean = async (): Promise<boolean> => {
      isLoaded ||= (await this.#load("node2", this.#base!, "2> /dev/null")) === 0;
      const snapshot = await this.snapshot("node2");
      if (!isLoaded || !areAllOnline(snapshot)) {
        expectsAlerts = true;
        return this.#startAll().then(() => false);
      }
      const isIdle = await this.isIdle("node2", snapshot.cib!);
      if (!isIdle && Date.now() < this.log.activeAtMs + STUCK_MS) return false;
      const repairs = isIdle ? repairsOf(snapshot) : ["crm_resource --refresh"];
      if (repairs.length > 0) await this.#run("node2", repairs.join("; "));
      return repairs.length === 0;
    };
    await until("the cluster to return to its base configuration", isClean, {
      ...WAIT,
      pollMs: 200,
    });
    if (expectsAlerts) await sleep(LATE_ALERT_MS);
    for (const node of NODES) emptyDirectory(join(this.#machine(node).root, "run/twin"));
    this.#bootsBefore = NODES.map((node) => this.#machine(node).boots());
    this.log.clear();
  }

  async #form(): Promise<void> {
    const machines = NODES.map((node) => this.#machine(node));
    await Promise.all(machines.map((machine) => machine.powerOn()));
    await this.#manager.form(machines);
    const formed = async (): Promise<XmlElement | null> => {
      const snapshot = await this.snapshot("node2");
      return areAllOnline(snapshot) ? snapshot.cib : null;
    };
    this.#base = withStatements(await until("all nodes to be online", formed, WAIT), BASE);
    await this.reset();
  }

  async #startAll(): Promise<void> {
    await Promise.all(NODES.map((node) => this.#changeNode({ node, event: "start" })));
  }

  async #changeNode({ node, event }: Omit<Extract<Act, { kind: "node" }>, "kind">): Promise<void> {
    const machine = this.#machine(node);
    if (event === "power-cut") return machine.powerCut();
    if (event === "unplug") return setForwarding(node, false);
    if (event === "start") {
      this.#clearIsolation(node);
      await machine.powerOn();
      await setForwarding(node, true);
    }
    await machine.run(`systemctl ${event} ${this.#manager.units}`, COMMAND_MS);
  }

  /** The storage device's flag is local to the node that fenced, so the target's `on` misses it. */
  #clearIsolation(target: Node): void {
    for (const node of NODES) {
      const dir = this.#onDisk(node, "var/lib/twin/orders");
      for (const file of readdirSync(dir).filter((name) => name.endsWith(`.${target}`)))
        writeFileSync(join(dir, file), "");
    }
  }

  #write(node: Node, act: Extract<Act, { kind: "state" | "order" }>): void {
    // Not on the disk below: the machine's overlay remembers that a file did not exist
    const [path, text] =
      act.kind === "order"
        ? [`var/lib/twin/orders/${act.file}`, act.text]
        : [`run/twin/${act.subject}`, act.role && `${act.role}\n`];
    const file = join(this.#machine(node).root, path);
    if (existsSync(dirname(file))) writeFileSync(file, text);
  }

  #rolesOn(node: Node): readonly (readonly [string, string])[] {
    const dir = join(this.#machine(node).root, "run/twin");
    try {
      return readdirSync(dir)
        .map((name) => [name, readFileSync(join(dir, name), "utf8").trim()] as const)
        .filter(([, role]) => role !== "");
    } catch {
      return []; // the machine has rebooted, and has not been asked to start anything since
    }
  }

  #load(node: Node, cib: XmlElement, redirection = ""): Promise<number> {
    writeFileSync(this.#onDisk(node, "var/lib/twin/configuration.xml"), configurationXml(cib));
    const file = "--xml-file /var/lib/twin/configuration.xml";
    return this.#run(node, `cibadmin --replace --scope configuration ${file} ${redirection}`);
  }

  async #run(node: Node, line: string): Promise<number> {
    const { code, stderr } = await this.#machine(node).run(line, COMMAND_MS);
    if (code !== 0 && stderr !== "") process.stderr.write(`${line}: ${stderr.trim()}\n`);
    return code;
  }

  async #query(node: Node, line: string): Promise<XmlElement | null> {
    const { code, stdout } = await this.#machine(node).run(line, COMMAND_MS);
    const parsed = parseXml(stdout);
    return code === 0 && parsed.ok ? parsed.value : null;
  }

  #machine(node: Node): SystemdMachine {
    return this.#rack.machine(node);
  }

  #onDisk(node: Node, path: string): string {
    return join(this.#rack.dir, node, "upper", path);
  }
}

function installAgents(root: string): void {
  for (const [source, path] of AGENTS) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    copyFileSync(join(import.meta.dirname, "agents", source), join(root, path));
  }
  for (const name of ["calls", "orders"]) {
    const dir = join(root, "var/lib/twin", name);
    mkdirSync(dir, { recursive: true });
    chmodSync(dir, 0o777); // alert agents do not run as root
  }
  mkdirSync(join(root, "etc/tmpfiles.d"));
  writeFileSync(join(root, "etc/tmpfiles.d/twin.conf"), "d /run/twin\n");
}

/** Empties the files and keeps them, because a machine's overlay remembers deleted files. */
function emptyDirectory(dir: string): void {
  for (const name of readdirSync(dir)) writeFileSync(join(dir, name), "");
}

function areAllOnline({ lines }: Snapshot): boolean {
  return NODES.every((node) =>
    lines.some((line) => line.startsWith(`node ${node}: online`) && !/unclean|pending/.test(line)),
  );
}

/** Returns the commands that remove the failures and the transient attributes that are left. */
function repairsOf({ cib, lines }: Snapshot): readonly string[] {
  const deletions = within(cib!, "status", "node_state").flatMap((state) =>
    transientAttributes(state)
      .filter(([name]) => !/^(fail-count|last-failure)-/.test(name))
      .map(([name]) => `--node ${attribute(state, "uname")} --name '${name}'`)
      .map((which) => `crm_attribute --lifetime reboot --delete ${which}`),
  );
  const isFailed = lines.some(
    (line) => line !== DEVICE_AT_HOME && /^(failure|resource) /.test(line),
  );
  return isFailed ? [...deletions, "crm_resource --refresh"] : deletions;
}
