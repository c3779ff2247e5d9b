/** Types that define a Pacemaker-compatible tool: its flag table and its `run` function. */
import type { CliRun } from "@quorate/cli";

export interface ToolFlag {
  /**
   * The flag as shown in the help, such as `-r, --resource=ID`. `[=ID]` marks an optional value.
   */
  readonly spelling: string;
  readonly about: string;
  /** Deprecated spellings in the same format. They are accepted but not listed in the help. */
  readonly old: string;
  readonly support: Support;
}

/** How a flag compares with the same flag in Pacemaker 2.1. */
export type Support =
  | { readonly kind: "works" }
  | { readonly kind: "differs"; readonly how: string }
  /** `instead` tells the user what to do instead. */
  | { readonly kind: "refused"; readonly instead: string };

export type FlagTable<Name extends string = string> = Readonly<Record<Name, ToolFlag>>;

export function works(spelling: string, about: string, old = ""): ToolFlag {
  return { spelling, about, old, support: { kind: "works" } };
}

export function differs(spelling: string, about: string, how: string, old = ""): ToolFlag {
  return { spelling, about, old, support: { kind: "differs", how } };
}

export function refused(spelling: string, about: string, instead: string): ToolFlag {
  return { spelling, about, old: "", support: { kind: "refused", instead } };
}

/** Access to the parsed values of a set of flags. */
export interface FlagValues<Name extends string = string> {
  has(name: Name): boolean;
  /** Returns the flag's last value, or null if it is absent or has no value. */
  value(name: Name): string | null;
}

/** The flags of one command line, in the order given. */
export interface GivenFlags<Name extends string = string> extends FlagValues<Name> {
  readonly all: readonly GivenFlag<Name>[];
}

export interface GivenFlag<Name extends string = string> {
  readonly name: Name;
  readonly value: string | null;
}

export interface ToolContext {
  readonly cli: CliRun;
  /** The command line, for XML output. */
  readonly request: string;
  /** The Quorate version. */
  readonly version: string;
  /** The CIB file to work on, or null for the live cluster. */
  readonly cibFile: string | null;
  /** The node on which the tool runs. */
  localNode(): Promise<string>;
  /**
   * Names the `quorate` command that this call is equivalent to. It determines the advice printed
   * after an error. Default: `status`.
   */
  actsAs(command: string): void;
}

export interface CrmTool<Name extends string = string> {
  readonly name: string;
  readonly about: string;
  readonly flags: FlagTable<Name>;
  /** If true, the tool connects to the live cluster even when `CIB_shadow` is set. */
  readonly meansCluster?: true;
  /** Returns the exit code. */
  run(given: GivenFlags<Name>, context: ToolContext): Promise<number>;
}
