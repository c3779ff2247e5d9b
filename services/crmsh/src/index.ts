export { ATTEMPTS_MAX, changeCib, configurationOf, replaceCib } from "./configure/change-cib.ts";
export { runSession } from "./configure/session.ts";
export { targetOf, type Target } from "./configure/target.ts";
export { addTypedChange, type TypedWords } from "./configure/typed-change.ts";
export { pairOf, pairsOf } from "./pcs/meaning.ts";
export { runPcs } from "./pcs/run-pcs.ts";
export { runCrmsh } from "./run-crmsh.ts";
export { toolCallOf } from "./tool-call.ts";
export { translate } from "./translate.ts";
