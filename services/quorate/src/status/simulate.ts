/** `quorate simulate` alone: the package that has it takes longer to load than the command. */
import { addSimulateCommand } from "@quorate/service-pacemaker-tools";

export { addSimulateCommand };
