/** The kinds of change that a role may allow. user_service.proto names the subjects of each. */
export const ABILITIES = [
  "maintain-cluster",
  "create",
  "revert",
  "standby",
  "maintain-node",
  "enable",
  "disable",
  "maintain-resource",
  "move",
  "ban",
  "cleanup",
  "edit",
  "edit-operations",
  "delete",
  "constrain",
  "edit-constraint",
] as const;
export type Ability = (typeof ABILITIES)[number];

/** The nodes, resources or constraints to which each ability applies. */
export type Abilities = { readonly [Name in Ability]?: readonly string[] };

export const EVERY_SUBJECT = "*";

export function isAble(abilities: Abilities, ability: Ability, subject = ""): boolean {
  return abilities[ability]?.some((one) => one === EVERY_SUBJECT || one === subject) ?? false;
}
