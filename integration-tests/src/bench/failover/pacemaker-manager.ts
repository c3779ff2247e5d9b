/** Sets Debian's Pacemaker and Corosync up, and observes them through their tools and logs. */
import type { SystemdMachine } from "../../systemd/machines/machine.ts";
import {
  areOnline,
  configurePacemaker,
  formPacemaker,
  idleDc,
} from "../../systemd/machines/pacemaker.ts";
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
  const must = async (command: string): Promise<void> => {
    await first.must(command);
  };
  await formPacemaker(machines, { totem: corosyncTimeouts(toleranceMs), startsAtBoot: true });
  const delay = `p property set priority-fencing-delay=${PACEMAKER_RACE_DELAY_S}s`;
  const script = `${machines.length === 2 ? delay : ""}
p resource defaults update resource-stickiness=1 priority=1
${resources.map((one) => `p resource create ${one} --no-default-ops`).join("\n")}`;
  await configurePacemaker(machines, script);

  async function idleRoles(): Promise<Roles | null> {
    const dc = (await areOnline(machines)) ? await idleDc(first) : null;
    if (dc === null) return null;
    const server = /<resource id="server"[^>]* role="Started"[^>]*>\s*<node name="([^"]+)"/;
    const active = server.exec(await first.must("crm_mon --output-as=xml"))?.[1];
    return active === undefined ? null : { dc, active };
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
        resourceFailedMs: timeOf(
          `Result of monitor operation for \\S+ on ${node}: (?!ok|OK|Cancelled)`,
        ),
        nodeLostMs: timeOf(`Node ${node} state is now lost`),
        fencingOrderedMs: timeOf(`Requesting fencing .*\\b${node}\\b`),
        fencingConfirmedMs: timeOf(`Peer ${node} was terminated`),
      };
    },
    timeline,
  };
}
