/** The actions that the CIB does not show, because it records an operation only when that ends. */
import type { CibVersion } from "./types.ts";

export interface DcWork {
  /** The DC has decided on every change up to this version. Null if its work is unknown. */
  readonly version: CibVersion | null;
  /** The configured ids of the resources that have a running, planned or postponed action. */
  readonly resources: readonly string[];
  /** True if the DC does nothing more until something changes. */
  readonly isIdle: boolean;
}

/** For a caller who may not ask the DC. Only the CIB tells what is active then. */
export const UNREPORTED_WORK: DcWork = { version: null, resources: [], isIdle: false };
