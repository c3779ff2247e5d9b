/** `quorate drill`: has the cluster really fence each node, and try each service on each node. */
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  addChangeAction,
  withOutputAs,
} from "@quorate/cli";
import type { Command } from "commander";
import { confirm } from "../../output/confirm.ts";
import { renderDrillPlan, renderDrillResults } from "../../output/render-drill.ts";
import { warnBeforeRun } from "../../targets/replicated-copies.ts";
import { followRun } from "./follow-run.ts";
import { type RunFlags, addRunControls, timesOf, withRunFlags } from "./run-controls.ts";

interface DrillFlags extends RunFlags {
  readonly yes?: true;
}

const DRILL_HELP = `
Each node in turn is drained, switched off and on by its fence devices, and then
runs each service that it may inherit. The drill halts at the first failure. It
continues if this command or this node goes away.`;

export function addDrillCommands(program: Command, cli: Cli): void {
  const drill = program
    .command("drill")
    .description("prove the failover: really fence each node, and start each service on each");
  const start = drill
    .command("start", { isDefault: true })
    .description("say what will be interrupted, ask, and run the drill (the default)")
    .option("--yes", "do not ask")
    .addHelpText("after", DRILL_HELP);
  addChangeAction(cli, withRunFlags(start), startDrill);
  addRunControls(drill, cli);
  const results = drill
    .command("results")
    .description("show what drills have proven; exit with 1 if one has found a fault");
  withOutputAs(results).action(cli.action((flags: ResultFlags) => showResults(cli, flags)));
  const clear = drill
    .command("clear")
    .description("allow fencing through plugs that were found miswired, once they are right")
    .argument("<node...>", "the nodes whose cabling you have corrected");
  addChangeAction(cli, clear, clearQuarantine);
}

async function startDrill(cli: Cli, flags: DrillFlags): Promise<number> {
  const client = await cli.client();
  const request = { kind: "drill", ...timesOf(flags) } as const;
  const plan = await client.planRun(request);
  const nodes = await client.getDrills();
  cli.note({ plan, nodes });
  if (plan.obstacles.length > 0) {
    const refusal = flags.dryRun ? "the drill would be refused:" : "the drill was not started:";
    throw new CommandFailure(EXIT.unsafe, [refusal, ...plan.obstacles].join("\n  "));
  }
  for (const line of renderDrillPlan(plan, nodes)) cli.printLine(line);
  await warnBeforeRun(cli);
  if (flags.dryRun) {
    cli.printLine("Nothing was changed (--dry-run).");
    return EXIT.ok;
  }
  if (flags.yes !== true) await confirm(cli, "Start the drill?");
  const run = await client.startRun({ ...request, by: cli.environment.user });
  cli.printLine("Started. To see it from any node: `quorate drill status --follow`");
  cli.note({ run });
  if (flags.detach) return EXIT.ok;
  const exit = await followRun(cli, run);
  if (exit === EXIT.interrupted) return exit;
  for (const line of renderDrillResults(await client.getDrills(), Date.now())) cli.printLine(line);
  return exit;
}

interface ResultFlags {
  readonly outputAs: OutputAs;
}

async function showResults(cli: Cli, { outputAs }: ResultFlags): Promise<number> {
  const nodes = await (await cli.client()).getDrills();
  if (outputAs === "json") cli.printJson({ nodes });
  else for (const line of renderDrillResults(nodes, Date.now())) cli.printLine(line);
  const hasFault = nodes.some(
    ({ quarantine, levels, starts }) =>
      quarantine !== "" || [...levels, ...starts].some(({ failure }) => failure !== ""),
  );
  return hasFault ? EXIT.error : EXIT.ok;
}

async function clearQuarantine(cli: Cli, nodes: readonly string[]): Promise<number> {
  await (await cli.client()).clearQuarantine({ nodes, by: cli.environment.user });
  cli.printLine(`The fence devices may fence ${nodes.join(", ")} again.`);
  cli.printLine("To prove it: `quorate drill resume` if the drill has halted, or `quorate drill`");
  return EXIT.ok;
}
