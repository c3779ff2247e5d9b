/**
 * Keeps apt and dnf from removing the agents together with Pacemaker. zypper removes no
 * dependencies unless it is told to.
 */
import { existsSync } from "node:fs";
import { STONITH_PLUGIN_DIRECTORIES } from "@quorate/core";
import { localFamily } from "@quorate/machine/agents";
import type { PreflightNeeds } from "@quorate/health";
import { runProgram } from "./run-program.ts";

type Mark = "manual" | "auto";

interface PackageManager {
  readonly program: string;
  /** Returns the packages that own the files, and were installed only as dependencies. */
  automaticOwners(files: readonly string[]): Promise<readonly string[]>;
  /** The arguments of `program` that precede the package names. */
  readonly markArguments: Readonly<Record<Mark, readonly string[]>>;
}

const OCF = "/usr/lib/ocf";
/** Files of packages that are kept even if no resource uses them yet. */
const ALWAYS = [`${OCF}/resource.d/pacemaker/ping`, `${OCF}/lib/heartbeat/ocf-shellfuncs`];
/** A query fails if any file belongs to no package, as an administrator's own agent does. */
const ANY_EXIT = { isAnyExit: true };

const APT: PackageManager = {
  program: "/usr/bin/apt-mark",
  async automaticOwners(files) {
    const owners = await runProgram("dpkg-query", ["--search", ...files], ANY_EXIT);
    const names = namesIn(owners, /^([a-z0-9][a-z0-9+.-]+)(?::\w+)?: \//gm);
    if (names.length === 0) return [];
    return namesIn(await runProgram(APT.program, ["showauto", ...names]), /^(\S+)$/gm);
  },
  markArguments: { manual: ["manual"], auto: ["auto"] },
};

/** Keeps dnf off the network. */
const DNF_OFFLINE = ["--quiet", "--assumeyes", "--cacheonly", "--noplugins", "--disablerepo=*"];
const DNF: PackageManager = {
  program: "/usr/bin/dnf",
  async automaticOwners(files) {
    const query = ["--query", "--queryformat", "owner %{NAME}\n", "--file", ...files];
    const names = namesIn(await runProgram("rpm", query, ANY_EXIT), /^owner (\S+)$/gm);
    if (names.length === 0) return [];
    const reasons = ["repoquery", "--installed", "--queryformat", "%{name} %{reason}", ...names];
    const listed = await runProgram(DNF.program, [...DNF_OFFLINE, ...reasons]);
    return namesIn(listed, /^(\S+) (?:weak-)?dependency$/gm);
  },
  markArguments: {
    manual: [...DNF_OFFLINE, "mark", "install"],
    auto: [...DNF_OFFLINE, "mark", "remove"],
  },
};

/** Returns the packages of the agents that were installed only as dependencies, sorted. */
export async function automaticPackages(needs: PreflightNeeds): Promise<readonly string[]> {
  const manager = packageManager();
  const files = [
    ...ALWAYS,
    ...needs.agents
      .filter(({ standard }) => standard === "ocf")
      .map(({ provider, type }) => `${OCF}/resource.d/${provider ?? ""}/${type}`),
    ...needs.fenceAgents.flatMap((name) => [
      `/usr/sbin/${name}`,
      ...STONITH_PLUGIN_DIRECTORIES.map((directory) => `${directory}/${name}`),
    ]),
    ...needs.alertAgents,
  ].filter((file) => file.startsWith("/") && existsSync(file));
  if (manager === null || files.length === 0) return [];
  return (await manager.automaticOwners(files)).toSorted();
}

export async function markPackages(request: {
  readonly mark: Mark;
  readonly names: readonly string[];
}): Promise<void> {
  const { mark, names } = request;
  const manager = packageManager();
  if (manager === null || names.length === 0) return;
  // A package that has been removed since the takeover must not hold up the undo
  const isAnyExit = mark === "auto";
  await runProgram(manager.program, [...manager.markArguments[mark], ...names], { isAnyExit });
}

function packageManager(): PackageManager | null {
  const manager = { debian: APT, rhel: DNF, suse: null }[localFamily()];
  return manager !== null && existsSync(manager.program) ? manager : null;
}

function namesIn(output: string, pattern: RegExp): readonly string[] {
  return [...new Set([...output.matchAll(pattern)].map(([, name = ""]) => name))];
}
