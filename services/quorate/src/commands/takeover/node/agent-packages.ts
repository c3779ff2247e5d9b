/** Keeps apt from removing the agents together with Pacemaker. Does nothing without apt. */
import { existsSync } from "node:fs";
import type { PreflightNeeds } from "@quorate/preflight";
import { runProgram } from "./run-program.ts";

const APT_MARK = "/usr/bin/apt-mark";
const OCF = "/usr/lib/ocf";
/** Files of packages that are kept even if no resource uses them yet. */
const ALWAYS = [`${OCF}/resource.d/pacemaker/ping`, `${OCF}/lib/heartbeat/ocf-shellfuncs`];

/** Returns the packages of the agents that apt installed only as dependencies, sorted. */
export async function automaticPackages(needs: PreflightNeeds): Promise<readonly string[]> {
  if (!existsSync(APT_MARK)) return [];
  const files = [
    ...ALWAYS,
    ...needs.agents
      .filter(({ standard }) => standard === "ocf")
      .map(({ provider, type }) => `${OCF}/resource.d/${provider ?? ""}/${type}`),
    ...needs.fenceAgents.flatMap((name) => [
      `/usr/sbin/${name}`,
      `/usr/lib/stonith/plugins/${name}`,
    ]),
    ...(needs.alertAgents ?? []),
  ].filter((file) => file.startsWith("/") && existsSync(file));
  if (files.length === 0) return [];
  // dpkg-query fails if any file belongs to no package, as an administrator's own agent does
  const owners = await runProgram("dpkg-query", ["--search", ...files], { isAnyExit: true });
  const names = [...owners.matchAll(/^([a-z0-9][a-z0-9+.-]+)(?::\w+)?: \//gm)].map(
    ([, name = ""]) => name,
  );
  if (names.length === 0) return [];
  const automatic = await runProgram(APT_MARK, ["showauto", ...new Set(names)]);
  return automatic
    .split("\n")
    .filter((name) => name !== "")
    .toSorted();
}

export async function markPackages(request: {
  readonly mark: "manual" | "auto";
  readonly names: readonly string[];
}): Promise<void> {
  const { mark, names } = request;
  // A package that has been removed since the takeover must not hold up the undo
  const isAnyExit = mark === "auto";
  if (names.length > 0) await runProgram(APT_MARK, [mark, ...names], { isAnyExit });
}
