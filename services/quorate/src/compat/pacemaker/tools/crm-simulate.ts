/** `crm_simulate`: forwards its flags to `quorate simulate`. */
import { EXIT, fetchCib, readCibFile } from "@quorate/cli";
import { localTimeText } from "@quorate/terminal";
import { Command } from "commander";
import { addSimulateCommand } from "../simulate/simulate-command.ts";
import { stateLines } from "../simulate/state-lines.ts";
import { readState } from "@quorate/scheduler";
import { generalFlags } from "../common-flags.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  refused,
  works,
} from "../tool.ts";

const PROFILE =
  "time each file in a loop: for f in DIR/*.xml; do time crm_simulate -R -Q -x $f; done";

const FLAGS = {
  run: works("-R, --run", "show what the cluster would do"),
  simulate: works("-S, --simulate", "simulate the transition and show the resulting state"),
  inPlace: works("-X, --in-place", "like -S, and write the result back to the input file"),
  attributes: works("-A, --show-attrs", "show the attributes of the nodes"),
  failCounts: works("-c, --show-failcounts", "show the fail counts"),
  scores: differs(
    "-s, --show-scores",
    "show the scores",
    "each score is shown with its components",
  ),
  utilization: works("-U, --show-utilization", "show node capacity and resource utilization"),
  nodeUp: works("-u, --node-up=NODE", "simulate this node coming online"),
  nodeDown: works("-d, --node-down=NODE", "simulate this node leaving cleanly"),
  nodeFail: works("-f, --node-fail=NODE", "simulate this node failing"),
  inject: works("-i, --op-inject=OPSPEC", "inject this operation result"),
  fail: works("-F, --op-fail=OPSPEC", "fail this operation when it runs"),
  date: works("-t, --set-datetime=DATETIME", "simulate at this time"),
  quorum: works("-q, --quorum=QUORUM", "simulate having or lacking quorum"),
  grant: works("-g, --ticket-grant=TICKET", "simulate granting this ticket"),
  revoke: works("-r, --ticket-revoke=TICKET", "simulate revoking this ticket"),
  standby: works("-b, --ticket-standby=TICKET", "simulate putting this ticket in standby"),
  activate: works("-e, --ticket-activate=TICKET", "simulate activating this ticket"),
  saveInput: works("-I, --save-input=FILE", "save the scheduler's input CIB"),
  saveOutput: works("-O, --save-output=FILE", "save the resulting CIB"),
  saveGraph: works("-G, --save-graph=FILE", "save the transition graph as XML"),
  saveDot: works("-D, --save-dotfile=FILE", "save the transition graph for graphviz"),
  live: works("-L, --live-check", "use the live CIB"),
  file: works("-x, --xml-file=FILE", "read the CIB from this file"),
  pipe: works("-p, --xml-pipe", "read the CIB from standard input"),
  quiet: works("-Q, --quiet", "omit the cluster state before and after"),
  pending: differs("-j, --pending", "show pending operations", "they are always shown"),
  outputAs: differs(
    "--output-as=FORMAT",
    "output format: text, xml or json",
    "in XML, failed operations have no call id",
  ),
  allActions: refused(
    "-a, --all-actions",
    "include actions that are not required",
    "`quorate why RESOURCE` explains a missing action",
  ),
  profile: refused("-P, --profile=DIR", "time all files of a directory", PROFILE),
  repeat: refused("-N, --repeat=N", "for --profile", PROFILE),
  watchdog: refused(
    "-w, --watchdog=DEVICE",
    "simulate having a watchdog",
    "quorate simulate --set-option have-watchdog=true",
  ),
  outputTo: refused("--output-to=FILE", "write the output to this file", "redirect the output"),
  textFancy: differs("--text-fancy", "more highly formatted text", "it has no effect"),
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

/** Flags that are not forwarded to `quorate simulate`. */
const OWN: ReadonlySet<string> = new Set(["verbose", "textFancy"]);
/** The hypothetical events. Each flag may be repeated. */
const EVENTS = [
  "nodeUp",
  "nodeDown",
  "nodeFail",
  "inject",
  "fail",
  "grant",
  "revoke",
  "standby",
  "activate",
] as const;

/**
 * The flags that trigger a simulation. If no such flag is given, the tool only shows the current
 * state.
 */
const WORK: readonly (keyof typeof FLAGS)[] = [
  "run",
  "simulate",
  "inPlace",
  "scores",
  "utilization",
  ...EVENTS,
  "date",
  "quorum",
  "saveInput",
  "saveOutput",
  "saveGraph",
  "saveDot",
  "outputAs",
];

const USAGE: Usage<keyof typeof FLAGS> = {
  exclusive: [["live", "file", "pipe"]],
  repeatable: EVENTS,
};

export const CRM_SIMULATE: CrmTool = {
  name: "crm_simulate",
  findsNodes: true,
  about: "Shows what the cluster would do now or after a hypothetical event. Nothing is changed.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context) {
    const { cli } = context;
    context.actsAs("simulate");
    if (!WORK.some((name) => given.has(name))) return printState(given, context);
    const program = new Command("crm_simulate").exitOverride().configureOutput({
      writeOut: (text) => cli.environment.write(text),
      writeErr: (text) => cli.environment.writeError(text),
    });
    addSimulateCommand(program, cli);
    const args = given.all.flatMap(({ name, value }) => {
      const long = /--[a-z-]+/.exec(FLAGS[name].spelling)?.[0] ?? "";
      return OWN.has(name) ? [] : [value === null ? long : `${long}=${value}`];
    });
    await program.parseAsync(["simulate", ...args], { from: "user" });
    return cli.exitCode();
  },
};

async function printState(given: Given, { cli }: ToolContext): Promise<number> {
  const file = given.has("pipe") ? "-" : given.value("file");
  const cib =
    file === null ? await fetchCib(await cli.client()) : (await readCibFile(cli, file)).cib;
  const state = readState(cib, cli.environment.wallMs());
  const options = {
    attributes: given.has("attributes"),
    failCounts: given.has("failCounts"),
    time: localTimeText,
  };
  cli.printText(`${stateLines("Current cluster status", state, options).join("\n")}\n`);
  return EXIT.ok;
}
