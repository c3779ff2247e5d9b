/**
 * Reads the configuration files of a PVFS2 file system. PVFS2 up to 2.6 has a shared fs.conf and a
 * server.conf per server. Later releases and OrangeFS have a single file with a `<ServerOptions>`
 * section per server.
 */
import { type ConfOption, type ConfSection, type ConfText, readConfText } from "./parse-conf.ts";
import type { Finding } from "./finding.ts";

export interface ConfFile {
  readonly name: string;
  readonly text: string;
}

export interface Setting {
  readonly name: string;
  readonly value: string;
  readonly file: string;
  readonly line: number;
}

/** An address such as `tcp://virtualnode1:3334`. */
export interface ServerAddress {
  readonly transport: string;
  readonly host: string;
  readonly port: number | null;
}

export interface Pvfs2Server {
  readonly alias: string;
  /** One address per network. */
  readonly addresses: readonly ServerAddress[];
  readonly file: string;
  readonly line: number;
  /**
   * The options that apply to this server, in the order in which the server reads them. If an
   * option is repeated, the last value wins.
   */
  readonly settings: readonly Setting[];
  /** The server's own configuration files (PVFS2 2.6). */
  readonly ownFiles: readonly string[];
  /** True if the server needs its own configuration file and none was given. */
  readonly lacksFile: boolean;
}

export interface Pvfs2FileSystem {
  readonly name: string | null;
  readonly file: string;
  readonly line: number;
  /** The name, the id, the root handle and the handle ranges, one option per entry. */
  readonly identity: readonly string[];
  /** The aliases in `<MetaHandleRanges>`. */
  readonly metadataServers: readonly string[];
  /** The options in `<StorageHints>`. */
  readonly hints: readonly Setting[];
}

export interface Pvfs2Config {
  readonly servers: readonly Pvfs2Server[];
  readonly fileSystems: readonly Pvfs2FileSystem[];
  /** The options that apply to clients. */
  readonly clientSettings: readonly Setting[];
  /** The position of the `<Defaults>` section, or null if there is none. */
  readonly defaultsAt: { readonly file: string; readonly line: number } | null;
  /** The problems found while parsing the files. */
  readonly findings: readonly Finding[];
  /** `Include` directives. The files that they name are not read. */
  readonly includes: readonly Setting[];
}

/** `files` holds the file system's configuration and any per-server files, in any order. */
export function readPvfs2Config(files: readonly ConfFile[]): Pvfs2Config {
  const read = files.map((file): ReadFile => ({ name: file.name, text: readConfText(file.text) }));
  const main = read.find(isMain);
  const own = read.filter((one) => one !== main);
  const findings = read.flatMap(({ name, text }) =>
    text.problems.map(({ line, message }) => errorAt(name, line, message)),
  );
  if (main === undefined) return { ...NOTHING, findings: [noMainFileFinding(read)] };
  const servers = readServers(main, own, findings);
  const clientSettings = settingsOf(main, (option) => isGeneral(option.section));
  const defaults = main.text.sections.find(({ name }) => name === "defaults");
  const includes = read.flatMap((file) => settingsOf(file, ({ name }) => /^include$/i.test(name)));
  return {
    servers,
    fileSystems: readFileSystems(main),
    clientSettings,
    defaultsAt: defaults === undefined ? null : { file: main.name, line: defaults.line },
    findings: [...findings, ...unknownAliases(main, servers), ...misplaced(read)],
    includes,
  };
}

/** Returns the effective setting, which is the last one with any of these names. */
export function lastSetting(settings: readonly Setting[], ...names: string[]): Setting | null {
  const wanted = names.map((name) => name.toLowerCase());
  return settings.findLast(({ name }) => wanted.includes(name.toLowerCase())) ?? null;
}

interface ReadFile {
  readonly name: string;
  readonly text: ConfText;
}

const NOTHING = {
  servers: [],
  fileSystems: [],
  clientSettings: [],
  defaultsAt: null,
  includes: [],
} as const;

/**
 * The maximum number of servers. The limit bounds the run time, because every server is matched
 * against every option.
 */
const SERVERS_MAX = 1024;

const MAIN_SECTIONS: ReadonlySet<string> = new Set(["aliases", "filesystem"]);

function isMain({ text }: ReadFile): boolean {
  return text.sections.some(({ name }) => MAIN_SECTIONS.has(name));
}

/**
 * Builds the finding for the case that none of the files is a file system configuration. Other
 * problems in the files are then not reported.
 */
function noMainFileFinding([first]: readonly ReadFile[]): Finding {
  const file = first?.name ?? "";
  const refusal = first?.text.sections.length === 0 ? first.text.problems[0] : undefined;
  if (refusal !== undefined) return errorAt(file, refusal.line, refusal.message);
  const message =
    "there is neither <Aliases> nor <Filesystem>: this is not the configuration of a PVFS2 file system";
  return { ...errorAt(file, 1, message), line: null };
}

function errorAt(file: string, line: number, message: string, instead: string[] = []): Finding {
  return { severity: "error", file, line, message, instead };
}

function settingsOf(file: ReadFile, holds: (option: ConfOption) => boolean): readonly Setting[] {
  return file.text.options
    .filter(holds)
    .map(({ name, values, line }) => ({ name, value: values[0] ?? "", file: file.name, line }));
}

/** True for `<Defaults>` and for the top level, where PVFS2 2.6 also allows options. */
function isGeneral(section: ConfSection): boolean {
  return section.parent === null || section.name === "defaults";
}

function readServers(
  main: ReadFile,
  own: readonly ReadFile[],
  findings: Finding[],
): readonly Pvfs2Server[] {
  const aliases = main.text.options.filter(
    ({ name, section }) => name.toLowerCase() === "alias" && section.name === "aliases",
  );
  if (aliases.length > SERVERS_MAX) {
    const message = `there are ${aliases.length} aliases; the limit is ${SERVERS_MAX}`;
    findings.push(errorAt(main.name, aliases[0]!.line, message));
    return [];
  }
  const hosts = own.map((file) => ({ file, host: hostIdOf(file) }));
  const servers = aliases.flatMap(({ values, line }): readonly Pvfs2Server[] => {
    const [alias = "", ...rest] = values;
    const addresses = rest.join(",").split(/,+/).flatMap(readAddress);
    if (addresses.length === 0) {
      const example = `Alias ${alias === "" ? "virtualnode1" : alias} tcp://HOST:3334`;
      findings.push(errorAt(main.name, line, "an alias needs a name and an address", [example]));
      return [];
    }
    const files = hosts.filter(
      ({ host }) => host !== null && includesAddress(addresses, host.value),
    );
    const settings = [
      ...settingsOf(main, appliesTo(alias)),
      ...files.flatMap(({ file }) => settingsOf(file, () => true)),
    ];
    const hasStorage = lastSetting(settings, ...STORAGE_OPTIONS) !== null;
    const lacksFile = files.length === 0 && !hasStorage;
    const ownFiles = files.map(({ file }) => file.name);
    return [{ alias, addresses, file: main.name, line, settings, ownFiles, lacksFile }];
  });
  for (const { file, host } of hosts) {
    const isKnown = servers.some(({ addresses }) => includesAddress(addresses, host?.value ?? ""));
    if (isKnown || file.text.problems.length > 0) continue;
    findings.push(errorAt(file.name, host?.line ?? 1, unmatchedFileMessage(file, host, main)));
  }
  return servers;
}

function unmatchedFileMessage(file: ReadFile, host: Setting | null, main: ReadFile): string {
  if (isMain(file)) {
    return `this file defines another file system than ${main.name}: check one at a time`;
  }
  if (host === null) return "there is no HostID, so the file cannot be matched to a server";
  return `no alias of ${main.name} has the address ${host.value}`;
}

/** The options that set a server's storage paths. */
export const STORAGE_OPTIONS = [
  "StorageSpace",
  "DataStorageSpace",
  "MetadataStorageSpace",
] as const;

function hostIdOf(file: ReadFile): Setting | null {
  return lastSetting(
    settingsOf(file, () => true),
    "HostID",
  );
}

/**
 * Within `<ServerOptions>`, options apply to the server named by the preceding `Server ALIAS` line.
 */
function appliesTo(alias: string): (option: ConfOption) => boolean {
  let own: ConfSection | null = null;
  return ({ name, values, section }) => {
    if (section.name !== "serveroptions") return isGeneral(section);
    if (name.toLowerCase() === "server") own = values[0] === alias ? section : null;
    return own === section;
  };
}

function includesAddress(addresses: readonly ServerAddress[], text: string): boolean {
  const [wanted] = readAddress(text);
  return addresses.some(
    ({ transport, host, port }) =>
      transport === wanted?.transport && host === wanted.host && port === wanted.port,
  );
}

function readAddress(text: string): readonly ServerAddress[] {
  const [, transport, host, port] =
    /^(\w+):\/\/([^\s:/]+)(?::(\d{1,5}))?(?:\/.*)?$/.exec(text) ?? [];
  if (transport === undefined || host === undefined) return [];
  const number = port === undefined ? null : Number(port);
  return [{ transport: transport.toLowerCase(), host: host.toLowerCase(), port: number }];
}

function readFileSystems(main: ReadFile): readonly Pvfs2FileSystem[] {
  const sections = main.text.sections.filter(({ name }) => name === "filesystem");
  return sections.map((section) => {
    const own = settingsOf(main, (option) => option.section === section);
    const isHint = (option: ConfOption): boolean =>
      option.section.name === "storagehints" && option.section.parent === section;
    const name = lastSetting(own, "Name")?.value ?? null;
    const identity = main.text.options
      .filter((one) => one.section === section || one.section.parent === section)
      .filter((one) => /^(?:name|id|roothandle|range)$/i.test(one.name))
      .map((one) => [one.section.name, one.name.toLowerCase(), ...one.values].join(" "));
    const metadataServers = settingsOf(
      main,
      (one) => one.section.name === "metahandleranges" && one.section.parent === section,
    ).map(({ value }) => value);
    const hints = settingsOf(main, isHint);
    return { name, file: main.name, line: section.line, identity, metadataServers, hints };
  });
}

/** Options whose first value is a server alias. */
const NAMING_OPTIONS: ReadonlySet<string> = new Set(["server", "range"]);

function unknownAliases(main: ReadFile, servers: readonly Pvfs2Server[]): readonly Finding[] {
  const known = new Set(servers.map(({ alias }) => alias));
  if (known.size === 0) return []; // missing servers are reported separately
  return main.text.options.flatMap(({ name, values: [alias = ""], line, section }) => {
    const isNaming = NAMING_OPTIONS.has(name.toLowerCase()) && section.parent !== null;
    if (!isNaming || known.has(alias)) return [];
    const message = `pvfs2-server will not start: ${name} refers to "${alias}", which is not an Alias`;
    return [errorAt(main.name, line, message)];
  });
}

/**
 * The sections in which each failover-related option is allowed. Anywhere else, pvfs2-server
 * rejects the whole file.
 */
const ALLOWED_SECTIONS: Readonly<Record<string, readonly string[]>> = {
  trovesyncmeta: ["storagehints"],
  trovesyncdata: ["storagehints"],
  tcpbindspecific: ["defaults", "serveroptions"],
  clientretrylimit: ["defaults"],
  clientretrydelaymillisecs: ["defaults"],
  clientjobbmitimeoutsecs: ["defaults"],
  clientjobflowtimeoutsecs: ["defaults"],
};

const SECTION_NAMES: Readonly<Record<string, string>> = {
  storagehints: "<StorageHints> within <Filesystem>",
  defaults: "<Defaults>",
  serveroptions: "<ServerOptions>",
};

function misplaced(read: readonly ReadFile[]): readonly Finding[] {
  return read.flatMap(({ name: file, text }) =>
    text.options.flatMap(({ name, line, section }) => {
      const key = name.toLowerCase();
      const places = Object.hasOwn(ALLOWED_SECTIONS, key) ? ALLOWED_SECTIONS[key]! : null;
      const isOldForm = section.parent === null && places?.includes("defaults") === true;
      if (places === null || isOldForm || places.includes(section.name)) return [];
      const where = section.parent === null ? "outside any section" : `in <${section.name}>`;
      const right = places.map((place) => SECTION_NAMES[place]).join(" or ");
      const message = `${name} is ${where}, where pvfs2-server rejects it: move it to ${right}`;
      return [errorAt(file, line, message)];
    }),
  );
}
