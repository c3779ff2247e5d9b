/**
 * Checks that the cluster moves a PVFS2 server together with its IP address and the file system
 * that holds its storage space.
 */
import { type AddressesOf, type ManagedServer, isNumeric } from "./check-host-names.ts";
import { checkOrder } from "./check-servers.ts";
import { type ClusterPart, type ClusterParts, ipOf, portOf } from "./cib-resources.ts";
import type { Finding } from "./finding.ts";
import type { Pvfs2Config, Pvfs2Server, ServerAddress } from "./pvfs2-config.ts";
import { isWithin, ownersByPath, pathsOf, plainPath } from "./storage-paths.ts";

export interface ResourceCheck {
  readonly findings: readonly Finding[];
  /** The checks that were skipped, and why. */
  readonly unchecked: readonly string[];
  readonly managed: ReadonlyMap<Pvfs2Server, ManagedServer>;
}

/** The PVFS2 agent's default for its `fsname` parameter. */
const NAME_DEFAULT = "pvfs2-fs";

/** `users` are the daemons that read this configuration. The servers of the others are skipped. */
export function checkResources(
  config: Pvfs2Config,
  parts: ClusterParts,
  { addressesOf, users }: Pick<ServerFacts, "users"> & { readonly addressesOf: AddressesOf },
): ResourceCheck {
  const paths = ownersByPath(config.servers);
  const facts: ServerFacts = {
    parts,
    users,
    addressesOf: (host) => (isNumeric(host) ? [host] : (addressesOf(host) ?? [])),
    isShared: (path) => (paths.get(path)?.owners.length ?? 0) > 1,
  };
  const checks = config.servers.map((server) => new ServerCheck(server, facts).run());
  const ofCluster = users.flatMap((daemon) => checkDaemon(daemon, config));
  return {
    findings: [...checks.flatMap(({ findings }) => findings), ...ofCluster],
    unchecked: checks.flatMap(({ unchecked }) => unchecked),
    managed: new Map(checks.flatMap(({ managed }) => [...managed])),
  };
}

const UNKNOWN_SERVER = "which is not in the PVFS2 configuration";

/** True for the fault that a new server has until its configuration is shared. */
export function isUnknownServerFault(fault: string): boolean {
  return fault.endsWith(UNKNOWN_SERVER);
}

/**
 * Checks the resource's `alias` and `fsname` against the configuration. The agent uses these names
 * to query its server.
 */
function checkDaemon(daemon: ClusterPart, config: Pvfs2Config): readonly Finding[] {
  const at = { severity: "error", file: null, line: daemon.line } as const;
  const findings: Finding[] = [];
  const alias = daemon.parameters.get("alias");
  const isKnown = config.includes.length > 0 || config.servers.some((one) => one.alias === alias);
  if (alias !== undefined && !isKnown) {
    const message = `${daemon.id} starts the server ${alias}, ${UNKNOWN_SERVER}`;
    findings.push({ ...at, message, instead: [] });
  }
  const names = config.fileSystems.flatMap(({ name }) => name ?? []);
  const name = daemon.parameters.get("fsname") ?? NAME_DEFAULT;
  if (names.length > 0 && !names.includes(name)) {
    const message =
      `${daemon.id} monitors the file system ${name}, but its server has only ${names.join(", ")}: ` +
      "the server would count as failed. " +
      `Run: quorate resource update ${daemon.id} fsname=${names[0]}`;
    findings.push({ ...at, message, instead: [] });
  }
  return findings;
}

interface ServerFacts {
  readonly parts: ClusterParts;
  readonly users: readonly ClusterPart[];
  readonly addressesOf: (host: string) => readonly string[];
  /**
   * Returns true if several servers keep their data in `path`. A separate check reports shared
   * paths.
   */
  readonly isShared: (path: string) => boolean;
}

class ServerCheck {
  readonly #server: Pvfs2Server;
  readonly #parts: ClusterParts;
  readonly #users: readonly ClusterPart[];
  readonly #addressesOf: ServerFacts["addressesOf"];
  readonly #isShared: ServerFacts["isShared"];
  readonly #findings: Finding[] = [];
  readonly #unchecked: string[] = [];
  readonly #resources = new Map<Pvfs2Server, ManagedServer>();
  /** The resources whose order was checked. Data and metadata usually share one. */
  readonly #ordered = new Set<ClusterPart>();

  constructor(server: Pvfs2Server, { parts, users, addressesOf, isShared }: ServerFacts) {
    this.#server = server;
    this.#isShared = isShared;
    this.#parts = parts;
    this.#users = users;
    this.#addressesOf = addressesOf;
  }

  run(): ResourceCheck {
    const { addresses, alias } = this.#server;
    const address = addresses.find(({ transport }) => transport === "tcp");
    if (address === undefined) {
      this.#unchecked.push(`the address of ${alias}: only tcp:// addresses move with a resource`);
    } else {
      const daemon = this.#daemonAt(address, this.#users);
      if (daemon !== undefined) this.#managed(daemon, address);
      else if (this.#daemonAt(address, this.#parts.daemons) === undefined) this.#unmanaged(address);
    }
    return { findings: this.#findings, unchecked: this.#unchecked, managed: this.#resources };
  }

  /**
   * Finds the server's CIB resource by its `alias` parameter. PVFS2 2.6 resources have no alias,
   * and are matched by configuration file or address.
   */
  #daemonAt(
    { host, port }: ServerAddress,
    daemons: readonly ClusterPart[],
  ): ClusterPart | undefined {
    const named = daemons.find(({ parameters }) => parameters.get("alias") === this.#server.alias);
    if (named !== undefined) return named;
    const files = this.#server.ownFiles.map(lastPart);
    const others = daemons.filter(({ parameters }) => !parameters.has("alias"));
    return (
      others.find(({ parameters }) =>
        files.includes(lastPart(parameters.get("serverconfig") ?? "")),
      ) ??
      others.find(
        (one) => this.#addressesOf(host).includes(ipOf(one)) && portOf(one) === String(port),
      )
    );
  }

  #unmanaged({ host }: ServerAddress): void {
    const { alias } = this.#server;
    const known = this.#addressesOf(host);
    const isVirtual = this.#parts.addresses.some((one) => known.includes(ipOf(one)));
    if (known.length === 0) {
      // Report nothing if any server resource has no `alias`, because that resource might belong to
      // this server
      if (this.#parts.daemons.some(({ parameters }) => !parameters.has("alias"))) return;
    } else if (!isVirtual) {
      const message =
        `no IPaddr2 resource brings up ${hostText(host, known)}: the address stays on its node. ` +
        "Use a virtual address, not that of a node";
      this.#error(message);
      return;
    }
    this.#error(`no PVFS2 resource starts ${alias}: it does not fail over`);
  }

  #managed(daemon: ClusterPart, address: ServerAddress): void {
    const { alias } = this.#server;
    const [ip, port] = [ipOf(daemon), portOf(daemon)];
    const known = this.#addressesOf(address.host);
    if (ip === "") {
      this.#error(`${daemon.id} lacks the parameter ip, the virtual address of ${alias}`);
      return;
    }
    const moving = this.#parts.addresses.filter((one) => this.#parts.moveTogether(one, daemon));
    const virtual = [ip, ...moving.map(ipOf)].filter(isNumeric);
    this.#resources.set(this.#server, { daemon: daemon.id, addresses: virtual });
    // `checkHostNames` reports a name that leads out of the group
    const isTrusted = isNumeric(address.host) || known.some((one) => virtual.includes(one));
    const isOther = isTrusted && !known.includes(ip);
    if (isOther || String(address.port) !== port) {
      const host = isOther ? ip : address.host;
      const own = `${hostText(address.host, known)}, port ${address.port ?? "missing"}`;
      this.#error(`${alias} is ${own}, and ${daemon.id} has ip ${ip} and port ${port}`, [
        `Alias ${alias} tcp://${host}:${port}`,
      ]);
    }
    const addresses = this.#parts.addresses.filter((one) => ipOf(one) === ip);
    this.#moves(
      daemon,
      addresses,
      `no IPaddr2 resource brings up ${ip}, on which ${daemon.id} listens`,
    );
    this.#storage(daemon);
  }

  #storage(daemon: ClusterPart): void {
    for (const { path, setting } of pathsOf(this.#server)) {
      if (this.#isShared(path)) continue;
      const directories = this.#parts.mounts.filter((mount) => isWithin(path, directoryOf(mount)));
      const longest = Math.max(0, ...directories.map((mount) => directoryOf(mount).length));
      const mounts = directories.filter((mount) => directoryOf(mount).length === longest);
      const missing =
        `no Filesystem resource mounts a file system that holds ${path}: after a failover, ` +
        `${this.#server.alias} would not find its data`;
      this.#moves(daemon, mounts, missing, setting);
    }
  }

  /**
   * Checks that one of the `needed` resources always runs on the daemon's node, and starts first.
   */
  #moves(
    daemon: ClusterPart,
    needed: readonly ClusterPart[],
    missing: string,
    at: Pick<Finding, "file" | "line"> = this.#server,
  ): void {
    const own = needed.find((part) => this.#parts.moveTogether(part, daemon));
    if (own !== undefined) {
      if (!this.#ordered.has(own)) this.#findings.push(...checkOrder(this.#parts, daemon, own));
      this.#ordered.add(own);
      return;
    }
    const [other] = needed;
    const apart = `${daemon.id} needs ${other?.id}, which is not in its group: they may run on different nodes`;
    this.#error(other === undefined ? missing : apart, [], at);
  }

  #error(
    message: string,
    instead: readonly string[] = [],
    { file, line }: Pick<Finding, "file" | "line"> = this.#server,
  ): void {
    this.#findings.push({ severity: "error", file, line, message, instead });
  }
}

function directoryOf({ parameters }: ClusterPart): string {
  const directory = parameters.get("directory") ?? "";
  return directory === "" ? "\0" : plainPath(directory);
}

function lastPart(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

function hostText(host: string, known: readonly string[]): string {
  return known.length === 0 || known.includes(host) ? host : `${host} (${known.join(", ")})`;
}
