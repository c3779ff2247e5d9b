/** Applies the parameters of a device to the traits of its agent. */
import type { FenceDevice } from "../types.ts";
import type { AgentTraits, AgentVariant } from "./agent-traits.ts";

/**
 * The values that enable a flag. Agents test only whether a flag was given, so even
 * `missing_as_off=false` enables it. Their library drops a flag that has any other value.
 */
export const FLAG_IS_GIVEN: RegExp = /^(?:1|yes|on|true|0|no|off|false)$/i;

/** Returns the traits of the agent when it runs with these parameters. */
export function configuredTraits(
  traits: AgentTraits,
  parameters: FenceDevice["parameters"],
): AgentTraits {
  const applies = ({ parameter, value }: AgentVariant): boolean =>
    Object.entries(parameters).some(
      ([name, text]) => name.replaceAll("-", "_") === parameter && value.test(asAgentReads(text)),
    );
  let configured = traits;
  for (const variant of traits.variants.filter(applies)) {
    configured = { ...configured, ...variant.traits };
  }
  return configured;
}

/** Agents strip the end of each input line, and one pair of quotes around the value. */
function asAgentReads(value: string): string {
  return value.trimEnd().replace(/^"(.*)"$/, "$1");
}
