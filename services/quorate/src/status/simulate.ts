/** Re-exports `quorate simulate`, so that it loads without the rest of its slow-loading package. */
import { addSimulateCommand } from "@quorate/service-pacemaker-tools";

export { addSimulateCommand };
