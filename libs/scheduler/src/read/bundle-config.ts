/**
 * Parses a `<bundle>` element: containers, addresses, ports and mounts (see
 * libs/scheduler/rules/1-state.md J1, J3).
 */
import type { XmlElement } from "@quorate/cib";
import { child, children, parseBoolean } from "@quorate/cib";
import { expandTemplate } from "./templates.ts";

const LAUNCHERS = ["docker", "rkt", "podman"] as const;
export type Launcher = (typeof LAUNCHERS)[number];

/**
 * One `<storage-mapping>`. If `perReplica` is true, each replica mounts its own subdirectory of
 * `source`.
 */
export interface Mount {
  readonly source: string;
  readonly target: string;
  readonly options: string | null;
  readonly perReplica: boolean;
}

/** One `<port-mapping>`: `port` is on the host and `internal` in the container. */
export interface PortMapping {
  readonly port: string;
  readonly internal: string;
}

export interface BundleConfig {
  readonly id: string;
  readonly launcher: Launcher;
  readonly image: string;
  readonly replicas: number;
  readonly perHost: number;
  /**
   * The maximum number of promoted instances. 0 if the resource inside the bundle is not
   * promotable.
   */
  readonly promotedMax: number;
  readonly network: string | null;
  /** Extra command-line options for the container runtime, passed verbatim. */
  readonly options: string | null;
  /** Overrides the image's default command. */
  readonly command: string | null;
  readonly firstAddress: string | null;
  readonly hostInterface: string | null;
  readonly hostNetmask: string;
  readonly controlPort: string | null;
  /** True to pass the replicas' host names with `--add-host`, false for `--hosts-entry`. */
  readonly addHost: boolean;
  readonly ports: readonly PortMapping[];
  readonly mounts: readonly Mount[];
  /** The resource that runs in each container; null if only the containers are managed. */
  readonly primitive: XmlElement | null;
}

/**
 * Parses a `<bundle>` element. Returns null if the bundle is unusable: the bundle has no container,
 * its inner resource refers to an unknown template, or it has an inner resource but neither an IP
 * range nor a control port.
 */
export function readBundleConfig(root: XmlElement, bundle: XmlElement): BundleConfig | null {
  const launcher = LAUNCHERS.find((name) => child(bundle, name) !== null);
  const container = launcher === undefined ? null : child(bundle, launcher);
  if (launcher === undefined || container === null) return null;
  const network = child(bundle, "network");
  const firstAddress = network?.attributes["ip-range-start"] ?? null,
    controlPort = network?.attributes["control-port"] ?? null;
  const given = child(bundle, "primitive");
  const primitive = given === null ? null : expandTemplate(root, given);
  if (given !== null && (primitive === null || (firstAddress === null && controlPort === null)))
    return null;
  const {
    image = "",
    network: networkName,
    options,
    "run-command": command,
  } = container.attributes;
  const promotedMax = atLeast(
    0,
    container.attributes["promoted-max"] ?? container.attributes["masters"],
    0,
  );
  // Without their own IP addresses, two replicas on one host would conflict on the control port.
  const shareable = given === null || firstAddress !== null || controlPort === null;
  return {
    id: bundle.attributes["id"] ?? "",
    launcher,
    image,
    replicas: atLeast(1, container.attributes["replicas"], promotedMax > 0 ? promotedMax : 1),
    perHost: shareable ? atLeast(1, container.attributes["replicas-per-host"], 1) : 1,
    promotedMax,
    network: networkName ?? null,
    options: options ?? null,
    command: command ?? null,
    firstAddress,
    hostInterface: network?.attributes["host-interface"] ?? null,
    hostNetmask: network?.attributes["host-netmask"] ?? "32",
    controlPort,
    addHost: parseBoolean(network?.attributes["add-host"] ?? "") ?? true,
    ports: network === null ? [] : children(network, "port-mapping").map(readPort),
    mounts: children(bundle, "storage").flatMap((storage) =>
      children(storage, "storage-mapping").map(readMount),
    ),
    primitive,
  };
}

function atLeast(floor: number, text: string | undefined, fallback: number): number {
  return text === undefined ? fallback : Math.max(floor, Number.parseInt(text, 10) || floor);
}

function readPort({ attributes }: XmlElement): PortMapping {
  const port = attributes["port"] ?? attributes["range"] ?? "";
  return {
    port,
    internal: attributes["port"] === undefined ? port : (attributes["internal-port"] ?? port),
  };
}

function readMount({ attributes }: XmlElement): Mount {
  const source = attributes["source-dir"] ?? attributes["source-dir-root"] ?? "";
  return {
    source,
    target: attributes["target-dir"] ?? "",
    options: attributes["options"] ?? null,
    perReplica: attributes["source-dir"] === undefined,
  };
}

/** The default port of the remote daemon inside a container. */
export const CONTROL_PORT = "3121";

/** Placeholder for the container's host node, used if a replica has no IP address. */
export const HOST_ADDRESS = "#uname";

/** Returns each replica's IP address; null if there is no range or the range is exhausted. */
export function replicaAddresses({ firstAddress, replicas }: BundleConfig): (string | null)[] {
  const addresses: (string | null)[] = [];
  let address = firstAddress;
  for (let number = 0; number < replicas; number++) {
    addresses.push(address);
    address = address === null ? null : addressAfter(address);
  }
  return addresses;
}

/**
 * Returns the next IPv4 address, carrying from the last byte into the third. Returns null if there
 * is no next address.
 */
function addressAfter(address: string): string | null {
  const bytes = address.split(".").map(Number);
  const [a, b, c = 0, d = 0] = bytes;
  if (bytes.length !== 4 || bytes.some((byte) => !Number.isInteger(byte) || byte < 0 || byte > 255))
    return null;
  if (d <= 253) return `${a}.${b}.${c}.${d + 1}`;
  return c <= 253 ? `${a}.${b}.${c + 1}.1` : null;
}
