/** `quorate secret`: manages the secrets that all nodes share. No command prints a value. */
import {
  type Cli,
  CommandFailure,
  EXIT,
  type OutputOption,
  addChangeAction,
  addQueryAction,
  fetchCib,
  readSecretInput,
  writeWarnings,
} from "@quorate/cli";
import type { SecretInfo } from "@quorate/client";
import { isQuorateError, secretNameProblem, secretValueProblem } from "@quorate/core";
import { canBeChecked, fenceDevices } from "@quorate/fencing-gateway";
import { localTimeText } from "@quorate/terminal";
import type { Command } from "commander";
import { alignColumns } from "../../output/align-columns.ts";

const NAMES = new Intl.ListFormat("en-GB");

export function addSecretCommands(program: Command, cli: Cli): void {
  const secret = program
    .command("secret")
    .description("share the passwords that `secret:NAME` stands for");
  const setting = secret
    .command("set <name>")
    .description("store a secret on all nodes; asks for it, or reads standard input")
    .option("--dry-run", "say whether the secret would change, but change nothing")
    // The parser's own error would repeat a value that was given as an argument
    .allowExcessArguments();
  addChangeAction(cli, setting, (on, name: string, options: { dryRun?: true }) =>
    set(on, name, { ...options, hasValueArgument: setting.args.length > 1 }),
  );
  const listing = secret
    .command("list")
    .description("list the secrets, what uses them, and which nodes lack them");
  addQueryAction(cli, listing, list);
  const removal = secret
    .command("remove <name>")
    .description("remove a secret from all nodes")
    .option("--force", "even if a fence device or resource uses it");
  addChangeAction(cli, removal, remove);
}

async function set(
  cli: Cli,
  name: string,
  { dryRun, hasValueArgument }: { readonly dryRun?: true; readonly hasValueArgument: boolean },
): Promise<number> {
  const misuse = hasValueArgument
    ? "a secret is never an argument, which other users can see. Give only its name, " +
      "then type the value or pipe it in"
    : secretNameProblem(name);
  if (misuse !== null) throw new CommandFailure(EXIT.usage, misuse);
  const client = await cli.client();
  // A refusal should come before the user has typed the value
  if (cli.environment.askHidden !== undefined) await client.listSecrets();
  const value = await readSecretInput(cli.environment, `Value of ${name}: `);
  const problem = secretValueProblem(value);
  if (problem !== null) throw new CommandFailure(EXIT.badData, `${problem}. Nothing was changed`);
  const request = { name, value, by: cli.environment.user };
  if (dryRun) {
    const changed = await client.wouldSetSecret(request);
    cli.printLine(`${name}: ${changed ? "would be set" : "unchanged"}`);
    cli.note({ name, changed });
    return EXIT.ok;
  }
  const secret = await client.setSecret(request);
  const { differentLocalOn, lacking, isChanged } = secret;
  cli.printLine(`${name}: ${isChanged ? "" : "unchanged; "}${spreadText(secret)}`);
  cli.note({ ...secretJson(secret), differentLocalOn, changed: isChanged });
  if (differentLocalOn.length > 0) {
    const nodes = NAMES.format(differentLocalOn);
    cli.printLine(`It overrides the local secret on ${nodes}, which has another value.`);
  }
  writeWarnings(cli, [
    ...lacking.map(({ node, why }) => `${node} does not have it yet: ${why}`),
    ...(value === value.trim() ? [] : ["the value begins or ends with a space, which is kept"]),
  ]);
  await checkDevices(cli, secret);
  return EXIT.ok;
}

/** Reads the power status with the new value. The secret is stored, so a failure only warns. */
async function checkDevices(cli: Cli, { usedBy }: SecretInfo): Promise<void> {
  if (usedBy.length === 0) return;
  const client = await cli.client();
  const failedDevices: string[] = [];
  try {
    const devices = fenceDevices((await fetchCib(client)).root).filter(canBeChecked);
    for (const { id } of devices.filter((device) => usedBy.includes(device.id))) {
      const proofs = await client.rehearseFencing({ device: id });
      const failure = proofs.find(({ isProven, gateway }) => !isProven && gateway !== null);
      if (failure !== undefined) {
        failedDevices.push(id);
        writeWarnings(cli, [`the fence device ${id} fails with this value: ${failure.detail}`]);
      } else if (proofs.some(({ isProven }) => isProven))
        cli.printLine(`The fence device ${id} answers with it.`);
    }
    cli.note({ failedDevices });
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    writeWarnings(cli, [
      `cannot test the devices: ${error.message}. Run \`quorate fence rehearse\``,
    ]);
  }
}

function spreadText({ storedOn, unreachable }: SecretInfo): string {
  const stored = `stored on ${storedOn.length === 0 ? "no node yet" : NAMES.format(storedOn)}`;
  if (unreachable.length === 0) return stored;
  const later = unreachable.length === 1 ? "gets it when it returns" : "get it when they return";
  return `${stored}; ${NAMES.format(unreachable)} ${later}`;
}

async function list(cli: Cli, { outputAs }: OutputOption): Promise<number> {
  const secrets = await (await cli.client()).listSecrets();
  if (outputAs === "json") cli.printJson(secrets.map(secretJson));
  else if (secrets.length === 0)
    cli.printText("There are no shared secrets. Add one with `quorate secret set NAME`.");
  else for (const line of listLines(secrets)) cli.printLine(line);
  return EXIT.ok;
}

function listLines(secrets: readonly SecretInfo[]): readonly string[] {
  const rows = secrets.map(({ name, setAtMs, setBy, usedBy }) => [
    name,
    localTimeText(setAtMs),
    setBy,
    usedBy.join(", ") || "-",
  ]);
  const unreachable = NAMES.format(new Set(secrets.flatMap((one) => one.unreachable)));
  return [
    ...alignColumns([["NAME", "SET", "BY", "USED BY"], ...rows]),
    ...secrets.flatMap(({ name, lacking }) =>
      lacking.map(({ node, why }) => `${node} lacks the current version of ${name}: ${why}`),
    ),
    ...(unreachable === "" ? [] : [`Unreachable, and updated on return: ${unreachable}`]),
  ];
}

function secretJson(secret: SecretInfo): Record<string, unknown> {
  const { name, setBy, setAtMs, usedBy, storedOn, lacking, unreachable } = secret;
  const setAt = new Date(setAtMs).toISOString();
  return { name, setBy, setAt, usedBy, storedOn, lacking, unreachable };
}

async function remove(cli: Cli, name: string, options: { force?: true }): Promise<number> {
  const request = { name, force: options.force === true, by: cli.environment.user };
  const { usedBy, localOn, unreachable } = await (await cli.client()).removeSecret(request);
  cli.printLine(`Removed the secret ${name}.`);
  cli.note({ name, usedBy, localOn, unreachable });
  if (localOn.length > 0)
    cli.printLine(`A local secret of this name takes over on ${NAMES.format(localOn)}.`);
  if (unreachable.length > 0)
    cli.printLine(`The copy on ${NAMES.format(unreachable)} is removed on return.`);
  if (usedBy.length > 0) {
    const users = NAMES.format(usedBy);
    writeWarnings(cli, [`${users} cannot start or fence on a node without a local secret ${name}`]);
  }
  return EXIT.ok;
}
