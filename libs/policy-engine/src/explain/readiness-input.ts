/** The facts from which the readiness is evaluated. */
import type { Cib } from "@quorate/cib";
import type { NodeName } from "@quorate/core";
import type { Copy, FailoverFindings } from "@quorate/health";
import type { NoticeSettings } from "./failover-budget.ts";
import type { FenceKnowledge } from "./fence-readiness.ts";

export interface ReadinessInput extends FenceKnowledge, Partial<FailoverFindings> {
  /** From `schedulerInput`. */
  readonly cib: Cib;
  readonly nowMs: number;
  readonly settings: NoticeSettings;
  readonly votes: Votes;
  readonly copies?: readonly Copy[];
  /** Why the next start of a guest would be held on every node. */
  readonly heldStarts?: readonly string[];
  /** The shared files that nodes lack. */
  readonly fileWarnings?: readonly string[];
  /** Default: every node that is up. */
  readonly only?: readonly NodeName[];
  /** Leaves out the failure domains. */
  readonly skipsDomains?: boolean;
}

export interface Votes {
  readonly voters: readonly NodeName[];
  /** The voters that are reachable. */
  readonly present: readonly NodeName[];
  readonly witnesses?: readonly NodeName[];
  /** True if both nodes vote in two-node mode, so either may continue after fencing the other. */
  readonly mayContinueAlone: boolean;
  /** The reasons why one of two nodes could not continue alone. */
  readonly twoNodeGaps: readonly {
    readonly kind?: string;
    readonly text: string;
    readonly remedy: string;
  }[];
}
