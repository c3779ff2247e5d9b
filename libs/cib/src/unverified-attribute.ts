/**
 * The attribute of an `lrm_resource` whose operations give only the last known state, so that a
 * probe is due. Its value is `CALL_ID:SECONDS` of the last one-off operation.
 * Pacemaker has no such mark: it erases the history instead.
 */
export const UNVERIFIED_ATTRIBUTE = "quorate-unverified";
