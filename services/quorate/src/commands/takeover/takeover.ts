/** `quorate takeover`: moves a running cluster from Pacemaker to Quorate, and back. */
import {
  type Cli,
  CommandFailure,
  EXIT,
  collectValues,
  parseSeconds,
  withJsonFailure,
  withOutputAs,
} from "@quorate/cli";
import { type Command, InvalidArgumentError } from "commander";
import { readAddresses } from "../import/import-options.ts";
import type { Handover } from "./handover.ts";

interface Options {
  readonly ssh: string;
  readonly timeout: number;
  readonly address?: readonly string[];
  readonly accept?: readonly string[];
  readonly force?: boolean;
  readonly outputAs: "text" | "json";
  readonly json?: boolean;
}

type Runs = typeof import("./run-takeover.ts");

const SSH = "ssh -o BatchMode=yes -o ConnectTimeout=10 -o ServerAliveInterval=10";
const TIMEOUT_SECONDS = 300;
const REPLAYED_PER_NODE = 50;
const INTERRUPTED =
  "interrupted. If a step has begun, resources do not fail over until you run this command " +
  "again, or `quorate takeover undo`";
const HELP = `
Run it as root on one node; it reaches the others with SSH. After an
interruption, run it again to continue, or run \`quorate takeover undo\`.`;

export function addTakeoverCommands(program: Command, cli: Cli): void {
  const takeover = withSharedOptions(program.command("takeover"))
    .description("take over a running Pacemaker cluster without restarting its resources")
    .option("--accept <id>", "go on in spite of this error of the check; repeatable", collectValues)
    .option("--force", "accept every error that has an id")
    .addHelpText("after", HELP);
  // `takeover` parses the shared options, also those after the name of a subcommand
  const run = (work: Parameters<typeof withHandover>[2]): Promise<number> =>
    withHandover(cli, takeover.opts<Options>(), work);
  takeover.action(
    cli.action((options: Options) =>
      run((runs, handover) => runs.takeOver(cli, handover, options)),
    ),
  );
  withSharedOptions(takeover.command("check"))
    .description("report what would prevent a takeover or differ after it; changes nothing")
    .option("--replay <count>", "pe-input files to replay per node", parseCount, REPLAYED_PER_NODE)
    .addHelpText("after", "\nExit codes: 0 ready, 1 not ready.")
    .action(
      cli.action(({ replay }: { readonly replay: number }) =>
        run((runs, handover) => runs.check(cli, handover, replay)),
      ),
    );
  withSharedOptions(takeover.command("undo"))
    .description("hand the cluster back to Pacemaker without restarting its resources")
    .action(cli.action(() => run((runs, handover) => runs.undo(cli, handover))));
  takeover
    .command("serve", { hidden: true })
    .description("perform the steps of a takeover on this node; started by `quorate takeover`")
    .action(cli.action(async () => (await import("./node/serve.ts")).serve(cli.environment)));
}

function withSharedOptions(command: Command): Command {
  return withOutputAs(command)
    .option("--json", "the same as --output-as json")
    .option("--ssh <command>", "how to run a command as root on another node", SSH)
    .option(
      "--timeout <seconds>",
      "limit of each wait for a cluster",
      parseSeconds,
      TIMEOUT_SECONDS,
    )
    .option(
      "--address <node=address>",
      "a node's address, if corosync.conf and DNS do not have it",
      collectValues,
    );
}

function withHandover(
  cli: Cli,
  options: Options,
  work: (runs: Runs, handover: Handover) => Promise<number>,
): Promise<number> {
  const isJson = options.json === true || options.outputAs === "json";
  return withJsonFailure(cli, isJson ? "json" : "text", async () => {
    readAddresses(options.address ?? [], "--address");
    if (options.ssh.trim() === "") throw new CommandFailure(EXIT.usage, "--ssh expects a command");
    if (process.getuid?.() !== 0) throw new CommandFailure(EXIT.usage, "run this command as root");
    // Imported lazily: slow to load
    const runs = await import("./run-takeover.ts");
    const handover = new (await import("./handover.ts")).Handover(cli, { ...options, isJson });
    let isInterrupted = false;
    const stopListening = cli.environment.onInterrupt(() => {
      isInterrupted = true;
      handover.close();
    });
    try {
      return await work(runs, handover);
    } catch (error) {
      if (!(error instanceof CommandFailure)) throw error;
      if (isInterrupted) throw new CommandFailure(EXIT.interrupted, INTERRUPTED);
      throw new CommandFailure(error.exit, handover.hide(error.message));
    } finally {
      stopListening();
      handover.close();
    }
  });
}

function parseCount(text: string): number {
  if (/^\d{1,6}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("expected a whole number, such as 50");
}
