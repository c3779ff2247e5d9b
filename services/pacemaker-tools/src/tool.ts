/** What a tool of Pacemaker's is here: a table of its flags, and what it does with them. */
import type { CliRun } from "@quorate/cli";

export interface ToolFlag {
  /** As the help shows it: `-r, --resource=ID`; `[=ID]` where the value may be left out. */
  readonly spelling: string;
  readonly about: string;
  /** Older spellings, in the same form. The help does not list them. */
  readonly old: string;
  readonly support: Support;
}

/** Compared with the flag of Pacemaker 2.1. */
export type Support =
  | { readonly kind: "works" }
  | { readonly kind: "differs"; readonly how: string }
  /** `instead`: what to do, as a sentence. */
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

/** What was said with some of the flags. */
export interface FlagValues<Name extends string = string> {
  has(name: Name): boolean;
  /** The last value; null: not given, or given without one. */
  value(name: Name): string | null;
}

/** The flags of one command line, in their order. */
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
  /** Of Quorate. */
  readonly version: string;
  /** The file that stands in for the cluster; null: the cluster itself is asked. */
  readonly cibFile: string | null;
  /** The node on which the tool runs. */
  localNode(): Promise<string>;
  /** Says which command of `quorate` this is, for advice about errors; first it is `status`. */
  actsAs(command: string): void;
}

export interface CrmTool<Name extends string = string> {
  readonly name: string;
  readonly about: string;
  readonly flags: FlagTable<Name>;
  /** It asks the cluster, also where a shadow CIB is in use. */
  readonly meansCluster?: true;
  /** Returns the exit code. */
  run(given: GivenFlags<Name>, context: ToolContext): Promise<number>;
}
