/**
 * The CIB as an immutable tree of elements. A change creates a new tree that shares the unchanged
 * subtrees.
 */
import type { Issue, Place } from "@quorate/core";

export interface XmlElement {
  readonly name: string;
  /** The attributes, in document order. */
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly XmlElement[];
  /**
   * Source position of the start tag, or null for elements built in code. Equality and digests
   * ignore it.
   */
  readonly place: Place | null;
}

/**
 * The version of a CIB. Versions are compared field by field, in the order below. An older CIB
 * never replaces a newer CIB unless the replacement is forced.
 */
export interface CibVersion {
  readonly adminEpoch: number;
  readonly epoch: number;
  readonly numUpdates: number;
}

export interface Cib {
  /**
   * The `<cib>` element. Sections `configuration` and `status` and their standard children always
   * exist.
   */
  readonly root: XmlElement;
  readonly version: CibVersion;
}

/** A loaded document with its upgrade notes and schema warnings. */
export interface LoadedCib {
  readonly cib: Cib;
  readonly issues: readonly Issue[];
}

/** The sections that an operation can target. `configuration` and `all` contain other sections. */
export type CibSection =
  | "all"
  | "configuration"
  | "crm_config"
  | "nodes"
  | "resources"
  | "constraints"
  | "fencing-topology"
  | "acls"
  | "tags"
  | "alerts"
  | "rsc_defaults"
  | "op_defaults"
  | "status";

/**
 * One CIB change, applied identically by every replica. The XML is held as text, so that the
 * operation can be stored in a log entry.
 */
export type CibOperation =
  /**
   * Replaces `section` with the given element. For `all`, an older document is rejected unless
   * `force` is set.
   */
  | {
      readonly kind: "replace";
      readonly section: CibSection;
      readonly xml: string;
      readonly force: boolean;
    }
  /**
   * Merges elements by name and id, like `cibadmin --modify`. A missing element is an error unless
   * `allowCreate` is set.
   */
  | {
      readonly kind: "modify";
      readonly section: CibSection;
      readonly xml: string;
      readonly allowCreate: boolean;
    }
  /**
   * Adds the element to the section, or to the parent named by `parentId`. A duplicate id gives
   * QUORATE_EXISTS.
   */
  | {
      readonly kind: "create";
      readonly section: CibSection;
      readonly xml: string;
      readonly parentId: string | null;
    }
  /** Removes the elements with the name and id of `xml`. No match gives QUORATE_NOT_FOUND. */
  | { readonly kind: "delete"; readonly section: CibSection; readonly xml: string };

export interface CibError {
  readonly code:
    | "QUORATE_CIB_INVALID"
    | "QUORATE_CIB_STALE"
    | "QUORATE_NOT_FOUND"
    | "QUORATE_EXISTS";
  readonly issues: readonly Issue[];
}
