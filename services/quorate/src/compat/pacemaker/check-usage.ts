/**
 * Refuses command lines of which a tool would use only a part. Pacemaker's tools drop such flags
 * silently, so that `cibadmin --erase --scope=tags` erases everything. Pure.
 */
import { FlagError } from "./parse-flags.ts";
import type { CrmTool, GivenFlags } from "./tool.ts";

/**
 * Returns the flag that selects the command, or "" if there is none.
 * @throws FlagError
 */
export function checkUsage({ flags, usage = {} }: CrmTool, given: GivenFlags): string {
  const { commands = [], byDefault = "", only = {}, exclusive = [], repeatable = [] } = usage;
  const label = (name: string): string => {
    const spelling = flags[name]?.spelling ?? name;
    return /--[\w-]+/.exec(spelling)?.[0] ?? spelling;
  };
  for (const group of [commands, ...exclusive]) {
    const present = group.filter((name) => given.has(name));
    if (present.length > 1) {
      throw new FlagError(`${present.map(label).join(" and ")} exclude each other`);
    }
  }
  const command = commands.find((name) => given.has(name)) ?? byDefault;
  for (const { name, value } of given.all) {
    if (value !== given.value(name) && !repeatable.includes(name)) {
      throw new FlagError(`${label(name)} is given twice, with different values`);
    }
    const users = only[name];
    if (users === undefined || users.includes(command)) continue;
    throw new FlagError(`${label(name)} applies only to ${users.map(label).join(", ")}`);
  }
  return command;
}
