export { Interlock, gainOf } from "./interlock.ts";
export type { Facts, Step } from "./interlock.ts";
export { refusalText } from "./refusal.ts";
export type { PossibleCopy, Refusal, Role } from "./refusal.ts";
export { leavesOrphansRunning, limitOf } from "./limits.ts";
export { formerUses, withFormerUses } from "./former-uses.ts";
export { earlierMembers, usesOf } from "./uses.ts";
export type { Use } from "./uses.ts";
