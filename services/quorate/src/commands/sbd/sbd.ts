/** `quorate sbd create|list|test`: works on this machine's disks, and needs no running cluster. */
import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputAs,
  type OutputOption,
  withOutputAs,
} from "@quorate/cli";
import {
  type DiskOutcome,
  SBD_DEFAULT_TIMEOUTS,
  createDisk,
  inspectContent,
  listDisk,
  testMailbox,
} from "@quorate/fencing-gateway";
import { type Command, InvalidArgumentError } from "commander";
import { diskJson, diskLines, listingJson, listingLines } from "../../output/render-sbd.ts";
import { onEachDevice, sbdDevices } from "./sbd-devices.ts";

interface CreateOptions {
  readonly outputAs: OutputAs;
  readonly force?: boolean;
  readonly watchdogTimeout: number;
  readonly msgwait?: number;
}

interface TestOptions {
  readonly outputAs: OutputAs;
  readonly device?: readonly string[];
  readonly timeout: number;
}

const SECONDS_MAX = 3_600;
const TEST_SECONDS = 10;

export function addSbdCommands(program: Command, cli: Cli): void {
  const sbd = program.command("sbd").description("prepare and check shared disks for SBD fencing");
  withOutputAs(sbd.command("create <device...>"))
    .description("write an SBD header and empty slots to one to three shared disks")
    .option(
      "--msgwait <seconds>",
      "least wait after a message (default: 2 watchdog timeouts)",
      seconds,
    )
    .option(
      "--watchdog-timeout <seconds>",
      "the watchdog timeout that the header records for the sbd tool and quorate import",
      seconds,
      SBD_DEFAULT_TIMEOUTS.watchdog,
    )
    .option("--force", "overwrite a disk that is not empty")
    .action(cli.action((paths: string[], options: CreateOptions) => create(cli, paths, options)));
  withOutputAs(sbd.command("list [device...]"))
    .description("show the header, slots and messages; default: watchdog.sbdDevices")
    .addHelpText("after", "\nExit codes: 0 all devices are readable, 1 otherwise.")
    .action(cli.action((paths: string[], options: OutputOption) => list(cli, paths, options)));
  withOutputAs(sbd.command("test <node>"))
    .description("send a harmless message, and wait until the node has read it")
    .option("--device <device...>", "the disks to use; default: watchdog.sbdDevices")
    .option("--timeout <seconds>", "how long to wait for the node", seconds, TEST_SECONDS)
    .addHelpText("after", "\nExit codes: 0 the node answered on all devices, 1 otherwise.")
    .action(cli.action((node: string, options: TestOptions) => test(cli, node, options)));
}

async function create(cli: Cli, given: readonly string[], options: CreateOptions): Promise<number> {
  const { watchdogTimeout: watchdog, msgwait = 2 * watchdog, force = false } = options;
  if (msgwait <= watchdog) {
    const message = `--msgwait must be longer than the watchdog timeout of ${watchdog} s`;
    throw new CommandFailure(EXIT.usage, message);
  }
  const paths = await sbdDevices(cli, given);
  const contents = requireAll(await onEachDevice(paths, inspectContent), "Nothing was written");
  const used = contents.flatMap((content, at) =>
    content === "empty" ? [] : `${paths[at]} ${CONTENTS[content]}`,
  );
  if (used.length > 0 && !force) {
    const message = `${used.join("; ")}. Nothing was written. To overwrite, add --force`;
    throw new CommandFailure(EXIT.exists, message);
  }
  const timeouts = { ...SBD_DEFAULT_TIMEOUTS, watchdog, msgwait };
  const created = await onEachDevice(paths, (path) =>
    createDisk(path, { uuid: randomUUID(), timeouts }),
  );
  const disks = requireAll(created, "Fix the device, then repeat the command with --force");
  if (options.outputAs === "json") cli.printJson({ devices: disks.map(diskJson) });
  else cli.printText([...disks.flatMap(diskLines), "", NEXT_STEP].join("\n"));
  return EXIT.ok;
}

const CONTENTS = {
  sbd: "is an SBD device already, and nodes may be watching it",
  other: "holds other data",
} as const;
const NEXT_STEP = "Next, set watchdog.device and watchdog.sbdDevices on every node.";

async function list(cli: Cli, given: readonly string[], options: OutputOption): Promise<number> {
  const paths = await sbdDevices(cli, given);
  const outcomes = await onEachDevice(paths, listDisk);
  if (options.outputAs === "json") {
    const devices = outcomes.map((one, at) =>
      one.ok ? listingJson(one.value) : { path: paths[at], error: one.error.message },
    );
    cli.printJson({ devices });
  } else {
    const texts = outcomes.flatMap((one) => (one.ok ? listingLines(one.value).join("\n") : []));
    if (texts.length > 0) cli.printText(texts.join("\n\n"));
    printErrors(cli, outcomes);
  }
  return outcomes.every(({ ok }) => ok) ? EXIT.ok : EXIT.error;
}

async function test(cli: Cli, node: string, options: TestOptions): Promise<number> {
  const paths = await sbdDevices(cli, options.device ?? []);
  const message = { node, from: hostname(), timeoutMs: options.timeout * 1_000 };
  const outcomes = await onEachDevice(paths, (path) => testMailbox(path, message));
  const devices = outcomes.map((one, at) => ({
    path: paths[at]!,
    answeredMs: one.ok ? Math.round(one.value) : null,
    error: one.ok ? null : one.error.message,
  }));
  if (options.outputAs === "json") cli.printJson({ node, devices });
  else {
    for (const { path, answeredMs } of devices) {
      if (answeredMs !== null) cli.printLine(`${path}: ${node} answered in ${answeredMs} ms`);
    }
    printErrors(cli, outcomes);
  }
  return outcomes.every(({ ok }) => ok) ? EXIT.ok : EXIT.error;
}

function requireAll<T>(outcomes: readonly DiskOutcome<T>[], advice: string): readonly T[] {
  const errors = outcomes.flatMap((one) => (one.ok ? [] : one.error.message));
  if (errors.length === 0) return outcomes.flatMap((one) => (one.ok ? [one.value] : []));
  throw new CommandFailure(EXIT.cannotCreate, `${errors.join("; ")}. ${advice}`);
}

function printErrors({ environment }: Cli, outcomes: readonly DiskOutcome<unknown>[]): void {
  for (const one of outcomes) if (!one.ok) environment.writeError(`${one.error.message}\n`);
}

function seconds(text: string): number {
  const value = Number(/^(\d{1,4})s?$/.exec(text)?.[1]);
  if (value >= 1 && value <= SECONDS_MAX) return value;
  throw new InvalidArgumentError(`Give 1 to ${SECONDS_MAX} whole seconds.`);
}
