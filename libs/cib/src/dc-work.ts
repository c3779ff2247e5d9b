/** The actions that the CIB does not show, because it records an operation only when that ends. */
import type { CibVersion } from "./types.ts";

export interface DcWork {
  /** The DC has decided on every change up to this version. Null if the DC is too old to say. */
  readonly version: CibVersion | null;
  /** The configured ids of the resources that have a running, planned or postponed action. */
  readonly resources: readonly string[];
  /** True if the DC does nothing more until something changes. */
  readonly isIdle: boolean;
}

/** Stands for the answer of a version before 0.6.0. Only the CIB tells what is active then. */
export const UNREPORTED_WORK: DcWork = { version: null, resources: [], isIdle: false };
