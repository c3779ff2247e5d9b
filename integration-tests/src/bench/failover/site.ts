/** The resources that both cluster managers run, as arguments of `pcs` and of `quorate`. */
import { ADDRESS } from "../../systemd/machines/node-config-files.ts";
import type { AgentProvider } from "../../testbed/agents.ts";
import type { ResourceFault } from "./rows.ts";

export const MOUNT_POINT = "/var/www/html";

interface Member {
  readonly id: string;
  readonly monitorMs: number;
}

/** The member of the group `web` that each fault strikes. */
export const MEMBERS: Readonly<Record<ResourceFault, Member>> = {
  address: { id: "address", monitorMs: 10_000 },
  mount: { id: "disk", monitorMs: 20_000 },
  daemon: { id: "server", monitorMs: 20_000 },
  "main-process": { id: "server", monitorMs: 20_000 },
};

/**
 * Returns the arguments of `resource create` for each member of the group. Quorate has no agent for
 * nginx, so with its own agents the server is Debian's systemd unit.
 */
export function resourceDefinitions(agents: AgentProvider): readonly string[] {
  const define = ({ id, monitorMs }: Member, agent: string): string =>
    `${id} ${agent} op monitor interval=${monitorMs / 1_000}s --group web`;
  const disk = `device=/dev/sdb directory=${MOUNT_POINT} fstype=ext4`;
  return [
    define(MEMBERS.address, `ocf:${agents}:IPaddr2 ip=${ADDRESS} cidr_netmask=24`),
    define(MEMBERS.mount, `ocf:${agents}:Filesystem ${disk}`),
    define(MEMBERS.daemon, agents === "quorate" ? "systemd:nginx" : "ocf:heartbeat:nginx"),
  ];
}
