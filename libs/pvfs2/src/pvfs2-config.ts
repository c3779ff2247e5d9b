/**
 * What the files of a PVFS2 file system say. PVFS2 up to 2.6 has one for all servers (fs.conf) and
 * one for each (server.conf); later releases and OrangeFS have one with a `<ServerOptions>` for
 * each.
 */
import { type ConfOption, type ConfSection, type ConfText, readConfText } from "./conf-text.ts";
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

/** `tcp://virtualnode1:3334`. */
export interface ServerAddress {
  readonly transport: string;
  readonly host: string;
  readonly port: number | null;
}

export interface Pvfs2Server {
  readonly alias: string;
  /** One for each network that it is reached by. */
  readonly addresses: readonly ServerAddress[];
  readonly file: string;
  readonly line: number;
  /**
   * Options that hold for this server, in the order in which it reads them: of two the later wins.
   */
  readonly settings: readonly Setting[];
  /** Files that hold for it alone, as PVFS2 2.6 has them. */
  readonly ownFiles: readonly string[];
  /** Such a file was not given, and the configuration needs one. */
  readonly lacksFile: boolean;
}

export interface Pvfs2FileSystem {
  readonly name: string | null;
  readonly file: string;
  readonly line: number;
  /** Those of `<StorageHints>`. */
  readonly hints: readonly Setting[];
}

export interface Pvfs2Config {
  readonly servers: readonly Pvfs2Server[];
  readonly fileSystems: readonly Pvfs2FileSystem[];
  /** Options that hold for clients. */
  readonly clientSettings: readonly Setting[];
  /** Where options for all servers stand; null: there is no such section. */
  readonly defaultsAt: { readonly file: string; readonly line: number } | null;
  /** Of the text itself. */
  readonly findings: readonly Finding[];
  /** Other files that are to be read in their places, and were not. */
  readonly includes: readonly Setting[];
}

/** `files`: that of the file system and those of servers, in any order. */
export function readPvfs2Config(files: readonly ConfFile[]): Pvfs2Config {
  const read = files.map((file): ReadFile => ({ name: file.name, text: readConfText(file.text) }));
  const main = read.find(isMain);
  const own = read.filter((one) => one !== main);
  const findings = read.flatMap(({ name, text }) =>
    text.problems.map(({ line, message }) => errorAt(name, line, message)),
  );
  if (main === undefined) return { ...NOTHING, findings: [whyNoMain(read)] };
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

/** What a server goes by, or clients: the last one counts. */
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

/** Each is compared with all options. */
const SERVERS_MAX = 1024;

const MAIN_SECTIONS: ReadonlySet<string> = new Set(["aliases", "filesystem"]);

function isMain({ text }: ReadFile): boolean {
  return text.sections.some(({ name }) => MAIN_SECTIONS.has(name));
}

/** What else is wrong with a text that is something else does not matter. */
function whyNoMain([first]: readonly ReadFile[]): Finding {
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

/** Outside of all sections, as PVFS2 2.6 allows it, or in the defaults. */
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
    const message = `there are ${aliases.length} aliases; at most ${SERVERS_MAX} are read`;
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
    findings.push(errorAt(file.name, host?.line ?? 1, whyNobodys(file, host, main)));
  }
  return servers;
}

function whyNobodys(file: ReadFile, host: Setting | null, main: ReadFile): string {
  if (isMain(file)) {
    return `this is a file system of its own, beside that of ${main.name}: check one at a time`;
  }
  if (host === null) return "there is no HostID, so it is not known whose file this is";
  return `no alias of ${main.name} has the address ${host.value}`;
}

/** They say where a server keeps its data. */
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

/** `<ServerOptions>` speaks of a server from its line `Server ALIAS` on. */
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
    return { name, file: main.name, line: section.line, hints: settingsOf(main, isHint) };
  });
}

/** Options that speak of a server. */
const NAMING_OPTIONS: ReadonlySet<string> = new Set(["server", "range"]);

function unknownAliases(main: ReadFile, servers: readonly Pvfs2Server[]): readonly Finding[] {
  const known = new Set(servers.map(({ alias }) => alias));
  if (known.size === 0) return []; // which is reported separately
  return main.text.options.flatMap(({ name, values: [alias = ""], line, section }) => {
    const isNaming = NAMING_OPTIONS.has(name.toLowerCase()) && section.parent !== null;
    if (!isNaming || known.has(alias)) return [];
    const message = `pvfs2-server does not start: ${name} names "${alias}", which is no Alias`;
    return [errorAt(main.name, line, message)];
  });
}

/**
 * Where the options that failover needs may stand. Elsewhere pvfs2-server refuses the whole file.
 */
const PLACES: Readonly<Record<string, readonly string[]>> = {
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
      const places = Object.hasOwn(PLACES, key) ? PLACES[key]! : null;
      const isOldForm = section.parent === null && places?.includes("defaults") === true;
      if (places === null || isOldForm || places.includes(section.name)) return [];
      const where = section.parent === null ? "outside of all sections" : `in <${section.name}>`;
      const right = places.map((place) => SECTION_NAMES[place]).join(" or ");
      const message = `${name} stands ${where}, where pvfs2-server refuses it: move it to ${right}`;
      return [errorAt(file, line, message)];
    }),
  );
}
