/**
 * Translates pcs's `config` and `show` subcommands: prints one CIB section in crmsh syntax. Pure.
 */
import { type XmlElement, attribute, child } from "@quorate/cib";
import { type PcsMeaning, calls } from "./subcommand.ts";

export function showSection(root: XmlElement, name: string): PcsMeaning {
  const configuration = child(root, "configuration");
  const section = configuration === null ? null : child(configuration, name);
  const ids = section?.children.flatMap((one) => attribute(one, "id") ?? []) ?? [];
  return calls(...(ids.length === 0 ? [] : [["configure", "show", ...ids]]));
}
