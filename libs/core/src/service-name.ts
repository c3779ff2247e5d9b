/**
 * The names of the units and init scripts that an executor runs. A unit's name may have colons, and
 * escapes such as `\x2d`. A leading `-`, as in `-.mount`, would be taken for an option.
 * Source: systemd.unit(5).
 */
export const SERVICE_NAME: RegExp = /^[\w\\][\w.@:\\+-]*$/;
