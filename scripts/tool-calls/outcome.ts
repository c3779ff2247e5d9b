/** Whether a call of the list works here, from the tables that the tools themselves go by. Pure. */
import { HELP_GROUP } from "../../services/pacemaker-tools/src/common-flags.ts";
import { MISSING_TOOLS } from "../../services/pacemaker-tools/src/missing-tools.ts";
import { parseFlags } from "../../services/pacemaker-tools/src/parse-flags.ts";
import { toolNamed } from "../../services/pacemaker-tools/src/tools.ts";

/** Null: it works. Else what to do instead. */
export type Instead = string | null;

/** Of `stonith_admin --confirm`, which nobody answers in a script. */
const CHECKED = "add --yes-i-have-checked-that-it-is-off";
/** Tools that only agents find, in `deploy/ocf/tools`. */
const OF_AGENTS: ReadonlySet<string> = new Set(["attrd_updater", "crm_master"]);

/** @throws when no table has the call: it is not known whether it works */
export function insteadOf(call: string): Instead {
  const [name = "", ...words] = call.split(" ");
  if (OF_AGENTS.has(name)) return null;
  const tool = toolNamed(name);
  if (tool === null) {
    const instead = MISSING_TOOLS[name];
    if (instead === undefined) throw new Error(`${name}: no such tool, and no word about it`);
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
