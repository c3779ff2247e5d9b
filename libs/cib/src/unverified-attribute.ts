/**
 * The attribute of an `lrm_resource` whose operations give only the last known state, so that a
 * probe is due. Its value is `CALL_ID:SECONDS` of the last one-off operation.
 * Pacemaker has no such mark: it erases the history instead.
 */
export const UNVERIFIED_ATTRIBUTE = "quorate-unverified";

/**
 * On the entry of a failed `migrate_to`: a later operation on the source overrules it. The target's
 * own history then says whether the resource may run there.
 */
export const PROVISIONAL_ATTRIBUTE = "quorate-provisional";

/** On the entry of a failed start or promotion: it records a reload, which gets no node fenced. */
export const RELOAD_ATTRIBUTE = "quorate-reload";
