/** Names of systemd units. Source: systemd.unit(5), "Description". */
const TYPE = /\.(?:service|socket|mount|automount|swap|target|timer|path|slice|scope|device)$/;

/** Maps a `systemd` agent name to a unit name. The `.service` suffix is optional. */
export function unitOf(agent: string): string {
  return TYPE.test(agent) ? agent : `${agent}.service`;
}

/** Returns the name under which systemd knows an init script. */
export function unitOfScript(script: string): string {
  return `${script.replace(/\.sh$/, "")}.service`;
}

/** Returns the unit's type, such as `service` or `socket`. */
export function unitTypeOf(unit: string): string {
  return unit.slice(unit.lastIndexOf(".") + 1);
}

/** True for a name such as `getty@.service`. Only instances of a template can run. */
export function isTemplate(unit: string): boolean {
  return /^[^@]+@\.[a-z]+$/.test(unit);
}
