/** Describes the installed versions of PostgreSQL, their servers, and the network. */
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { machine } from "node:os";
import type { Installation, MachineSurvey } from "@quorate/database";
import { addressFacts, createInspector, interfaceFacts } from "@quorate/machine";
import { runProcess } from "@quorate/runtime";
import type { Account } from "../account.ts";
import { listClusters } from "../debian-clusters.ts";
import type { Accounts } from "../owned-files.ts";

const PROGRAMS = "/usr/lib/postgresql";
const PROBE_MS = 15_000;

export async function surveyMachine(
  accounts: Accounts,
  probed: readonly string[],
): Promise<MachineSurvey> {
  const { root } = accounts;
  const versions = (await readdir(PROGRAMS).catch(() => [])).filter((version) =>
    existsSync(`${PROGRAMS}/${version}/bin/postgres`),
  );
  const [installations, clusters, locales, sockets, interfaces, addresses] = await Promise.all([
    Promise.all(versions.map((version) => installationOf(root, version))),
    versions.length === 0 ? [] : listClusters(accounts),
    root.must(["locale", "-a"]),
    root.must(["ss", "--no-header", "--listening", "--tcp", "--numeric"]),
    interfaceFacts(),
    addressFacts(createInspector(runProcess, PROBE_MS), probed),
  ]);
  return {
    architecture: machine(),
    installations,
    clusters,
    locales: locales.trim().split("\n"),
    listeningPorts: [...sockets.matchAll(/:(\d+) /g)].map(([, port]) => Number(port)),
    networks: interfaces.filter(({ name }) => name !== "lo").flatMap((one) => one.addresses),
    answering: addresses.flatMap((one) => (one.answeredBy === null ? [] : one.address)),
  };
}

async function installationOf(root: Account, version: string): Promise<Installation> {
  const [files, libc, linked] = await Promise.all([
    readdir(`${PROGRAMS}/${version}/lib`),
    root.must(["getconf", "GNU_LIBC_VERSION"]),
    root.must(["ldd", `${PROGRAMS}/${version}/bin/postgres`]),
  ]);
  const icu = /libicui18n\.so\.(\d+)/.exec(linked)?.[1];
  return {
    version,
    libraries: files.filter((name) => name.endsWith(".so")).toSorted(),
    collation: `${libc.trim()}${icu === undefined ? "" : `, ICU ${icu}`}`,
  };
}
