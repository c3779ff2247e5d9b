/** Checks the files that the configuration names, and warns about valid but suspicious values. */
import { isIP } from "node:net";
import { zoneAbbreviationWarning } from "@quorate/core";
import { parseHostPort } from "@quorate/setup";
import { rpcListen } from "../rpc/rpc-listen.ts";
import type { ConfigPath } from "./config-path.ts";
import type { ConfigNote, ConfigProblem } from "./config-problem.ts";
import type { QuorateConfig } from "./config-schema.ts";
import {
  type FileFlaw,
  type NamedFile,
  type ServiceName,
  exposure,
  fileFlaw,
  isSecret,
  namedFiles,
} from "./referenced-files.ts";

const NATS_SERVER = /^(?:nats|tls):\/\/(?:\[[0-9a-fA-F:.]+\]|[^/?#,:[\]]+):(\d+)$/;

export interface ConfigFinding extends ConfigNote {
  /** An error prevents the service from starting. */
  readonly severity: ConfigProblem["severity"];
  /** True if this user may not read the file. */
  readonly isDenied?: boolean;
}

/** Returns the problems that schema validation cannot find. */
export function configFindings(config: QuorateConfig, service: ServiceName): ConfigFinding[] {
  const warnings = configWarnings(config, service);
  return [
    ...namedFiles(config, service).flatMap(fileFindings),
    ...warnings.map((note) => ({ ...note, severity: "warning" }) as const),
  ];
}

function configWarnings(config: QuorateConfig, service: ServiceName): ConfigNote[] {
  const uses = (...names: readonly ServiceName[]): boolean => names.includes(service);
  return [
    ...(uses("membership", "node") ? hostNames(config) : []),
    ...(uses("policy-engine", "node") ? listenWarnings(config) : []),
    ...(uses("notifier", "node") ? zoneWarnings(config) : []),
    ...config.nats.servers.flatMap(serverWarning),
  ];
}

function fileFindings(named: NamedFile): ConfigFinding[] {
  const { path } = named;
  const flaw = fileFlaw(named);
  if (flaw !== null) {
    const isDenied = flaw.code === "EACCES";
    return [{ path, message: flaw.message, severity: severityOf(named, flaw), isDenied }];
  }
  const exposed = isSecret(named) ? exposure(named) : null;
  return exposed === null ? [] : [{ path, message: exposed, severity: "warning" }];
}

/**
 * Returns the severity of a problem with a file. An empty password file is only a warning, because
 * a server may accept an empty password.
 */
function severityOf({ needed, kind }: NamedFile, flaw: FileFlaw): ConfigProblem["severity"] {
  const isPassword = kind === "secret" && flaw.kind === "empty";
  return needed && !isPassword ? "error" : "warning";
}

function hostNames({ nodes, membership }: QuorateConfig): ConfigNote[] {
  const named: ConfigNote[] = [];
  const check = (address: string, path: ConfigPath): void => {
    if (isIP(address.split("%")[0] ?? "") === 0)
      named.push({ path, message: hostNameText(address) });
  };
  for (const [index, { address }] of nodes.entries()) check(address, ["nodes", index, "address"]);
  for (const [index, { addresses }] of membership.links.entries()) {
    for (const [node, address] of Object.entries(addresses)) {
      check(address, ["membership", "links", index, "addresses", node]);
    }
  }
  return named;
}

function hostNameText(name: string): string {
  return `"${name}" is a host name; give the numeric address, which works without DNS`;
}

function listenWarnings({ secure, rpc }: QuorateConfig): ConfigNote[] {
  if (rpc.listen === null) return [];
  const path = ["rpc", "listen"];
  const { host } = parseHostPort(rpc.listen);
  const notes: ConfigNote[] = [];
  if (isIP(host) === 0 && host !== "localhost") notes.push({ path, message: hostNameText(host) });
  if (rpcListen({ secure, rpc }).refused !== null) {
    notes.push({
      path,
      message: `not opened without rpc.tls: anyone who can reach ${rpc.listen} could change the cluster`,
    });
  }
  return notes;
}

function zoneWarnings({ notifier }: QuorateConfig): ConfigNote[] {
  return notifier.sinks.flatMap((sink, index) => {
    const message = "quiet" in sink ? zoneAbbreviationWarning(sink.quiet?.timeZone) : null;
    return message === null
      ? []
      : { path: ["notifier", "sinks", index, "quiet", "timeZone"], message };
  });
}

function serverWarning(server: string, index: number): ConfigNote[] {
  const port = Number(NATS_SERVER.exec(server)?.[1] ?? 0);
  if (port >= 1 && port <= 65_535) return [];
  const message = `"${server}" does not have the form SCHEME://HOST:PORT; extra parts are ignored`;
  return [{ path: ["nats", "servers", index], message }];
}
