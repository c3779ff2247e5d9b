/** Translates option names from Heartbeat 2 and Pacemaker 1 to their current names. Pure. */
import { CLUSTER_OPTION_CHANGES, HEARTBEAT_META_NAMES } from "@quorate/cib";
import { CommandFailure, EXIT } from "@quorate/cli";

export interface NamedOption {
  readonly scope: string;
  readonly name: string;
  /** The value to set, or null if the command sets no value. */
  readonly value: string | null;
}

/**
 * Translates an option from Heartbeat 2 or Pacemaker 1 to its current equivalent.
 * @throws CommandFailure if the option has no current equivalent
 */
export function currentOption<Option extends NamedOption>(
  option: Option,
): Omit<Option, "scope"> & { readonly scope: Option["scope"] | "op_defaults" | "rsc_defaults" } {
  const { scope, name, value } = option;
  if (scope === "rsc_defaults") return { ...option, name: HEARTBEAT_META_NAMES.get(name) ?? name };
  const change = scope === "crm_config" ? CLUSTER_OPTION_CHANGES.get(name) : undefined;
  if (change === undefined) return option;
  const isLost = change.onlyValue !== undefined && value !== null && value !== change.onlyValue;
  if (change.name === null || isLost) {
    const why = change.why === undefined ? "" : `: ${change.why}`;
    throw new CommandFailure(EXIT.usage, `${name} is obsolete and has no effect${why}`);
  }
  const isMoved = change.to !== "crm_config";
  return {
    ...option,
    scope: isMoved ? change.to : scope,
    name: change.name,
    value: value === null ? null : (change.newValue ?? value),
  };
}
