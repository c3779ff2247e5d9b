/** All directed mutations. `npm run sim -- --directed` tries them. */
import { CHECKER_MUTATIONS } from "./checker-mutations.ts";
import { COINCIDENCE_MUTATIONS } from "./coincidence-mutations.ts";
import { CRASH_MUTATIONS } from "./crash-mutations.ts";
import { DEVICE_MUTATIONS } from "./device-mutations.ts";
import type { DirectedMutation } from "./directed-mutation.ts";
import { PAUSE_MUTATIONS } from "./pause-mutations.ts";
import { RARE_MUTATIONS } from "./rare-mutations.ts";
import { RESET_MUTATIONS } from "./reset-mutations.ts";
import { RESTART_MUTATIONS } from "./restart-mutations.ts";
import { SBD_MUTATIONS } from "./sbd-mutations.ts";
import { SPLIT_MUTATIONS } from "./split-mutations.ts";
import { TWO_NODE_MUTATIONS } from "./two-node-mutations.ts";
import { VOTE_MUTATIONS } from "./vote-mutations.ts";

export const DIRECTED_MUTATIONS: readonly DirectedMutation[] = [
  ...PAUSE_MUTATIONS,
  ...CRASH_MUTATIONS,
  ...SBD_MUTATIONS,
  ...RESET_MUTATIONS,
  ...TWO_NODE_MUTATIONS,
  ...RESTART_MUTATIONS,
  ...SPLIT_MUTATIONS,
  ...VOTE_MUTATIONS,
  ...DEVICE_MUTATIONS,
  ...CHECKER_MUTATIONS,
  ...COINCIDENCE_MUTATIONS,
  ...RARE_MUTATIONS,
];
