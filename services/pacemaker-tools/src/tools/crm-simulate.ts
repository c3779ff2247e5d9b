/**
 * `crm_simulate`: what the cluster would do. `quorate simulate` has the same flags, and does it.
 */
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
  differs,
  refused,
  works,
} from "../tool.ts";

const PROFILE =
  "time one file after the other: for f in DIR/*.xml; do time crm_simulate -R -Q -x $f; done";

const FLAGS = {
  run: works("-R, --run", "show what the cluster would do"),
  simulate: works("-S, --simulate", "simulate it too, and show the state after it"),
  inPlace: works("-X, --in-place", "the same, and save the state in the file it came from"),
  attributes: works("-A, --show-attrs", "show the attributes of the nodes"),
  failCounts: works("-c, --show-failcounts", "show the fail counts"),
  scores: differs("-s, --show-scores", "show the scores", "with what each is made of"),
  utilization: works("-U, --show-utilization", "show what nodes offer and resources take"),
  nodeUp: works("-u, --node-up=NODE", "as if this node were there"),
  nodeDown: works("-d, --node-down=NODE", "as if this node had left"),
  nodeFail: works("-f, --node-fail=NODE", "as if this node were lost"),
  inject: works("-i, --op-inject=OPSPEC", "as if this operation had had this result"),
  fail: works("-F, --op-fail=OPSPEC", "let this operation fail when it is carried out"),
  date: works("-t, --set-datetime=DATETIME", "as if it were then"),
  quorum: works("-q, --quorum=QUORUM", "as if the cluster had quorum, or had it not"),
  grant: works("-g, --ticket-grant=TICKET", "as if this ticket were granted"),
  revoke: works("-r, --ticket-revoke=TICKET", "as if this ticket were revoked"),
  standby: works("-b, --ticket-standby=TICKET", "as if this ticket were in standby"),
  activate: works("-e, --ticket-activate=TICKET", "as if this ticket were active"),
  saveInput: works("-I, --save-input=FILE", "save the CIB as it is decided about"),
  saveOutput: works("-O, --save-output=FILE", "save the CIB as it is afterwards"),
  saveGraph: works("-G, --save-graph=FILE", "save the transition graph as XML"),
  saveDot: works("-D, --save-dotfile=FILE", "save the transition graph for graphviz"),
  live: works("-L, --live-check", "start from the CIB of the running cluster"),
  file: works("-x, --xml-file=FILE", "start from this file"),
  pipe: works("-p, --xml-pipe", "start from the CIB on standard input"),
  quiet: works("-Q, --quiet", "leave out the states"),
  pending: differs("-j, --pending", "show pending operations", "they are always shown"),
  outputAs: differs(
    "--output-as=FORMAT",
    "form of the output: text, xml or json",
    "in XML, failed operations have no number of the call",
  ),
  allActions: refused(
    "-a, --all-actions",
    "actions that are not to be done, too",
    "`quorate why RESOURCE` says why something is not done",
  ),
  profile: refused("-P, --profile=DIR", "time all files of a directory", PROFILE),
  repeat: refused("-N, --repeat=N", "for --profile", PROFILE),
  watchdog: refused(
    "-w, --watchdog=DEVICE",
    "as if there were a watchdog",
    "quorate simulate --set-option have-watchdog=true",
  ),
  outputTo: refused("--output-to=FILE", "write it into this file", "redirect the output"),
  textFancy: differs("--text-fancy", "more highly formatted text", "the text is the same"),
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

/** Flags that mean nothing to `quorate simulate`. */
const OWN: ReadonlySet<string> = new Set(["verbose", "textFancy"]);
/** Without one of these it only shows the state. */
const WORK: readonly (keyof typeof FLAGS)[] = [
  "run",
  "simulate",
  "inPlace",
  "scores",
  "utilization",
  "nodeUp",
  "nodeDown",
  "nodeFail",
  "inject",
  "fail",
  "scores",
  "utilization",
  "quorum",
  "grant",
  "revoke",
  "standby",
  "activate",
  "saveInput",
  "saveOutput",
  "saveGraph",
  "saveDot",
  "outputAs",
];

export const CRM_SIMULATE: CrmTool = {
  name: "crm_simulate",
  about: "Shows what the cluster would do now, or if something happened. Nothing is changed.",
  flags: FLAGS,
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
