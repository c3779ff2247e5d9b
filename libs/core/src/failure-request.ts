/**
 * The request of `crm_resource --fail`. It is sent as a transient attribute of the node, whose value
 * is the resource's id, but is never stored.
 */
export const FAILURE_REQUEST = "#fail-resource";
