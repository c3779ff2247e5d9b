/** The parts of a `define` intent. They keep their positions in the user's text, for messages. */
import type { XmlElement } from "@quorate/cib";
import type { Place } from "@quorate/core";
import type { GroupIntent, UngroupIntent } from "../intent.ts";

/**
 * How definitions are applied to the existing configuration:
 * - create: only new ids may be defined.
 * - update: a definition replaces the element with the same id, and all other elements are kept.
 * - replace: everything except the nodes is removed first.
 */
export type ChangeMode = "create" | "update" | "replace";

export interface Token {
  readonly text: string;
  /** Null if the text was a command-line argument. */
  readonly place: Place | null;
}

export type Statement =
  /** The element needs no generated ids, and a group or clone names its members with `MEMBER`. */
  | { readonly kind: "define"; readonly element: XmlElement; readonly word: Token }
  | { readonly kind: "delete"; readonly ids: readonly Token[] }
  /** Adds an operation to a primitive. */
  | { readonly kind: "monitor"; readonly resource: Token; readonly operation: XmlElement }
  /** The group must exist. */
  | {
      readonly kind: "regroup";
      readonly intent: GroupIntent | UngroupIntent;
      readonly place: Place | null;
    }
  /** Changes one existing value. The path is `ID.NAME` or `ID.OPERATION[.INTERVAL].NAME`. */
  | { readonly kind: "set"; readonly path: Token; readonly value: string };

/** The element with which a group or clone refers, by id, to a separately defined member. */
export const MEMBER = "resource-member";
