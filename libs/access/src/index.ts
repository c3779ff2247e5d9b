export { abilitiesOf } from "./abilities.ts";
export { admitChange, mayHaveMask } from "./admit-change.ts";
export {
  hiddenFrom,
  isRestricted,
  mayEverCall,
  mayReadAll,
  readableCib,
  refusalOf,
  seesSecrets,
} from "./authorize.ts";
export type { CallSubject, Caller } from "./authorize.ts";
export { listedCalls, rightOf } from "./grpc-method-permissions.ts";
export { isAclEnabled, rolesOf } from "./permissions.ts";
export type { User } from "./permissions.ts";
export {
  USERS_DOCUMENT,
  parseUsers,
  userNameProblem,
  userOfKey,
  usersText,
  withUserKey,
} from "./user-list.ts";
export type { UserList } from "./user-list.ts";
export { groupsWithAccess, listUsers, putUser, removeUser } from "./manage-users.ts";
export type { UserStore } from "./manage-users.ts";
export {
  SESSIONS_DOCUMENT,
  TICKET_MS,
  parseLogins,
  withLogin,
  withSession,
} from "./console-sessions.ts";
export type { Login } from "./console-sessions.ts";
