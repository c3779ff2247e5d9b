/**
 * Interprets a command line of pcs 0.12. `readPcsLine` finds the command and checks its options;
 * `planPcsStep` reads every remaining word and computes the result. Neither has an effect, so a
 * line that is refused changes nothing. Source: pcs(8), and the recorded behaviour of pcs in
 * `scripts/pcs-differential`.
 */
import { type XmlElement, equalElements, loadCib } from "@quorate/cib";
import type { Result } from "@quorate/core";
import { type Refusal, orRefusal, promotedMonitorWarnings, refuse } from "@quorate/operations";
import { nearestWordHint } from "../read/keywords.ts";
import { Call, type PcsLine, type Plan, type Step, usageOf, waitSeconds } from "./call.ts";
import { COMMANDS, helpText, wordsAfter } from "./command-table.ts";
import { splitOptions } from "./options.ts";
import type { PcsWorld } from "./world.ts";

/** The version of pcs whose syntax is implemented. Scripts choose their syntax by it. */
const PCS_VERSION = "0.12.0";

export type PcsRequest =
  | { readonly kind: "text"; readonly text: string }
  | { readonly kind: "command"; readonly line: PcsLine; readonly waitSeconds: number };

export function readPcsLine(args: readonly string[]): Result<PcsRequest, Refusal> {
  return orRefusal(() => {
    const { words, options, hasLateForce } = splitOptions(args);
    const length = words.findIndex((word, at) => !wordsAfter(words.slice(0, at)).includes(word));
    const path = length < 0 ? words : words.slice(0, length);
    const rest = words.slice(path.length);
    if (options.has("--version") && !options.has("--full"))
      return { kind: "text", text: `${PCS_VERSION}\n` };
    if (options.has("--help") || (path.length <= 1 && rest[0] === "help"))
      return { kind: "text", text: helpText(path) };
    const name = path.join(" ");
    const command = COMMANDS.get(name) ?? refuseUnknown(path, rest[0]);
    if (typeof command === "string") refuse("usage", `pcs ${name} is not supported: ${command}`);
    const line = { name, command, words: rest, options, hasLateForce };
    const [least = 0, most = Infinity] = command.count ?? [];
    if (most === 0 && rest.length > 0 && wordsAfter(path).length > 0) refuseUnknown(path, rest[0]);
    checkOptions(line);
    if (rest.length < least || rest.length > most) refuse("usage", usageOf(line));
    return { kind: "command", line, waitSeconds: waitSeconds(options.get("--wait")) };
  });
}

function refuseUnknown(path: readonly string[], word: string | undefined): never {
  const known = wordsAfter(path);
  const found = word === undefined ? "" : `, not ${word}`;
  const guess = word === undefined ? "" : nearestWordHint(word, known);
  const name = ["pcs", ...path].join(" ");
  return refuse("usage", `${name} takes one of ${known.join(", ")}${found}${guess}`);
}

function checkOptions(line: PcsLine): void {
  const { name, command, options } = line;
  const allowed = new Set(["-f", "--debug", ...(command.usage.match(/--[a-z-]+/g) ?? [])]);
  if (allowed.has("--promoted")) allowed.add("--master");
  for (const option of options.keys())
    if (!allowed.has(option)) refuse("usage", `${option} is not supported; ${usageOf(line)}`);
  if ((options.get("--output-format") ?? "text") !== "text")
    refuse("usage", "only --output-format=text is supported; `pcs cluster cib` prints XML");
  if (!options.has("-f")) return;
  if (command.needsCluster === true) refuse("usage", `pcs ${name} cannot be used with -f`);
  const live = ["--wait", "--simulate", "--safe", "--no-strict"].find((one) => options.has(one));
  if (live !== undefined) refuse("usage", `${live} cannot be used with -f`);
}

export interface PcsStepResult {
  readonly plan: Plan;
  /** The CIB to store. It is the given CIB itself if nothing changes. */
  readonly root: XmlElement;
  readonly warnings: readonly string[];
}

export interface PcsStepInput {
  readonly root: XmlElement;
  readonly world: PcsWorld;
  /** The `next` of the previous plan. Default: the command's first step. */
  readonly step?: Step | undefined;
}

export function planPcsStep(
  line: PcsLine,
  { root, world, step = line.command.run }: PcsStepInput,
): Result<PcsStepResult, Refusal> {
  return orRefusal(() => {
    const call = new Call(line, root, world);
    const { replacedBy } = line.command;
    if (replacedBy !== undefined) call.older(`\`${line.name}\``, `\`${replacedBy}\``);
    if (line.hasLateForce)
      call.older("`--force` after `--`, where it forces nothing", "it before `--`");
    const plan = step(call);
    const edited = plan.kind === "edit" ? call.draft.toRoot() : root;
    if (equalElements(edited, root)) return { plan, root, warnings: call.warnings };
    const loaded = loadCib(edited);
    if (!loaded.ok) {
      const errors = loaded.error.issues.filter(({ severity }) => severity === "error");
      refuse("invalid", errors.map(({ message }) => message).join("; "));
    }
    const warnings = [...call.warnings, ...promotedMonitorWarnings(root, edited)];
    return { plan, root: edited, warnings };
  });
}
