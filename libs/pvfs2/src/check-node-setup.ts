/**
 * Runs the checks of `quorate pvfs2 check` on the files that the CIB names, as one node has them.
 * Changes and the readiness show the result. It never decides a start, a monitor or a stop.
 */
import type { Cib } from "@quorate/cib";
import type { AddressesOf, NameFault } from "./check-host-names.ts";
import { checkPvfs2 } from "./check-pvfs2.ts";
import { checkServers } from "./check-servers.ts";
import { type ClusterPart, clusterParts } from "./cib-resources.ts";
import type { Finding } from "./finding.ts";
import { type Pvfs2Config, readPvfs2Config } from "./pvfs2-config.ts";
import { pathsOf } from "./storage-paths.ts";

export interface NodeSetup {
  /** The errors and warnings, each as one line. Those about host names are in `nameFaults`. */
  readonly faults: readonly string[];
  readonly nameFaults: readonly NameFault[];
  /** For each file, the settings on which all nodes must agree. */
  readonly layouts: readonly { readonly path: string; readonly layout: string }[];
}

/** A file system's configuration, and the resources that read it. */
export interface SetupConfig {
  readonly path: string;
  readonly config: Pvfs2Config;
  readonly users: readonly string[];
}

/** Returns the files that `readSetup` needs; none if the CIB has no server. */
export function setupFilesOf(cib: Pick<Cib, "root">): readonly string[] {
  return filesOf(clusterParts(cib).daemons);
}

/** A file that `texts` lacks is skipped: the agent's validation reports it. */
export function readSetup(
  cib: Pick<Cib, "root">,
  texts: ReadonlyMap<string, string>,
): readonly SetupConfig[] {
  const usersByPath = Map.groupBy(clusterParts(cib).daemons, (one) => fileOf(one, "fsconfig"));
  return [...usersByPath]
    .filter(([path]) => texts.has(path))
    .map(([path, users]) => {
      const files = filesOf(users).flatMap((name) => {
        const text = texts.get(name);
        return text === undefined ? [] : { name, text };
      });
      return { path, config: readPvfs2Config(files), users: users.map(({ id }) => id) };
    });
}

export function checkNodeSetup(
  cib: Pick<Cib, "root">,
  setup: readonly SetupConfig[],
  addressesOf: AddressesOf,
): NodeSetup {
  const checks = setup.map(({ config, users }) =>
    checkPvfs2(config, { cib, budget: null, addressesOf, users }),
  );
  const nameFaults = checks.flatMap(({ names }) => names.faults);
  const ofNames = new Set(nameFaults.map(({ finding }) => finding));
  const findings = [
    ...checkServers(clusterParts(cib)),
    ...checks.flatMap((one) => one.findings),
  ].filter((one) => one.severity !== "advice" && !ofNames.has(one));
  return {
    faults: [...new Set(findings.map(findingLine))],
    nameFaults,
    layouts: setup.map(({ path, config }) => ({ path, layout: layoutOf(config) })),
  };
}

function filesOf(daemons: readonly ClusterPart[]): readonly string[] {
  const named = daemons.flatMap((one) => [fileOf(one, "fsconfig"), fileOf(one, "serverconfig")]);
  return [...new Set(named)].filter((path) => path !== "");
}

/** Agents run in the root directory, which the relative paths in the CIB of 2007 rely on. */
function fileOf({ parameters }: ClusterPart, name: string): string {
  const path = parameters.get(name) ?? "";
  return path === "" ? "" : `/${path}`.replaceAll(/\/+/g, "/");
}

/** Has no line number, so that nodes whose files differ only in comments report the same. */
export function findingLine({ file, message, instead }: Finding): string {
  const remedy =
    instead.length === 0 ? "" : `. Set: ${instead.map((one) => one.trim()).join("; ")}`;
  return `${file === null ? "" : `${file}: `}${message}${remedy}`;
}

function layoutOf({ servers, fileSystems }: Pvfs2Config): string {
  return JSON.stringify([
    servers.map((one) => [one.alias, one.addresses, pathsOf(one).map(({ path }) => path)]),
    fileSystems.map(({ identity }) => identity),
  ]);
}
