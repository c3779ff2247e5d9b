/** Implements `--list-options` of `crm_attribute` and `crm_resource`. */
import { CommandFailure, EXIT } from "@quorate/cli";
import { wantsXml, writeResult } from "../output.ts";
import { pacemakerRaw } from "../pacemaker-result.ts";
import type { FlagValues, ToolContext } from "../tool.ts";
import { type DescribedParameter, metadataLines } from "./metadata-xml.ts";
import { OPTION_LISTS, type OptionListName } from "./option-lists.ts";

/** `known` names the lists that the calling tool offers. */
export async function listOptions(
  known: readonly OptionListName[],
  given: FlagValues<"listOptions" | "outputAs" | "outputTo">,
  context: ToolContext,
): Promise<number> {
  const asked = given.value("listOptions");
  const name = known.find((one) => one === asked);
  if (name === undefined) {
    throw new CommandFailure(EXIT.usage, `--list-options=${asked}: expected ${known.join(" or ")}`);
  }
  const list = OPTION_LISTS[name]();
  const output = wantsXml(given)
    ? pacemakerRaw(context.request, metadataLines(list))
    : [`${list.about}\n`, ...list.parameters.map(parameterText)].join("\n");
  return writeResult(given, context, output);
}

function parameterText({
  name,
  about,
  type,
  choices = [],
  byDefault = null,
}: DescribedParameter): string {
  const values = choices.length === 0 ? type : choices.join(", ");
  const usual = byDefault === null ? "" : ` (default: ${byDefault})`;
  return `  * ${name}: ${about}\n    * Values: ${values}${usual}\n`;
}
