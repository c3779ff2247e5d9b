export { ATTEMPTS_MAX, changeCib, configurationOf, replaceCib } from "./configure/change-cib.ts";
export { runSession } from "./configure/session.ts";
export { targetOf, type Target } from "./configure/cib-target.ts";
export { addTypedChange, type TypedWords } from "./configure/pcs-style-change-command.ts";
export { pairOf, pairsOf } from "./pcs/subcommand.ts";
export { runPcs } from "./pcs/run-pcs.ts";
export { runCrmsh } from "./run-crmsh.ts";
export { toolCallOf } from "./detect-crm-or-pcs-call.ts";
export { translate } from "./translate.ts";
