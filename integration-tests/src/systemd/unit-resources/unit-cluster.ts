/** A cluster without services, to which each test adds its own units and resources. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { ResourceStatus } from "@quorate/wire";
import { until } from "../../testbed/until.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import type { SystemdMachine } from "../machines/machine.ts";
import { TEST_ADDRESS } from "../machines/network.ts";

export const LIMIT_MS: number = 15 * 60_000;
export const WAIT = { timeout: 180_000, interval: 200 } as const;
/** See daemon.pl. */
export const DAEMON = "/usr/local/bin/test-daemon";
export const HUNG_MOUNT = "/usr/local/bin/hung-mount";
export const KILL_DAEMONS = "kill -KILL $(cat /run/test-daemons); rm -f /run/test-daemons";

export const UNIT_SITE: string = `property stonith-enabled=true
rsc_defaults resource-stickiness=1
op_defaults timeout=100s
primitive power stonith:fence_test_power params ip=${TEST_ADDRESS} op monitor interval=60s
location power-on-node3 power 100: node3
`;

export interface UnitCluster extends ObservedCluster {
  /** The machine on which resources start. */
  readonly here: SystemdMachine;
  /** The machine to which they move. */
  readonly there: SystemdMachine;
  /** Runs `quorate ARGS` on node3, which runs no unit. Returns stdout and stderr. */
  quorate(args: string): Promise<string>;
  everywhere(command: string): Promise<void>;
  /** Writes files on all machines. A relative path is in /etc/systemd/system. */
  install(files: Readonly<Record<string, string>>): Promise<void>;
  /** Creates the resource `app` from crmsh's syntax, and waits until it runs on `here`. */
  create(definition: string): Promise<void>;
  /** Moves `app`, and waits until it has started or an operation has failed. */
  move(to: SystemdMachine): Promise<void>;
  /** The messages of the operations that failed during this test. */
  failures(): readonly string[];
  /** The nodes that were fenced during this test. */
  fenced(): readonly string[];
  /** The nodes on which the daemon found that another copy was running. */
  secondCopies(): Promise<readonly string[]>;
  /** Ends the test's processes, removes `app`, and begins the next test. */
  reset(): Promise<void>;
}

/** Installs the test daemons on a cluster that runs `UNIT_SITE`. */
export async function withUnits(cluster: ObservedCluster): Promise<UnitCluster> {
  const machines = [...cluster.machines.values()];
  const here = cluster.machine("node1");
  let mark = cluster.events.mark();
  let fencings = 0;
  const quorate = (args: string): Promise<string> =>
    cluster.machine("node3").must(`quorate ${args} 2>&1`);
  const everywhere = async (command: string): Promise<void> => {
    await Promise.all(machines.map((machine) => machine.must(command)));
  };
  const install: UnitCluster["install"] = (files) => {
    for (const machine of machines) writeFiles(machine, files);
    return everywhere("systemctl daemon-reload");
  };
  const load = async (...lines: readonly string[]): Promise<void> => {
    writeFiles(cluster.machine("node3"), { "/root/app.crm": `${lines.join("\n")}\n` });
    await quorate("configure load update app.crm");
  };
  const placeOn = ({ name }: SystemdMachine): string => `location app-place app inf: ${name}`;
  const app = async (): Promise<ResourceStatus | undefined> =>
    (await cluster.status("node3")).resources.find(({ id }) => id === "app");
  const starts = async (on: SystemdMachine, cause: () => Promise<unknown>): Promise<void> => {
    const after = cluster.events.mark();
    await cause();
    const has = (type: string, node?: string): boolean =>
      cluster.events
        .find({ type, resource: "app", after })
        .some((one) => (node ?? one.node) === one.node);
    const isOver = (): boolean => has("resource.started", on.name) || has("resource.failed");
    await until(`app to start on ${on.name}`, isOver, { timeoutMs: WAIT.timeout });
  };
  const source = (file: string): string => readFileSync(join(import.meta.dirname, file), "utf8");
  await install({ [DAEMON]: source("daemon.pl"), [HUNG_MOUNT]: source("hung-mount.pl") });
  return {
    ...cluster,
    here,
    there: cluster.machine("node2"),
    quorate,
    everywhere,
    install,
    create: (definition) =>
      starts(here, () =>
        load(`primitive app ${definition}`, placeOn(here), "location app-ban app -inf: node3"),
      ),
    move: (to) => starts(to, () => load(placeOn(to))),
    failures: () =>
      cluster.events.find({ type: "resource.failed", after: mark }).map(({ message }) => message),
    fenced: () =>
      cluster
        .fencings()
        .slice(fencings)
        .map((line) => /node\d/.exec(line)?.[0] ?? line),
    async secondCopies() {
      const found = await Promise.all(machines.map((one) => one.run("test -e second-copy")));
      return machines.filter((_, at) => found[at]?.code === 0).map(({ name }) => name);
    },
    async reset() {
      if ((await app()) !== undefined) {
        await quorate("resource disable app");
        for (const machine of machines) await machine.run(KILL_DAEMONS);
        const isStopped = async (): Promise<boolean> => {
          const now = await app();
          if (now?.failed === true) await quorate("resource cleanup app");
          return now?.role === "Stopped" && !now.failed;
        };
        await until("app to stop", isStopped, { timeoutMs: WAIT.timeout });
        await quorate("resource delete app");
      }
      await cluster.settled();
      await everywhere("rm -f second-copy");
      mark = cluster.events.mark();
      fencings = cluster.fencings().length;
    },
  };
}

/** Returns a service unit with the given lines. */
export function service(...lines: readonly string[]): string {
  return ["[Service]", ...lines, ""].join("\n");
}

/**
 * Returns an init script in Debian's style, which passes its action on to systemd. `stop` is the
 * shell command of that action.
 */
export function initScript(daemonArguments: string, stop: string): string {
  return `#!/bin/sh
### BEGIN INIT INFO
# Default-Start: 2 3 4 5
### END INIT INFO
. /lib/lsb/init-functions
case $1 in
  start) ${DAEMON} ${daemonArguments} >/dev/null 2>&1 & echo $! >/run/test-daemon.pid ;;
  stop) ${stop} ;;
esac
`;
}

/** A relative path is in /etc/systemd/system. */
export function writeFiles(
  { root }: SystemdMachine,
  files: Readonly<Record<string, string>>,
): void {
  for (const [name, text] of Object.entries(files)) {
    const path = join(root, name.startsWith("/") ? "" : "etc/systemd/system", name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { mode: text.startsWith("#!") ? 0o755 : 0o644 });
  }
}
