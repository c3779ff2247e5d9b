/** The options of `quorate database create`, and the checks that need no cluster. */
import { isIP } from "node:net";
import { CommandFailure, EXIT } from "@quorate/cli";
import { type Command, InvalidArgumentError, Option } from "commander";
import { type WorkFlags, withWorkFlags } from "./start-work.ts";

export interface CreateFlags extends WorkFlags {
  readonly address: { readonly address: string; readonly prefix: number | null };
  readonly readAddress?: CreateFlags["address"];
  readonly adopt?: string;
  readonly from?: string;
  readonly major?: string;
  readonly port?: number;
  readonly locale?: string;
  readonly passwordStdin?: true;
  readonly asynchronous?: true;
  readonly rewind: boolean;
}

const NAME = /^[a-z][a-z0-9_-]{0,39}$/;
const RESERVED = /^(?:pg_|postgres$|template[01]$|public$|none$|quorate_replication$)/;

export function withCreateFlags(command: Command): Command {
  const forNew = (flags: string, description: string): Option =>
    new Option(flags, description).conflicts("adopt");
  command
    .requiredOption("--address <ip/prefix>", "the floating address of the primary", parseAddress)
    .option("--read-address <ip>", "a floating address at a current standby", parseAddress)
    .option("--adopt <version/name>", "keep this running server, such as 15/main", parseCluster)
    .option("--from <node>", "the node of that server, or of the first primary")
    .addOption(forNew("--major <version>", "PostgreSQL's version (default: the newest installed)"))
    .addOption(forNew("--port <number>", "the port (default: 5432)").argParser(parsePort))
    .addOption(forNew("--locale <name>", "the locale (default: C.UTF-8)"))
    .addOption(forNew("--password-stdin", "read the role's password, instead of generating it"))
    .option("--asynchronous", "let commits wait for no standby; a failover can then lose some")
    .option("--no-rewind", "copy a former primary in full, and keep its data");
  return withWorkFlags(command);
}

export function checkCreateInput(name: string, { adopt, from }: CreateFlags): void {
  const usage = (message: string): never => {
    throw new CommandFailure(EXIT.usage, message);
  };
  if (!NAME.test(name))
    usage(
      "the name must begin with a letter, and have up to 40 lowercase letters, digits, - and _",
    );
  if (adopt === undefined && RESERVED.test(name)) usage(`PostgreSQL reserves the name ${name}`);
  if (adopt !== undefined && from === undefined)
    usage("--adopt needs --from NODE: the data of that node becomes the database");
}

function parseAddress(text: string): CreateFlags["address"] {
  const [, address = "", prefix] = /^([\da-fA-F.:]+)(?:\/([1-9]\d{0,2}))?$/.exec(text) ?? [];
  const bits = { 4: 32, 6: 128 }[isIP(address)];
  if (bits === undefined || Number(prefix ?? 0) >= bits)
    throw new InvalidArgumentError("An address looks like 10.0.0.100/24.");
  return { address, prefix: prefix === undefined ? null : Number(prefix) };
}

function parseCluster(text: string): string {
  if (/^\d+\/\w[\w.-]*$/.test(text)) return text;
  throw new InvalidArgumentError("Name it as pg_lsclusters does, such as 15/main.");
}

function parsePort(text: string): number {
  if (/^\d+$/.test(text) && Number(text) >= 1_024 && Number(text) <= 65_535) return Number(text);
  throw new InvalidArgumentError("The port must be between 1024 and 65535.");
}
