export { changedDefinitions, withAdvisedOperations } from "./change/advised-operations.ts";
export { changeConfiguration } from "./change/change-configuration.ts";
export type { ChangeMode } from "./change/configuration-draft.ts";
export { printConfiguration } from "./print/print-configuration.ts";
export type { PrintedConfiguration } from "./print/print-configuration.ts";
export { readArguments, readStatements, readWords } from "./read/read-statements.ts";
export type { PairChange, ReadStatements, Statement } from "./read/read-statements.ts";
export { nearestWord } from "./read/keywords.ts";
