/** Sets Debian's Pacemaker and Corosync up, and observes them through their tools and logs. */
import { randomBytes } from "node:crypto";
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import { until } from "../../testbed/until.ts";
import { corosyncTimeouts } from "../corosync-timeouts.ts";
import { type Entry, type Manager, type Roles, type Site, WAIT } from "./manager.ts";

/**
 * One of two nodes must wait before it fences, or a split ends with both off. The node without the
 * resources waits, as in Quorate.
 */
export const PACEMAKER_RACE_DELAY_S = 5;

export async function startPacemaker(
  machines: readonly SystemdMachine[],
  { toleranceMs, resources }: Site,
): Promise<Manager> {
  const first = machines[0]!;
  const must = async (command: string): Promise<void> => void (await first.must(command));
  const start = `set -e
printf %s '${corosyncConf(machines, toleranceMs)}' > /etc/corosync/corosync.conf
(umask 077; printf %s '${randomBytes(128).toString("hex")}' > /etc/corosync/authkey)
systemctl enable --now --quiet corosync pacemaker`;
  await Promise.all(machines.map((machine) => machine.must(start)));
  // Before a DC is elected, a change could be lost
  const hasDc = async (): Promise<boolean> => (await first.run("crmadmin -D -t 2s")).code === 0;
  await until("Pacemaker to elect a DC", hasDc, WAIT);
  const delay = machines.length === 2 ? `priority-fencing-delay=${PACEMAKER_RACE_DELAY_S}s` : "";
  // Pacemaker would take the load of the host for its own, and slow down
  await must(`set -e
pcs cluster cib new.xml
pcs -f new.xml property set load-threshold=10000% ${delay}
pcs -f new.xml resource defaults update resource-stickiness=1 priority=1
${resources.map((one) => `pcs -f new.xml resource create ${one} --no-default-ops`).join("\n")}
pcs cluster cib-push new.xml --config`);

  async function idleRoles(): Promise<Roles | null> {
    const xml = await first.must("crm_mon --output-as=xml");
    const online = xml.match(
      /<node name=[^>]* online="true"[^>]* pending="false" unclean="false"/g,
    );
    const dc = /<current_dc present="true"[^>]* name="([^"]+)"/.exec(xml)?.[1];
    const server = /<resource id="server"[^>]* role="Started"[^>]*>\s*<node name="([^"]+)"/;
    const active = server.exec(xml)?.[1];
    if (online?.length !== machines.length || dc === undefined || active === undefined) return null;
    const state = await first.must(`crmadmin --timeout 3s --status ${dc} 2>&1`);
    return state.includes("S_IDLE") ? { dc, active } : null;
  }
  const settle = (): Promise<Roles> => until("Pacemaker to be idle", idleRoles, WAIT);

  async function timeline(sinceMs: number): Promise<readonly Entry[]> {
    const since = `--since @${(sinceMs / 1_000).toFixed(3)}`;
    const command = `journalctl --quiet -o short-unix -t pacemaker-controld ${since}`;
    const journals = await Promise.all(machines.map((machine) => machine.run(command)));
    return journals
      .flatMap(({ stdout }) => [...stdout.matchAll(/^([\d.]+) (.*)$/gm)])
      .map(([, seconds, text]) => ({ atMs: Math.round(Number(seconds) * 1_000), text: text! }))
      .toSorted((a, b) => a.atMs - b.atMs);
  }

  return {
    settle,
    async move(node) {
      await must(`crm_resource --resource web --move --node ${node}`);
      await until("the group to move", async () => (await settle()).active === node, WAIT);
      await must("crm_resource --resource web --clear");
    },
    cleanUp: (resource) => must(`crm_resource --cleanup --resource ${resource}`),
    addDevice: ({ id, definition }) => must(`pcs stonith create ${id} ${definition}`),
    removeDevice: ({ id }) => must(`pcs stonith delete ${id}`),
    async steps(node, sinceMs) {
      const entries = await timeline(sinceMs);
      const timeOf = (pattern: string): number | null =>
        entries.find(({ text }) => new RegExp(pattern).test(text))?.atMs ?? null;
      return {
        resourceFailedMs: timeOf(`Result of monitor operation for \\S+ on ${node}: (?!ok)`),
        nodeLostMs: timeOf(`Node ${node} state is now lost`),
        fencingOrderedMs: timeOf(`Requesting fencing .*\\b${node}\\b`),
        fencingConfirmedMs: timeOf(`Peer ${node} was terminated`),
      };
    },
    timeline,
  };
}

/** The machines may not enlarge their socket buffers, hence the section `system`. */
function corosyncConf(machines: readonly SystemdMachine[], toleranceMs: number): string {
  const { tokenMs, consensusMs } = corosyncTimeouts(toleranceMs);
  const nodes = machines.map(
    ({ name, address }, at) => `  node {
    ring0_addr: ${address}
    name: ${name}
    nodeid: ${at + 1}
  }`,
  );
  return `totem {
  version: 2
  cluster_name: web
  crypto_cipher: aes256
  crypto_hash: sha256
  token: ${tokenMs}
  token_coefficient: 0
  consensus: ${consensusMs}
}
nodelist {
${nodes.join("\n")}
}
quorum {
  provider: corosync_votequorum
  two_node: ${machines.length === 2 ? 1 : 0}
}
system {
  allow_knet_handle_fallback: yes
}
`;
}
