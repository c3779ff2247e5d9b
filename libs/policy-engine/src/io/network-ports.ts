/**
 * The port through which a node watches the networks of the floating addresses. It reports what it
 * observes, and decides nothing. Source: docs/adr/0053-attachment.md.
 */

/** A floating address, with the parameters that say where its agent puts it. */
export interface WatchedAddress {
  readonly ip: string;
  /** The interface, without a label, or null if the routes decide. */
  readonly nic: string | null;
  readonly prefixLength: number | null;
}

export interface NetworkRequest {
  readonly addresses: readonly WatchedAddress[];
  /** The other nodes' own addresses. Each is probed on the network that contains it. */
  readonly peers: readonly string[];
}

/** The state of one directly connected network that contains a floating address. */
export interface NetworkReading {
  /** In CIDR notation, such as `10.0.0.0/24`. */
  readonly network: string;
  /** The `nic` of its floating addresses. Addresses that differ in it have separate readings. */
  readonly nic: string | null;
  /** The interface that has the network, or that last had it. */
  readonly card: string;
  /** This node's own address in the network, or its last one while the link is not up. */
  readonly ownAddress: string | null;
  /**
   * `no-carrier`: the interface is switched on, and has none. `absent`: it is gone, or was switched
   * off after it had been up, or has a carrier but no longer the network.
   */
  readonly link: "up" | "no-carrier" | "absent";
  /** Set if the interface is switched on, but the network is gone, as after a lost carrier. */
  readonly isFlushed?: true;
  /** `none`: no route has a gateway in this network. Unless the link is up, nobody answers. */
  readonly router: "answers" | "silent" | "none";
  /** `none`: the request has no peer in this network. */
  readonly peers: "answer" | "silent" | "none";
}

/** A neighbour is silent once it has answered no probe for this long. */
export const SILENCE_MS = 1_500;
/** The interval between the probes of one network. */
export const PROBE_INTERVAL_MS = 500;

export interface NetworkPorts {
  /**
   * Replaces the previous request; one without addresses ends the watch. `onReadings` receives all
   * readings once each neighbour has answered or fallen silent, and then after every change. It
   * receives null while the networks cannot be watched. An address has no reading if it has never
   * been in a directly connected network, or if its interface has no neighbours, like a tunnel.
   */
  readonly watch: (
    request: NetworkRequest,
    onReadings: (readings: readonly NetworkReading[] | null) => void,
  ) => void;
  /** Announces those of the addresses that this node has now to its neighbours. */
  readonly announce: (ips: readonly string[]) => void;
}
