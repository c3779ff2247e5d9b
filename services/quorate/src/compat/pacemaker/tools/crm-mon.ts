/** `crm_mon`: shows the cluster status. */
import { movesInForce, parseTimeMs } from "@quorate/cib";
import { CommandFailure, EXIT, replacePublicFile } from "@quorate/cli";
import { LOCAL_TIMES } from "@quorate/terminal";
import { watchScreen, withDeviceChecks } from "@quorate/status-view";
import type { ClusterStatus } from "@quorate/wire";
import { generalFlags } from "../common-flags.ts";
import { daemonize } from "../mon/daemon.ts";
import { htmlPage } from "../mon/html.ts";
import { allowedAttributes } from "../mon/installed-schema.ts";
import { SECTION_NAMES, type SectionChange, chooseSections } from "../mon/sections.ts";
import { selected } from "../mon/filter-view.ts";
import { NAGIOS, simpleStatus } from "../mon/simple-status.ts";
import { type MonOptions, monText } from "../mon/text.ts";
import { readMonView } from "../mon/read-view.ts";
import type { MonView } from "../mon/view.ts";
import { monElements } from "../mon/xml.ts";
import { legacyMonResult, pacemakerResult } from "../pacemaker-result.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  refused,
  works,
} from "../tool.ts";

const ALERTS = "configure a webhook or mail address under `notifier` in quorate.yaml";

const FLAGS = {
  oneShot: differs(
    "-1, --one-shot",
    "print the status once and exit",
    "this is also the default if the output is not a terminal",
  ),
  inactive: works("-r, --inactive", "show inactive resources too"),
  byNode: works("-n, --group-by-node", "group resources by node"),
  failCounts: works("-f, --failcounts", "show the fail counts"),
  operations: works("-o, --operations", "show the operation history"),
  timing: works("-t, --timing-details", "show the operation history with timings"),
  attributes: works("-A, --show-node-attributes", "show the attributes of the nodes"),
  tickets: works("-c, --tickets", "show tickets"),
  bans: works("-L, --neg-locations[=PREFIX]", "show constraints that ban resources from nodes"),
  fencing: works(
    "-m, --fence-history[=LEVEL]",
    "fencing history: 0 none, 1 failed and pending, 2 or 3 all",
  ),
  brief: works("-b, --brief", "count resources by agent"),
  detail: works("-R, --show-detail", "show ids of nodes, and each instance of a clone"),
  hideHeaders: works("-D, --hide-headers", "leave out the summary"),
  node: works("--node=NODE", "show only this node, or nodes with this tag"),
  resource: works("--resource=RSC", "show only this resource, or resources with this tag"),
  include: differs(
    "-I, --include=SECTIONS",
    "show these sections too; `list` names them",
    "`moves` is an addition, and is not part of `all`",
  ),
  exclude: works("-U, --exclude=SECTIONS", "leave these sections out"),
  simple: differs(
    "-s, --simple-status",
    "print a one-line status for Nagios",
    "problems of resources and nodes count too; exit code 0 OK, 1 WARN, 2 CRIT or no answer",
  ),
  interval: differs(
    "-i, --interval=TIMESPEC",
    "redraw at this interval (5s), and at every event",
    "without a terminal, this flag keeps crm_mon running",
  ),
  outputAs: differs(
    "--output-as=FORMAT",
    "console (default), text, xml, html or json",
    "json is an addition, with the data of `quorate status`. xml has the `fencing-*` attributes " +
      "of Pacemaker 3.0.2, unless the installed schema, by which pcs validates it, lacks them",
  ),
  outputTo: works("--output-to=DEST", "write the output to this file (- for standard output)"),
  cgi: works("--html-cgi", "add HTTP headers, for a web server"),
  stylesheet: works("--html-stylesheet=URI", "link a style sheet"),
  title: works("--html-title=TITLE", "title of the page"),
  fancy: differs("--text-fancy", "more highly formatted text", "it has no effect"),
  asXml: works("-X, --as-xml", "like --output-as=xml, with the root element `crm_mon`"),
  asHtml: works("-h, --as-html=FILE", "the same as --output-as=html --output-to=FILE"),
  webCgi: works("-w, --web-cgi", "the same as --output-as=html --html-cgi"),
  plain: works("-N, --disable-ncurses", "the same as --output-as=text"),
  quiet: works("-Q, --quiet", "leave out the times"),
  daemonize: differs(
    "-d, --daemonize",
    "keep the file of --output-to up to date, in the background",
    "the file is rewritten at each --interval, and not at events",
  ),
  pidFile: works("-p, --pid-file=FILE", "with --daemonize: write the process id to this file"),
  agent: refused("-E, --external-agent=FILE", "program to run on events", ALERTS),
  recipient: refused("-e, --external-recipient=RCPT", "recipient for the external agent", ALERTS),
  watchFencing: refused("-W, --watch-fencing", "pass fencing events to the external agent", ALERTS),
  ...generalFlags("-?, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;
type Format = "text" | "xml" | "html" | "json";

const INTERVAL_MS = 5_000;
const INTERVAL_MS_MIN = 200;

const USAGE: Usage<keyof typeof FLAGS> = {
  exclusive: [
    ["simple", "asXml", "asHtml"],
    ["simple", "outputTo", "asHtml"],
    ["daemonize", "oneShot"],
    ["daemonize", "simple"],
  ],
  repeatable: ["include", "exclude", "fencing", "bans"],
};

export const CRM_MON: CrmTool = {
  name: "crm_mon",
  findsNodes: true,
  about: "Shows the cluster status. On a terminal it keeps updating until Ctrl-C.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context) {
    if (isList(given)) {
      context.cli.print(`sections: ${SECTION_NAMES.join(", ")}`);
      return EXIT.ok;
    }
    const format = formatOf(given);
    const options = optionsOf(given, format);
    const intervalMs = intervalOf(given);
    if (given.has("daemonize")) return runDaemon({ format, options, given, context });
    if (given.has("pidFile")) throw new CommandFailure(EXIT.usage, "--pid-file needs --daemonize");
    if (given.has("simple")) return printSimple(given, context);
    const { environment } = context.cli;
    const follows = format === "text" && !given.has("oneShot") && context.cibFile === null;
    const isAsked = environment.isTerminal || given.has("interval");
    if (follows && isAsked && !given.has("outputTo")) {
      await watchScreen({
        client: await context.cli.client(),
        environment,
        address: await context.cli.address(),
        intervalMs,
        printer: `${context.request} -1`,
        poll: async () => {
          const view = await readView(given, context);
          return { text: monText(view, options), atMs: view.atMs };
        },
      });
      return EXIT.ok;
    }
    const view = await readView(given, context);
    const output = outputOf(view, { format, options, given, context });
    const file = given.value("asHtml") ?? given.value("outputTo");
    if (file !== null) await replacePublicFile(file, output, environment);
    else if (format === "text" && output !== "") context.cli.printText(output);
    else environment.write(output);
    return EXIT.ok;
  },
};

function isList(given: Given): boolean {
  return given.value("include") === "list" || given.value("exclude") === "list";
}

function formatOf(given: Given): Format {
  const word = given.value("outputAs");
  if (given.has("asXml")) return "xml";
  if (given.has("asHtml") || given.has("webCgi")) return "html";
  switch (word) {
    case null:
    case "console":
    case "text":
      return "text";
    case "xml":
    case "html":
    case "json":
      return word;
    default: {
      const known = "console, text, xml, html or json";
      throw new CommandFailure(EXIT.usage, `--output-as=${word}: expected ${known}`);
    }
  }
}

function intervalOf(given: Given): number {
  const text = given.value("interval");
  if (text === null) return INTERVAL_MS;
  const parsed = parseTimeMs(text);
  if (parsed !== null && parsed >= 0) return Math.max(parsed, INTERVAL_MS_MIN);
  throw new CommandFailure(EXIT.usage, `Invalid value for -i: ${text}. Expected a time such as 5s`);
}

function optionsOf(given: Given, format: Format): MonOptions {
  const shown = chooseSections(changesOf(given), { full: format === "xml" });
  if ("unknown" in shown) {
    const known = SECTION_NAMES.join(", ");
    throw new CommandFailure(EXIT.usage, `no section ${shown.unknown}. Valid sections: ${known}`);
  }
  return {
    ...shown,
    byNode: given.has("byNode"),
    inactive: given.has("inactive"),
    detail: given.has("detail"),
    brief: given.has("brief"),
    timing: given.has("timing"),
    ...LOCAL_TIMES,
  };
}

const ADDED: Readonly<Partial<Record<string, string>>> = {
  failCounts: "failcounts",
  operations: "operations",
  timing: "operations",
  attributes: "attributes",
  tickets: "tickets",
};
const DROPPED: Readonly<Partial<Record<string, string>>> = {
  hideHeaders: "summary",
  quiet: "times",
};

/** Returns the sections that each flag adds or removes, in command-line order. */
function changesOf(given: Given): SectionChange[] {
  return given.all.flatMap(({ name, value }): SectionChange[] => {
    if (name === "fencing") return fencingChange(value ?? "2");
    const bans = value === null ? "bans" : `bans:${value}`;
    const added = name === "include" ? value : name === "bans" ? bans : ADDED[name];
    const dropped = name === "exclude" ? value : DROPPED[name];
    return [
      ...(added == null ? [] : [{ adds: true, names: added }]),
      ...(dropped == null ? [] : [{ adds: false, names: dropped }]),
    ];
  });
}

function fencingChange(level: string): SectionChange[] {
  switch (level) {
    case "0":
      return [{ adds: false, names: "fencing" }];
    case "1":
      return [
        { adds: false, names: "fencing" },
        { adds: true, names: "fencing-failed,fencing-pending" },
      ];
    case "2":
    case "3":
      return [{ adds: true, names: "fencing" }];
    default:
      throw new CommandFailure(EXIT.usage, "Fence history must be 0-3");
  }
}

async function readView(given: Given, context: ToolContext): Promise<MonView> {
  const [node, resource] = [given.value("node"), given.value("resource")];
  return selected(await readMonView(context), { node, resource, keepsIdle: given.has("byNode") });
}

interface Output {
  readonly format: Format;
  readonly options: MonOptions;
  readonly given: Given;
  readonly context: ToolContext;
}

function runDaemon(output: Output): Promise<number> {
  const { format, given, context } = output;
  const file = given.value("asHtml") ?? given.value("outputTo") ?? "-";
  if (file === "-") throw new CommandFailure(EXIT.usage, "--daemonize needs --output-to=FILE");
  const renderFailure = (reason: string): string => {
    const text = `The cluster status is unknown: ${reason}\n`;
    if (format === "xml") return pacemakerResult(context.request, [], EXIT.error);
    if (format === "json") return `${JSON.stringify({ error: reason })}\n`;
    return format === "html" ? pageOf(text, given) : text;
  };
  const render = async (): Promise<string> => outputOf(await readView(given, context), output);
  const [pidFile, intervalMs] = [given.value("pidFile"), intervalOf(given)];
  return daemonize({ file, pidFile, intervalMs, render, renderFailure }, context);
}

function outputOf(view: MonView, { format, options, given, context }: Output): string {
  switch (format) {
    case "text":
      return monText(view, options);
    case "xml": {
      const allowed = allowedAttributes(context.cli.environment.env);
      const content = monElements(view, { ...options, ...allowed });
      return given.has("asXml")
        ? legacyMonResult(content)
        : pacemakerResult(context.request, content);
    }
    case "json": {
      const moves = movesInForce(view.cib.root);
      const status = view.live === null ? dataOf(view) : withDeviceChecks(view.live);
      return `${JSON.stringify({ ...status, moves }, null, 2)}\n`;
    }
    case "html":
      return pageOf(monText(view, options), given);
  }
}

function pageOf(text: string, given: Given): string {
  const page = htmlPage(text, {
    title: given.value("title") ?? "Cluster Status",
    stylesheet: given.value("stylesheet"),
    reload: given.has("interval") ? Math.ceil(intervalOf(given) / 1_000) : null,
  });
  return given.has("cgi") || given.has("webCgi") ? `Content-Type: text/html\n\n${page}` : page;
}

type FileStatus = Pick<
  ClusterStatus,
  "atMs" | "dc" | "haveQuorum" | "cibVersion" | "failedOperations" | "failCounts" | "resources"
> & { readonly nodes: readonly Record<string, unknown>[] };

/** Returns the subset of `quorate status --output-as json` that can be derived from a CIB file. */
function dataOf(view: MonView): FileStatus {
  const { failedOperations, failCounts } = view.state;
  return {
    atMs: view.atMs,
    dc: view.dc?.name ?? null,
    haveQuorum: view.haveQuorum,
    cibVersion: view.cib.version,
    nodes: view.nodes.map(({ words, ...node }) => ({ ...node, state: words })),
    resources: view.resources,
    failedOperations,
    failCounts,
  };
}

/**
 * Prints the one-line status. Errors are printed to standard output too, because Nagios does not
 * read standard error.
 */
async function printSimple(given: Given, context: ToolContext): Promise<number> {
  const { cli } = context;
  try {
    const { line, exitCode } = simpleStatus(await readView(given, context));
    cli.print(line);
    return exitCode;
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    cli.printLine(`CLUSTER CRIT: Connection to cluster failed: ${why}`);
    return NAGIOS.critical;
  }
}
