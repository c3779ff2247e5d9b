/** Agents of class `systemd` are units, whose type may be left out when it is `service`. */
const TYPE = /\.(?:service|socket|mount|automount|swap|target|timer|path|slice|scope|device)$/;

export function unitOf(agent: string): string {
  return TYPE.test(agent) ? agent : `${agent}.service`;
}
