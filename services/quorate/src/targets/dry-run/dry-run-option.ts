/** Implements `--dry-run` by running the same command against an in-memory copy of the cluster. */
import type { Command } from "commander";
import {
  type Cli,
  EXIT,
  type OutputAs,
  fetchCib,
  reportChange,
  withChangeFormat,
  writeWarnings,
} from "@quorate/cli";
import { effectOf } from "@quorate/policy-engine";
import { effectJson, effectLines } from "../../output/render-effect.ts";
import { inMemoryCluster } from "./in-memory-cluster.ts";

interface DryRunOptions {
  readonly dryRun?: boolean;
  readonly outputAs?: OutputAs;
}

/** Additional output of a command's dry run. */
export interface Preview {
  /** Lines to print before and after the effect on resources. */
  readonly before: readonly string[];
  readonly after: readonly string[];
  /** The same for `--output-as json`. */
  readonly facts: object;
}

const NO_PREVIEW: Preview = { before: [], after: [], facts: {} };

/**
 * Registers the function `change` as the command's action and adds `--dry-run`. The function must
 * use only the `cli` argument that it receives, or a dry run would change the real cluster.
 */
export function addChange<Args extends readonly unknown[]>(
  cli: Cli,
  command: Command,
  change: (cli: Cli, ...args: Args) => Promise<number>,
  preview: (cli: Cli, ...args: NoInfer<Args>) => Promise<Preview> = async () => NO_PREVIEW,
): void {
  withChangeFormat(cli, command)
    .option("--dry-run", "show what the cluster would do, without changing anything")
    .action(
      cli.action((...args: Args) => {
        const { dryRun = false, outputAs = "text" } = command.opts<DryRunOptions>();
        const work = (on: Cli): Promise<number> => change(on, ...args);
        return reportChange(cli, { dryRun, outputAs }, async (on) =>
          dryRun ? tryChange(cli, outputAs, work, await preview(cli, ...args)) : work(on),
        );
      }),
    );
}

async function tryChange(
  cli: Cli,
  outputAs: OutputAs,
  change: (cli: Cli) => Promise<number>,
  preview: Preview,
): Promise<number> {
  const real = await cli.client();
  const before = await fetchCib(real, { withFacts: true });
  const nowMs = cli.environment.wallMs();
  const tried = inMemoryCluster(real, before, nowMs);
  const say = (): void => {};
  const silent = { print: say, printText: say, printLine: say, printJson: say };
  const exit = await change({ ...cli, ...silent, client: async () => tried.client });
  if (exit !== EXIT.ok) return exit;
  await real.cibCheck(tried.changes);
  const effect = effectOf(before, tried.simulated, nowMs);
  if (outputAs === "json") {
    cli.printJson({ ...effectJson(effect, nowMs), ...preview.facts });
    return EXIT.ok;
  }
  const changes = effectLines(effect, nowMs);
  const lead = preview.before.length === 0 ? "nothing would change: " : "";
  const effects = changes.length === 0 ? [`${lead}all resources stay where they are`] : changes;
  for (const line of [...preview.before, ...effects, ...preview.after]) cli.printLine(line);
  writeWarnings(cli, effect.warnings);
  return EXIT.ok;
}
