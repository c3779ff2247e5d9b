/**
 * Re-exports `quorate simulate`, so that this command can be loaded without the rest of the
 * pacemaker-tools package, which is slow to load.
 */
import { addSimulateCommand } from "@quorate/service-pacemaker-tools";

export { addSimulateCommand };
