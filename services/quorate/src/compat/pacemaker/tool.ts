/** Types that define a Pacemaker-compatible tool: its flag table and its `run` function. */
import type { CliRun } from "@quorate/cli";

export interface ToolFlag {
  /**
   * The flag as shown in the help, such as `-r, --resource=ID`. `[=ID]` marks an optional value.
   */
  readonly spelling: string;
  readonly about: string;
  /**
   * Deprecated spellings of the flag, in the same format as `spelling`. These spellings are
   * accepted but not listed in the help.
   */
  readonly old: string;
  readonly support: Support;
}

/** How Quorate's support for a flag compares with that of Pacemaker 2.1. */
export type Support =
  | { readonly kind: "works" }
  | { readonly kind: "differs"; readonly how: string }
  /** The flag is not supported. `instead` describes an alternative for the user. */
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
  /**
   * Returns the value of the flag's last occurrence, or null if the flag is absent or has no value.
   */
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
   * Declares which `quorate` command this tool call is equivalent to. That command determines the
   * advice printed after an error. Default: `status`.
   */
  actsAs(command: string): void;
}

/** The combinations of flags that a tool accepts. check-usage.ts refuses all others. */
export interface Usage<Name extends string = string> {
  /** The flags that select what the tool does. At most one may be given. */
  readonly commands?: readonly Name[];
  /** The command that runs if none is given. */
  readonly byDefault?: Name;
  /** For each flag that only some commands use, those commands. */
  readonly only?: Readonly<Partial<Record<Name, readonly Name[]>>>;
  /** Groups of flags of which at most one may be given. */
  readonly exclusive?: readonly (readonly Name[])[];
  /** The flags that may be given several times with different values. */
  readonly repeatable?: readonly Name[];
}

export interface CrmTool<Name extends string = string> {
  readonly name: string;
  readonly about: string;
  readonly flags: FlagTable<Name>;
  readonly usage?: Usage<Name>;
  /** If true, the tool connects to the live cluster even when `CIB_shadow` is set. */
  readonly meansCluster?: true;
  /** If true, the tool gets node names as they were typed, because it may read another CIB. */
  readonly findsNodes?: true;
  /** Runs the tool and returns its exit code. `command` is one of `usage.commands`, or "". */
  run(given: GivenFlags<Name>, context: ToolContext, command: string): Promise<number>;
}
