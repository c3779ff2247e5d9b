/** A request for a change, its results, and the host that supplies its effects. */
import type { Advice, Cib, CibOperation, CibVersion, DocumentPair, XmlElement } from "@quorate/cib";
import type { Issue } from "@quorate/core";
import type { Intent } from "./intent.ts";
import type { LiveCluster } from "./live-cluster.ts";
import type { Plan } from "./plan.ts";
import type { Facts } from "./planning.ts";

export interface ChangeRequest {
  readonly intents: readonly Intent[];
  /**
   * The findings that refuse the change, besides errors: all likely mistakes, only values that an
   * agent rejects, or nothing. `unchecked` is for routine changes, such as disabling a resource.
   * They must work in an emergency, so they run no agent and do not conflict with other changes.
   */
  readonly refuses: "mistakes" | "rejected" | "nothing" | "unchecked";
  /**
   * Refuses a change that certainly gives a disk or address two owners, as `mistakes` does anyway.
   */
  readonly refusesDoubleMounts?: boolean;
  /** Refuses a standby or ban that leaves a running service no node, as `mistakes` does anyway. */
  readonly refusesOutages?: boolean;
  readonly dryRun: boolean;
}

export interface Finding extends Issue {
  /**
   * Present if the warning is a likely mistake in the input, and not just a consequence.
   * `uncertain`: another machine, or a node that joins later, may make it right.
   */
  readonly mistake?: "written" | "rejected" | "conflict" | "uncertain";
}

export interface Prepared extends Plan {
  /** The CIB on which the plan is based. */
  readonly before: Cib;
  /** One line for each changed object. Empty if the configuration stays as it is. */
  readonly summary: readonly string[];
  /** The warnings of the plan and of its validation. */
  readonly issues: readonly Issue[];
}

export interface Performed extends Prepared {
  /** The version after the change, or null if nothing was stored. */
  readonly version: CibVersion | null;
  /** In a dry run, the operations that would stop resources before they are deleted. */
  readonly stops?: readonly CibOperation[];
  /** In a dry run, true for `delete --no-stop`. */
  readonly sparesUsers?: boolean;
}

export interface ChangeHost {
  /** Absent for a CIB file, where nothing runs. */
  readonly live?: LiveCluster | undefined;
  /** Returns the CIB as the user may read it. After attempt 1, it must be the latest. */
  read(attempt: number): Promise<Cib>;
  factsOf(cib: Cib): Facts;
  /**
   * Asks the agents of these primitives and templates which operations they advise. `unadvised`
   * returns the plan without advice, so that a node can check the user's rights before agents run.
   */
  advise(definitions: readonly XmlElement[], unadvised: () => Plan): Promise<Advice>;
  /** Finds the nodes that cannot be fenced. Routine changes get this check too. */
  fencingWarnings(root: XmlElement): readonly Issue[];
  /** Finds the disks and addresses that two resources newly share. It takes whole, valid CIBs. */
  conflicts(change: DocumentPair): readonly { message: string; isCertain: boolean }[];
  /** Describes the running services that would have no node. `nodes` are the withdrawn ones. */
  outages?(change: Prepared, nodes: readonly string[]): Promise<readonly string[]>;
  /** Returns the problems that the plan introduces. Fails if the user may not make the change. */
  review(before: XmlElement, plan: Plan, dryRun: boolean): Promise<readonly Finding[]>;
  /** Runs `planApplication` in a thread, because a file may be large. Only a node has this. */
  planApplication?(before: Cib, request: ChangeRequest): Promise<Application>;
  /**
   * `root` is the CIB that the changes lead to.
   * @throws QuorateError QUORATE_CIB_STALE if another client has changed the CIB first
   */
  store(
    changes: readonly CibOperation[],
    transient: Plan["transient"],
    root?: XmlElement,
    options?: { readonly sparesUsers: boolean },
  ): Promise<CibVersion | null>;
}

/** The plan of an `apply`. */
export interface Application {
  /** The new `configuration` element, or null if it equals the present one. */
  readonly configuration: XmlElement | null;
  readonly summary: readonly string[];
  readonly actions: readonly string[];
  readonly kept: readonly string[];
  readonly warnings: readonly string[];
  /** The reasons why the change must not be stored. */
  readonly obstacles: readonly string[];
}
