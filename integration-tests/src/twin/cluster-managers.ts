/** The few things that the twin does differently for Pacemaker and for Quorate. */
import { type XmlElement, attribute, makeCib } from "@quorate/cib";
import { schedule } from "@quorate/scheduler";
import type { SystemdMachine } from "../systemd/machines/machine.ts";
import { formPacemaker, isDcIdle } from "../systemd/machines/pacemaker.ts";

export const SIDES = ["pacemaker", "quorate"] as const;
export type Side = (typeof SIDES)[number];

export interface ClusterManager {
  /** The units that start and stop the manager on one node. None of them starts at boot. */
  readonly units: string;
  readonly versionCommand: string;
  /** Makes one cluster of the machines. Pacemaker's tools in /usr/sbin then work on it. */
  form(machines: readonly SystemdMachine[]): Promise<void>;
  /** True if the manager neither works nor plans to. */
  isIdle(machine: SystemdMachine, cib: XmlElement): Promise<boolean>;
}

/** Long enough for a busy host. */
const TOKEN_MS = 5_000;

const PACEMAKER: ClusterManager = {
  units: "pacemaker corosync",
  versionCommand: "pacemakerd --version | head -1",
  form: (machines) => formPacemaker(machines, { totem: { token: TOKEN_MS }, startsAtBoot: false }),
  isIdle: (machine, cib) => isDcIdle(machine, `node${attribute(cib, "dc-uuid")}`),
};

const QUORATE: ClusterManager = {
  units: "quorate.target",
  versionCommand: "echo Quorate $(quorate --version)",
  async form([first, ...others]) {
    const output = await first!.must("quorate init --cluster shop");
    // The recorded Pacemaker has no default stickiness
    await first!.must("quorate crm crm_attribute -t rsc_defaults -n resource-stickiness -D");
    const [join = ""] = /quorate join \S+ --token \S+/.exec(output) ?? [];
    // One after the other, so that the nodes get the same ids in every run
    for (const machine of others) await machine.must(join);
    const script = `set -e
/usr/lib/quorate/deploy/crm-tools/install.sh --divert
rm /etc/systemd/system/multi-user.target.wants/quorate*`;
    await Promise.all([first!, ...others].map((machine) => machine.must(script)));
  },
  isIdle(_machine, cib) {
    const { actions } = schedule(makeCib(cib), Date.now(), "acted").graph;
    return Promise.resolve(actions.every(({ kind }) => kind === "pseudo"));
  },
};

export const MANAGERS: Readonly<Record<Side, ClusterManager>> = {
  pacemaker: PACEMAKER,
  quorate: QUORATE,
};
