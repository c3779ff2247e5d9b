/** The rules of the planner. Each is explained where it is defined. */
import { bansWithoutLink } from "./absent-networks.ts";
import { pinsWithoutProvider } from "./absent-providers.ts";
import {
  awaitLostEnds,
  awaitUnknownTargets,
  pinsUntilFollowed,
  completeMigrations,
  pinsOfSurvivors,
} from "./begun-migrations.ts";
import { completeClones } from "./clone-completion.ts";
import { bansAfterDeadDisks } from "./dead-disks.ts";
import { retriesOfDeferred } from "./deferred-stops.ts";
import { holdDepartures } from "./departures.ts";
import {
  avoidFailedTargets,
  followFailedMigrations,
  preferCrashSites,
  searchVanishedGuests,
} from "./failed-migrations.ts";
import { bansOfFailingStarts } from "./failing-starts.ts";
import { forcedRestarts } from "./forced-restarts.ts";
import { preferFormerPrimaries } from "./former-primaries.ts";
import { markStopsBesideUsers, pinsUnderUsers, stopsOfUsers } from "./local-users.ts";
import { pinsForMigrations } from "./moving-storage.ts";
import { orderNestedGuests } from "./nested-guests.ts";
import { suspendPingCycles } from "./ping-cycles.ts";
import { markPinnedMonitors } from "./pinned-monitors.ts";
import { pinsOfCycling } from "./placement-cycles.ts";
import { markRetries, overlookBegunRetries } from "./retried-starts.ts";
import type { FactRule, GraphRule, PlacementRule } from "./rule.ts";
import { gatherPartners } from "./scattered-partners.ts";
import { limitLastMigrations, stopsBeforeDeadline } from "./shutdown-deadline.ts";
import { pinsOfStranded } from "./spared-services.ts";
import { bansBesideSplitGroups } from "./split-groups.ts";
import {
  assumeCopies,
  bansBesideUnconfirmed,
  bansBesideUnseen,
  markRechecks,
  pinsBesideDoubts,
  pinsOfUnconfirmed,
  resolveDoubts,
  stopsOfOutweighed,
} from "./uncertain-copies.ts";
import { holdForUnreachable } from "./unreachable-holders.ts";
import { bansFromUnresponsive, holdForUnresponsive } from "./unresponsive-nodes.ts";
import { bansBesideFailed } from "./unserved-users.ts";
import { holdSuccessors } from "./waiting-successors.ts";

/** These need only the facts, and apply from the scheduler's first run on. */
export const FACT_RULES: readonly FactRule[] = [
  assumeCopies,
  bansFromUnresponsive,
  bansBesideUnconfirmed,
  bansOfFailingStarts,
  bansAfterDeadDisks,
  overlookBegunRetries,
  preferFormerPrimaries,
  preferCrashSites,
  suspendPingCycles,
];

/** After each run, the first rule that has a new restriction causes another run. */
export const PLACEMENT_RULES: readonly PlacementRule[] = [
  stopsOfOutweighed,
  pinsOfUnconfirmed,
  retriesOfDeferred,
  pinsBesideDoubts,
  pinsOfSurvivors,
  bansBesideUnseen,
  bansBesideFailed,
  bansBesideSplitGroups,
  bansWithoutLink,
  pinsWithoutProvider,
  pinsUntilFollowed,
  avoidFailedTargets,
  stopsBeforeDeadline,
  pinsForMigrations,
  forcedRestarts,
  pinsUnderUsers,
  stopsOfUsers,
  pinsOfStranded,
  gatherPartners,
  pinsOfCycling,
];

/** These all judge the same graph, so their order does not matter. */
export const GRAPH_RULES: readonly GraphRule[] = [
  completeClones,
  markRechecks,
  markRetries,
  markPinnedMonitors,
  markStopsBesideUsers,
  orderNestedGuests,
  completeMigrations,
  awaitLostEnds,
  awaitUnknownTargets,
  followFailedMigrations,
  searchVanishedGuests,
  limitLastMigrations,
  resolveDoubts,
  holdDepartures,
  holdSuccessors,
  holdForUnresponsive,
  holdForUnreachable,
];
