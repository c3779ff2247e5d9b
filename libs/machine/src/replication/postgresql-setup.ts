/** Derives the facts about a running PostgreSQL from its catalog and from its files. */
import { X509Certificate, hash } from "node:crypto";
import { networkInterfaces } from "node:os";
import { join, resolve } from "node:path";
import type { AccessRule, CertificateFacts, ServerFacts } from "@quorate/health";
import type { Inspector } from "../read-only-command-runner.ts";
import { type Parameters, asUser } from "./client-program.ts";
import { parseConninfo } from "./conninfo.ts";
import type { Catalog } from "./postgresql-catalog.ts";
import { PostgresqlSettings, isOn, itemsOf } from "./postgresql-settings.ts";

export interface Installation {
  readonly user: string;
  readonly bindir: string;
  readonly pgdata: string;
  readonly startOptions: string;
}

/** A file that a start needs. Any one of `paths` will do. */
interface NeededFile {
  readonly fault: string;
  readonly paths: readonly string[];
}

/** The arguments are the server's program, the certificate, the password file, and other files. */
const FILES_SCRIPT = String.raw`"$1" -V
[[ ! -f $2 ]] || sed -n '/^-----BEGIN CERTIFICATE/,/^-----END CERTIFICATE/p' "$2"
passwords=$3
[[ -n $passwords ]] || passwords=~/.pgpass
[[ ! -s $passwords ]] || echo has passwords
shift 3
for path; do [[ ! -f $path || ! -r $path ]] || echo "found $path"; done
echo end`;
const TIMEOUT_MS = 3_000;
const DAY_MS = 86_400_000;
/** A certificate expires soon in its last 30 days, or in the last quarter of a shorter life. */
const EXPIRING_MS = 30 * DAY_MS;
const MIB = 1_048_576;

/** Returns null if its files cannot be read in time. */
export async function readServerFacts(
  inspector: Inspector,
  installation: Installation,
  catalog: Catalog,
): Promise<ServerFacts | null> {
  const settings = new PostgresqlSettings(catalog);
  const inData = (path: string): string => resolve("/", settings.current("data_directory"), path);
  const conninfo = parseConninfo(settings.next("primary_conninfo"));
  const hasSsl = isOn(settings.next("ssl"));
  const certificatePath = hasSsl ? inData(settings.next("ssl_cert_file")) : "";
  const needed = neededFiles(settings, catalog, inData);
  const args = [
    join(installation.bindir, "postgres"),
    certificatePath,
    conninfo["passfile"] ? inData(conninfo["passfile"]) : "",
    ...needed.flatMap(({ paths }) => paths),
  ];
  const command = asUser(installation.user, "bash", ["--norc", "-c", FILES_SCRIPT, "-", ...args]);
  const [{ stdout }, loadFault] = await Promise.all([
    inspector.call(...command, { timeoutMs: TIMEOUT_MS }),
    settings.hasErrors ? whyUnloadable(inspector, installation, settings) : null,
  ]);
  if (!stdout.endsWith("end\n")) return null;
  const said = new Set(stdout.split("\n"));
  const missing = needed.filter(({ paths }) => !paths.some((path) => said.has(`found ${path}`)));
  const accessFault = accessFileFault(catalog, settings.current("hba_file"));
  const { rolesWithPassword, agent, standbys } = catalog.server;
  return {
    version: settings.current("server_version"),
    installedVersion: /^postgres \(PostgreSQL\) (.{1,80})$/m.exec(stdout)?.[1] ?? null,
    startFaults: [
      loadFault ?? [],
      accessFault ?? [],
      missing.map(({ fault }) => fault),
      [...standbyFaults(settings)],
    ].flat(),
    pendingRestart: settings.pendingRestart,
    settings: digests(settings.changed),
    overrides: digests(settings.overrides),
    synchronousNames: synchronousNames(settings),
    listenAddresses: itemsOf(settings.current("listen_addresses")),
    hasSsl,
    certificate: certificateFacts(certificatePath, stdout),
    accessFile: settings.current("hba_file"),
    accessRules: accessFault === null ? accessRules(catalog) : null,
    rolesWithPassword,
    agent,
    login: loginOf(conninfo, { user: installation.user, hasPassword: said.has("has passwords") }),
    standbys,
  };
}

/** Returns how much the WAL may grow before checkpoints recycle it. */
export function walGrowthBytes(catalog: Catalog): number {
  const settings = new PostgresqlSettings(catalog);
  const mib = Number(settings.current("max_wal_size")) + Number(settings.current("wal_keep_size"));
  return Math.max(mib * MIB - catalog.server.walBytes, 0) || 0;
}

/** Loads the files as the agent does. Only that tells an invalid value from a pending restart. */
async function whyUnloadable(
  { call }: Inspector,
  { user, bindir, pgdata, startOptions }: Installation,
  settings: PostgresqlSettings,
): Promise<string | null> {
  const script = `exec "$0" -C hot_standby -D "$1" ${startOptions}`;
  const command = asUser(user, "sh", ["-c", script, join(bindir, "postgres"), pgdata]);
  const { code, stderr } = await call(...command, { timeoutMs: TIMEOUT_MS });
  return code === 0 ? null : settings.errorText(code === 1 ? stderr : null);
}

function neededFiles(
  settings: PostgresqlSettings,
  { server }: Catalog,
  inData: (path: string) => string,
): readonly NeededFile[] {
  const preload = "shared_preload_libraries";
  const directories = settings.next("dynamic_library_path").split(":");
  const libraries = itemsOf(settings.next(preload)).map((name) => ({
    fault: `${settings.origin(preload)}the library ${name} is not installed`,
    paths: (name.includes("/") ? [name] : directories.map((one) => `${one}/${name}`))
      .map((path) => inData(path.replace(/^\$libdir/, () => server.libraryDirectory)))
      .flatMap((path) => [path, `${path}.so`]),
  }));
  const ofSsl = (isOn(settings.next("ssl")) ? ["ssl_cert_file", "ssl_key_file", "ssl_ca_file"] : [])
    .filter((name) => settings.next(name) !== "")
    .map((name) => {
      const path = inData(settings.next(name));
      return { fault: `${settings.origin(name)}${name} ${path} cannot be read`, paths: [path] };
    });
  return [...libraries, ...ofSsl];
}

/** These values load, but no standby starts with them, and every server starts as one. */
function* standbyFaults(settings: PostgresqlSettings): Iterable<string> {
  if (!isOn(settings.next("hot_standby")))
    yield `${settings.origin("hot_standby")}hot_standby must be on`;
  if (settings.next("wal_level").toLowerCase() === "minimal")
    yield `${settings.origin("wal_level")}wal_level must be replica or logical`;
}

/** PostgreSQL's own message may quote a password. */
function accessFileFault({ rules }: Catalog, file: string): string | null {
  if (rules === null) return `${file} cannot be read`;
  if (rules.length === 0) return `${file} has no rules`;
  const invalid = rules.find(({ type }) => type === null);
  return invalid === undefined ? null : `${file} line ${invalid.line} is not a valid rule`;
}

function accessRules({ rules }: Catalog): readonly AccessRule[] {
  return (rules ?? []).map((rule) => ({
    ...rule,
    type: rule.type ?? "",
    databases: rule.databases ?? [],
    users: rule.users ?? [],
    method: rule.method ?? "",
    options: digestOf(JSON.stringify(rule.options)),
  }));
}

function synchronousNames(settings: PostgresqlSettings): readonly string[] {
  const text = settings.next("synchronous_standby_names").toLowerCase();
  return itemsOf(/^\s*(?:any|first)?\s*\d+\s*\((.*)\)\s*$/s.exec(text)?.[1] ?? text);
}

function loginOf(
  conninfo: Parameters,
  defaults: { readonly user: string; readonly hasPassword: boolean },
): ServerFacts["login"] {
  // A service file may set every part of the login
  if (Object.keys(conninfo).length === 0 || conninfo["service"]) return null;
  const networks = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .filter(({ internal, address }) => !internal && !address.startsWith("fe80:"))
    .flatMap(({ cidr }) => cidr ?? []);
  return {
    user: conninfo["user"] || defaults.user,
    hosts: (conninfo["hostaddr"] || conninfo["host"] || "").split(","),
    sslMode: conninfo["sslmode"] || "prefer",
    hasPassword: Boolean(conninfo["password"]) || defaults.hasPassword,
    networks,
  };
}

function certificateFacts(path: string, output: string): CertificateFacts | null {
  try {
    const { validFromDate, validToDate } = new X509Certificate(output);
    const [lifeMs, leftMs] = [+validToDate - +validFromDate, +validToDate - Date.now()];
    const until = validToDate.toISOString().slice(0, 10);
    if (leftMs < 0) return { path, until, state: "expired" };
    return {
      path,
      until,
      state: leftMs < Math.min(EXPIRING_MS, lifeMs / 4) ? "expiring" : "valid",
    };
  } catch {
    return null;
  }
}

function digests(pairs: readonly (readonly [string, string])[]): Parameters {
  return Object.fromEntries(pairs.map(([name, value]) => [name, digestOf(value)]));
}

/** Long enough to compare, and too short to identify a password. */
function digestOf(text: string): string {
  return hash("sha256", text).slice(0, 6);
}
