/**
 * Builds the parameters of a bundle's container resources. The parameters must match Pacemaker's
 * exactly, because a changed parameter digest restarts the container (see
 * libs/scheduler/rules/1-state.md J4).
 */
import { CONTROL_PORT } from "./bundle-config.ts";
import type { BundleConfig, Launcher, Mount } from "./bundle-config.ts";

const REMOTE_DAEMON = "/usr/sbin/pacemaker-remoted";
const LOG_DIRECTORY = "/var/log";

/** The command-line syntax of a container runtime. */
interface RuntimeSyntax {
  readonly always: string;
  readonly hostname: (name: string) => string;
  readonly environment: (name: string, value: string) => string;
  /** Formats a mount option. `number` is the zero-based index of the mount. */
  readonly mount: (
    mount: { readonly source: string; readonly target: string; readonly options: string | null },
    number: number,
  ) => string;
  readonly port: (port: string, internal: string, address: string | null) => string;
  /** True if ports are mapped even when the container uses the host's network. */
  readonly hostPorts: boolean;
  readonly hostsEntry: (name: string, address: string, addHost: boolean) => string;
}

function dockerSyntax(always: string): RuntimeSyntax {
  return {
    always,
    hostname: (name) => ` -h ${name}`,
    environment: (name, value) => ` -e ${name}=${value}`,
    mount: ({ source, target, options }) =>
      ` -v ${source}:${target}${options === null ? "" : `:${options}`}`,
    port: (port, internal, address) =>
      ` -p ${address === null ? "" : `${address}:`}${port}:${internal}`,
    hostPorts: false,
    hostsEntry: (name, address, addHost) =>
      addHost ? ` --add-host=${name}:${address}` : ` --hosts-entry=${address}=${name}`,
  };
}

const RUNTIME_SYNTAX: Readonly<Record<Launcher, RuntimeSyntax>> = {
  docker: dockerSyntax(" --restart=no"),
  podman: dockerSyntax(""),
  rkt: {
    always: "",
    hostname: (name) => ` --hostname=${name}`,
    environment: (name, value) => ` --environment=${name}=${value}`,
    mount: ({ source, target, options }, number) =>
      ` --volume vol${number},kind=host,source=${source}${options === null ? "" : `,${options}`} --mount volume=vol${number},target=${target}`,
    port: (port, internal, address) =>
      ` --port=${internal}:${address === null ? "" : `${address}:`}${port}`,
    hostPorts: true,
    hostsEntry: (name, address) => ` --hosts-entry=${address}=${name}`,
  },
};

export interface Replica {
  /** Zero-based replica number. */
  readonly number: number;
  readonly address: string | null;
  /** Addresses of all replicas, by number. */
  readonly addresses: readonly (string | null)[];
}

/** Instance parameters of the container of one replica. */
export function containerParameters(
  bundle: BundleConfig,
  replica: Replica,
): Record<string, string> {
  const mounts = mountsOf(bundle, replica.number);
  const command = bundle.command ?? (bundle.primitive === null ? null : REMOTE_DAEMON);
  return {
    image: bundle.image,
    allow_pull: "true",
    force_kill: "false",
    reuse: "false",
    run_opts: runOptions(bundle, replica, mounts),
    mount_points: mounts
      .filter((mount) => mount.perReplica)
      .map((mount) => mount.source)
      .join(","),
    monitor_cmd: "/bin/true",
    ...(command === null ? {} : { run_cmd: command }),
  };
}

/** Returns the configured mounts, plus the authkey and log mounts that the remote daemon needs. */
function mountsOf({ id, mounts, primitive }: BundleConfig, number: number): Mount[] {
  const needed: Mount[] = [];
  if (primitive !== null) {
    needed.push({
      source: "/etc/pacemaker/authkey",
      target: "/etc/pacemaker/authkey",
      options: null,
      perReplica: false,
    });
    if (mounts.every((mount) => mount.target !== LOG_DIRECTORY)) {
      needed.push({
        source: "/var/log/pacemaker/bundles",
        target: LOG_DIRECTORY,
        options: null,
        perReplica: true,
      });
    }
  }
  return [...mounts, ...needed].map((mount) =>
    mount.perReplica ? { ...mount, source: `${mount.source}/${id}-${number}` } : mount,
  );
}

function runOptions(
  bundle: BundleConfig,
  { number, address, addresses }: Replica,
  mounts: readonly Mount[],
): string {
  const syntax = RUNTIME_SYNTAX[bundle.launcher];
  const controlPort = bundle.controlPort ?? CONTROL_PORT;
  const ports = [
    ...bundle.ports,
    ...(bundle.primitive === null ? [] : [{ port: controlPort, internal: controlPort }]),
  ];
  const mapped = address !== null || bundle.network !== "host" || syntax.hostPorts;
  const hosts = addresses.map((one, other) =>
    one === null ? "" : syntax.hostsEntry(`${bundle.id}-${other}`, one, bundle.addHost),
  );
  return [
    syntax.always,
    bundle.firstAddress === null ? "" : syntax.hostname(`${bundle.id}-${number}`),
    syntax.environment("PCMK_stderr", "1"),
    bundle.network === null ? "" : ` --net=${bundle.network}`,
    syntax.environment("PCMK_remote_port", controlPort),
    ...mounts.map(syntax.mount),
    ...(mapped ? ports.map(({ port, internal }) => syntax.port(port, internal, address)) : []),
    bundle.options === null ? "" : ` ${bundle.options}`,
    " ",
    ...hosts.map((entry) => entry),
  ].join("");
}
