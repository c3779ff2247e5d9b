/**
 * A default cluster whose group `web` also has a systemd unit and an address on a second interface,
 * and whose fence device needs a secret.
 */
import type { NodeReadiness, Readiness } from "@quorate/client";
import { expect } from "vitest";
import type { InitOptions } from "../machines/cluster.ts";
import { webGroup } from "../machines/init-and-join.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";

export const WAIT = { timeout: 180_000, interval: 500 };
export const FENCE_AGENT = "/usr/sbin/fence_test_power";
/** While this file exists, the fence agent answers queries but switches nothing off. */
export const READ_ONLY = "/etc/power-read-only";
/** With its default URL, the nginx agent ends its validation before it tests the syntax. */
export const VALID_STATUS_URL = "resource update server status10url=http://localhost/";
const MEMBERS = ["address", "disk", "server", "extra", "app"];

const PREPARE = `set -e
groupadd --system -g 801 appdata; useradd --system -u 802 app; mkdir /srv/app
cp /bin/sleep /usr/local/bin/app; echo MODE=test > /etc/default/app
cd /etc/systemd/system
printf '[Service]\\nExecStart=/bin/sleep infinity\\n' > /usr/lib/systemd/system/app-helper.service
cat > /usr/lib/systemd/system/app.service <<'X'
[Unit]
Requires=app-helper.service
[Service]
Type=exec
User=app
Group=appdata
EnvironmentFile=/etc/default/app
WorkingDirectory=/srv/app
ExecStart=/usr/local/bin/app infinity
X
cat > svc0.service <<'X'
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'ip link add svc0 type veth peer name svc1; ip link set svc0 up; ip link set svc1 up'
ExecStop=/bin/ip link del svc0
[Install]
WantedBy=sysinit.target multi-user.target
X
systemctl daemon-reload; systemctl enable --quiet --now svc0
echo secret > /etc/power-secret
printf '#!/bin/sh\\nexec cat /etc/power-secret\\n' > /usr/local/bin/power-secret
chmod +x /usr/local/bin/power-secret
sed -i -e '/^my $action/a die "no password\\\\n" if $options{password_script} && !\`$options{password_script}\`;' \\
  -e '/^my $action/a die "access denied\\\\n" if -e "${READ_ONLY}" && $action =~ /^(off|reboot)$/;' \\
  -e '/^<parameters>/a <parameter name="password_script"><content type="string"/></parameter>' ${FENCE_AGENT}
sync`;

export interface Site {
  readonly cluster: ObservedCluster;
  /** Runs a shell command on all these nodes at once. */
  on(nodes: readonly string[], command: string): Promise<void>;
  /** The nodes of the group's members, as `node` sees them. Null for a member that is down. */
  placesOfWeb(node?: string): Promise<readonly (string | null)[]>;
  roles(): Promise<{ readonly active: string; readonly standbys: readonly string[] }>;
}

export const SITE_OPTIONS: InitOptions = {
  prepare: async (machine) => {
    await machine.must(PREPARE);
  },
  commands: [
    ...webGroup(),
    "quorate wait healthy --timeout 4min",
    "quorate resource create extra ocf:heartbeat:IPaddr2 ip=192.0.2.10 cidr_netmask=24 nic=svc0 --group web",
    "quorate resource create app systemd:app --group web",
    "quorate resource update power password_script=/usr/local/bin/power-secret",
  ],
};

/** `cluster` must have been started with `SITE_OPTIONS`. */
export function siteOf(cluster: ObservedCluster): Site {
  const placesOfWeb: Site["placesOfWeb"] = async (node) => {
    const group = (await cluster.status(node)).resources.find(({ id }) => id === "web");
    return MEMBERS.map((id) => {
      const member = group?.children.find((one) => one.id === id);
      return member?.role === "Started" && !member.failed ? (member.nodes[0] ?? null) : null;
    });
  };
  return {
    cluster,
    placesOfWeb,
    async on(nodes, command) {
      await Promise.all(nodes.map((node) => cluster.machine(node).must(command)));
    },
    async roles() {
      await expect.poll(() => placesOfWeb(), WAIT).not.toContain(null);
      const active = (await placesOfWeb())[0]!;
      return { active, standbys: [...cluster.machines.keys()].filter((one) => one !== active) };
    },
  };
}

export function rowOf({ nodes }: Readiness, node: string): NodeReadiness {
  return nodes.find((one) => one.node === node)!;
}
