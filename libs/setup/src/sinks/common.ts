/**
 * The keys shared by all sinks in `notifier.sinks`, and the interface that each kind implements.
 */
import { LINK_NAME } from "@quorate/core";
import { z } from "zod";
import { list, text } from "../value-schemas.ts";
import { type FilterKeys, type SinkFilters, filterKeys } from "./filters.ts";

export interface CommonSinkConfig extends SinkFilters {
  readonly name: string;
  /** Event types with `*` as wildcard, for example `fencing.*`. */
  readonly match: readonly string[];
}

export const commonKeys: FilterKeys & {
  readonly name: z.ZodType<string>;
  readonly match: z.ZodType<readonly string[]>;
} = {
  name: text("name", LINK_NAME),
  match: list("event patterns", /^[a-z*][a-z.*-]*$/, 1).default(["*"]),
  ...filterKeys,
};

/** The path of a key, relative to the sink's entry. */
type KeyPath = readonly (string | number)[];

export interface SinkFile {
  readonly path: KeyPath;
  readonly file: string | null | undefined;
  readonly kind: "secret" | "certificate" | "private key" | "text" | "webhook form";
}

export interface SinkFlaw {
  readonly path: KeyPath;
  readonly message: string;
}

export interface SinkKind<T extends CommonSinkConfig> {
  readonly schema: z.ZodType<
    T,
    unknown,
    z.core.$ZodTypeInternals<T> & z.core.$ZodTypeDiscriminableInternals
  >;
  /**
   * Returns the files that the sink's settings name. If any of these files is unusable, the
   * notifier still starts, but this sink's deliveries wait.
   */
  files(sink: T): readonly SinkFile[];
  /** Checks the rules that involve more than one key. */
  flaws(sink: T): readonly SinkFlaw[];
}

export function kindKey<T extends string>(name: T): z.ZodLiteral<T> {
  return z.literal(name).meta({ env: "word" });
}
