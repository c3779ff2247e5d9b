/**
 * Runs the checks of `quorate pvfs2 check` on the files that the CIB names, as one node has them.
 * Changes and the readiness show the result. It never decides a start, a monitor or a stop.
 */
import type { Cib } from "@quorate/cib";
import { checkPvfs2 } from "./check-pvfs2.ts";
import { checkServers } from "./check-servers.ts";
import { type ClusterPart, clusterParts } from "./cib-resources.ts";
import type { Finding } from "./finding.ts";
import { HOSTS_FILE, parseHosts } from "./parse-hosts.ts";
import { type Pvfs2Config, readPvfs2Config } from "./pvfs2-config.ts";
import { pathsOf } from "./storage-paths.ts";

export interface NodeSetup {
  /** The errors and warnings, each as one line. */
  readonly faults: readonly string[];
  /** For each file, the settings on which all nodes must agree. */
  readonly layouts: readonly { readonly path: string; readonly layout: string }[];
}

/** Returns the files that `checkNodeSetup` needs; none if the CIB has no server. */
export function setupFilesOf(cib: Pick<Cib, "root">): readonly string[] {
  const { daemons } = clusterParts(cib);
  if (daemons.length === 0) return [];
  const named = daemons.flatMap((one) => [fileOf(one, "fsconfig"), fileOf(one, "serverconfig")]);
  return [...new Set([HOSTS_FILE, ...named])].filter((path) => path.startsWith("/"));
}

/** A file that `texts` lacks is skipped: the agent's validation reports it. */
export function checkNodeSetup(
  cib: Pick<Cib, "root">,
  texts: ReadonlyMap<string, string>,
): NodeSetup {
  const parts = clusterParts(cib);
  const addressesOf = parseHosts(texts.get(HOSTS_FILE) ?? "");
  const paths = new Set(parts.daemons.map((one) => fileOf(one, "fsconfig")));
  const checked = [...paths]
    .filter((path) => texts.has(path))
    .map((path) => {
      const users = parts.daemons.filter((one) => fileOf(one, "fsconfig") === path);
      const names = new Set([path, ...users.map((one) => fileOf(one, "serverconfig"))]);
      const files = [...names].flatMap((name) => {
        const text = texts.get(name);
        return text === undefined ? [] : { name, text };
      });
      const config = readPvfs2Config(files);
      const facts = { cib, budget: null, addressesOf, users: users.map(({ id }) => id) };
      return { path, layout: layoutOf(config), findings: checkPvfs2(config, facts).findings };
    });
  const findings = [...checkServers(parts), ...checked.flatMap((one) => one.findings)];
  return {
    faults: [...new Set(findings.filter(({ severity }) => severity !== "advice").map(lineOf))],
    layouts: checked.map(({ path, layout }) => ({ path, layout })),
  };
}

function fileOf({ parameters }: ClusterPart, name: string): string {
  return parameters.get(name) ?? "";
}

/** Has no line number, so that nodes whose files differ only in comments report the same. */
function lineOf({ file, message, instead }: Finding): string {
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
