/** Derives from a monitor what can be watched for its resource. Source: ADR 0036. */
import type { ResourceId, WallMs } from "@quorate/core";
import { WATCH_PARAMETER, unitOf, unitOfScript } from "@quorate/ocf";
import type { AgentName, Operation } from "./types.ts";

export type WatchTarget =
  /** The address, and the link that carries it. */
  | { readonly kind: "address"; readonly address: string }
  | { readonly kind: "mount"; readonly directory: string }
  | { readonly kind: "unit"; readonly unit: string }
  /** Exactly the process that the file names. */
  | { readonly kind: "pidFile"; readonly file: string }
  /** The disks in the status file of libvirt to which the link leads. */
  | { readonly kind: "guestDisks"; readonly link: string }
  | DaemonTarget;

/** The clues from which daemon-search.ts finds a resource's daemons. */
export interface DaemonTarget {
  readonly kind: "daemons";
  readonly resource: ResourceId;
  readonly pidFiles: readonly string[];
  /** The operations that may have left a daemon behind. */
  readonly launches: readonly Period[];
  /** Likely beginnings of the daemons' names, in lower case. */
  readonly names: readonly string[];
}

export interface Period {
  readonly fromMs: WallMs;
  readonly toMs: WallMs;
}

/** The exit codes that a monitor of an active resource expects: running, and promoted. */
const ACTIVE: ReadonlySet<number> = new Set([0, 8]);
const PID_FILE_PARAMETER = /(?:^|_)pid(?:_?file)?$/i;
/** Daemons are usually named like their agent. These are not. */
const OTHER_NAMES: ReadonlyMap<string, readonly string[]> = new Map([
  ["mysql", ["mariadb"]],
  ["nfsserver", ["rpc.mountd", "rpc.idmapd", "rpc.statd", "rpcbind"]],
  ["pgsql", ["postgres"]],
  ["pgsqlms", ["postgres"]],
  ["postgresql", ["postgres"]],
]);

/** Returns an empty list unless the operation is a recurring monitor of an active resource. */
export function watchTargets(monitor: Operation, launches: readonly Period[]): WatchTarget[] {
  const { task, intervalMs, targetRc, parameters } = monitor;
  if (task !== "monitor" || intervalMs === 0 || !ACTIVE.has(targetRc)) return [];
  const setting = parameters[WATCH_PARAMETER] ?? "";
  if (setting === "false") return [];
  const usual = usualTargets(monitor, launches);
  if (!setting.startsWith("/")) return usual;
  return [{ kind: "pidFile", file: setting }, ...usual.filter(({ kind }) => kind !== "daemons")];
}

/** Units, mount points and addresses whose appearance may be the start of a resource. */
export type Appearances = Readonly<
  Record<"units" | "directories" | "addresses", readonly string[]>
>;

/** Returns what appears on a node when the probe's resource starts there. */
export function appearancesOf(probe: Operation): Appearances {
  const targets = probe.parameters[WATCH_PARAMETER] === "false" ? [] : usualTargets(probe, []);
  return {
    units: targets.flatMap((target) => (target.kind === "unit" ? target.unit : [])),
    directories: targets.flatMap((target) => (target.kind === "mount" ? target.directory : [])),
    addresses: targets.flatMap((target) => (target.kind === "address" ? target.address : [])),
  };
}

/** True for the recurring monitor of a watched address or mount. */
export function watchesKernelObject(monitor: Operation): boolean {
  return watchTargets(monitor, []).some(({ kind }) => kind === "address" || kind === "mount");
}

function usualTargets(monitor: Operation, launches: readonly Period[]): WatchTarget[] {
  const { resource, agent, parameters } = monitor;
  const daemons: DaemonTarget = {
    kind: "daemons",
    resource,
    pidFiles: [
      ...Object.entries(parameters)
        .filter(([name, value]) => PID_FILE_PARAMETER.test(name) && value.startsWith("/"))
        .map(([, value]) => value),
      ...guestPidFiles(monitor),
    ],
    launches,
    names: [agent.type.toLowerCase(), ...(OTHER_NAMES.get(agent.type) ?? [])],
  };
  if (agent.provider === "quorate" && agent.type === "VirtualDomain")
    return [daemons, { kind: "guestDisks", link: `/run/quorate-guests/${resource}.status` }];
  if (agent.class === "ocf") return [kernelObject(agent, parameters) ?? daemons];
  if (agent.class === "systemd") return [{ kind: "unit", unit: unitOf(agent.type) }];
  if (agent.class === "lsb") return [{ kind: "unit", unit: unitOfScript(agent.type) }, daemons];
  if (agent.class === "service") return [{ kind: "unit", unit: unitOf(agent.type) }, daemons];
  return [];
}

/** A guest that has migrated here was launched by no operation. Its file usually has its name. */
function guestPidFiles({ resource, agent, parameters }: Operation): readonly string[] {
  if (agent.type !== "VirtualDomain") return [];
  if (agent.provider === "quorate") return [`/run/quorate-guests/${resource}.pid`];
  const stem = (parameters["config"] ?? "").replace(/^.*\/|\.xml$/g, "");
  return [...new Set([stem, resource])].map((name) => `/run/libvirt/qemu/${name}.pid`);
}

/** Servers and firewall agents have an `ip` too, and exports a `directory`, without owning it. */
function kernelObject(agent: AgentName, parameters: Operation["parameters"]): WatchTarget | null {
  const { ip, ipv6addr, device, directory } = parameters;
  const address = ip ?? ipv6addr;
  if (address !== undefined && /addr/i.test(agent.type)) return { kind: "address", address };
  if (device !== undefined && directory !== undefined) return { kind: "mount", directory };
  return null;
}
