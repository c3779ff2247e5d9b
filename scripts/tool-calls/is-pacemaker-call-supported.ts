/**
 * Determines whether Quorate supports a call of a Pacemaker tool, using the option tables of
 * Quorate's versions of the tools. Pure.
 */
import { HELP_GROUP } from "../../services/quorate/src/compat/pacemaker/common-flags.ts";
import { MISSING_TOOLS } from "../../services/quorate/src/compat/pacemaker/missing-tools.ts";
import { parseFlags } from "../../services/quorate/src/compat/pacemaker/parse-flags.ts";
import { toolNamed } from "../../services/quorate/src/compat/pacemaker/tools.ts";

/** The suggested alternative to a call that Quorate refuses, or null if the call is supported. */
export type Instead = string | null;

/** The advice for `stonith_admin --confirm`, whose prompt a script cannot answer. */
const CHECKED = "add --yes-i-have-checked-that-it-is-off";
/** Tools in `deploy/ocf/tools`, which are only on the PATH of agents. */
const OF_AGENTS: ReadonlySet<string> = new Set(["attrd_updater", "crm_master"]);

/**
 * Returns the suggested alternative to a call, or null if the call is supported.
 * @throws if no option table covers the call, so that its support is unknown
 */
export function insteadOf(call: string): Instead {
  const [name = "", ...words] = call.split(" ");
  if (OF_AGENTS.has(name)) return null;
  const tool = toolNamed(name);
  if (tool === null) {
    const instead = MISSING_TOOLS[name];
    if (instead === undefined)
      throw new Error(`${name}: unknown tool, and not listed in MISSING_TOOLS`);
    return instead;
  }
  const flags = words.map((word) => (HELP_GROUP.test(word) ? "--help" : word));
  const given = parseFlags(tool.flags, flags).given;
  if (given.has("confirm") && !given.has("checked")) return CHECKED;
  const answers = given.all.flatMap(({ name: flag }) => {
    const support = tool.flags[flag]?.support;
    return support?.kind === "refused" ? [support.instead] : [];
  });
  return answers.length === 0 ? null : [...new Set(answers)].join("; ");
}
