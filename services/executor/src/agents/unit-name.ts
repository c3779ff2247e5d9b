/** Maps a `systemd` agent name to a unit name. The `.service` suffix is optional. */
const TYPE = /\.(?:service|socket|mount|automount|swap|target|timer|path|slice|scope|device)$/;

export function unitOf(agent: string): string {
  return TYPE.test(agent) ? agent : `${agent}.service`;
}
