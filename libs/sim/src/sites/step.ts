/** The form of one kind of line in a site's script. */
import type { XmlElement } from "@quorate/cib";
import type { Intent } from "@quorate/operations";
import type { RequestCommand } from "@quorate/policy-engine";
import type { Replica } from "@quorate/replica";
import type { World } from "../world.ts";
import type { ManualWork } from "./manual-work.ts";
import type { NodeExchange } from "./node-exchange.ts";
import type { SiteAgents } from "./site-agents.ts";
import type { SiteDisks } from "./site-disks.ts";

/** A kind of id, or a list of words. `two-tops` is two top-level resources, in their order. */
export type Argument = "node" | "top" | "resource" | "primitive" | "two-tops" | readonly string[];

type Unsent<T> = T extends unknown ? Omit<T, "atMs" | "requestId" | "by"> : never;
export type Request = Unsent<RequestCommand>;

/** The node on which the administrator types a command. */
export interface Terminal {
  readonly world: World;
  readonly agents: Pick<
    SiteAgents,
    "onCleanedUp" | "onSeenStopped" | "faults" | "onCrashLoop" | "onSilence"
  >;
  readonly hands: ManualWork;
  readonly exchange: NodeExchange;
  readonly disks: SiteDisks;
  readonly replica: Replica;
  /** Every configuration of the site so far, oldest first. */
  readonly configurations: readonly XmlElement[];
  readonly wallMs: number;
  /** Returns the element of the configuration that contains the one with this id. */
  parentOf(id: string): XmlElement | undefined;
  change(...intents: readonly Intent[]): void;
  /** Stores a whole configuration section. */
  replace(configuration: XmlElement): void;
  /** Acts like `quorate apply --prune --allow-restart`. */
  apply(configuration: XmlElement): void;
  /** Acts like `quorate resource restart`. */
  restart(id: string): void;
  /** Kills the command after this time, so that it takes no further step. */
  interruptAfter(delayMs: number): void;
  request(request: Request, onAnswer?: () => void): void;
}

export interface Step {
  /** How often the step is drawn. With 0, it only follows another. */
  readonly weight: number;
  readonly takes: readonly Argument[];
  /** The step's reach, if it affects more than the site's resources. */
  readonly scope?: "cluster" | "machine";
  /** True if the step must not stop, demote or move anything on a healthy site. */
  readonly isHarmless?: true;
  /** True for a failure, as opposed to a command. */
  readonly isMishap?: true;
  /** The gRPC methods whose effect the step has. */
  readonly calls?: readonly string[];
  /**
   * The lines of one of these lists follow later. `$1` is the step's first argument. `NODE` and
   * `PRIMITIVE` are drawn once for the list.
   */
  readonly sequels?: readonly (readonly string[])[];
  readonly perform: (terminal: Terminal, ...words: string[]) => void;
}
