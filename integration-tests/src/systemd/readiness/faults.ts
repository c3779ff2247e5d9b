/** Faults of a standby that nothing shows while the service runs elsewhere. */
import { FENCE_AGENT } from "./site.ts";

export interface Fault {
  readonly name: string;
  /** Shell commands. */
  readonly make: string;
  readonly repair: string;
  readonly cause: RegExp;
  readonly remedy: RegExp;
  /** Set if the cluster waits a minute on each node for the missing part to return. */
  readonly isSlow?: true;
}

const RELOAD = "systemctl daemon-reload";
const CONF = "/etc/nginx/nginx.conf";

function hidden(path: string, then = "true"): Pick<Fault, "make" | "repair"> {
  return {
    make: `mv ${path} ${path}.hidden && ${then}`,
    repair: `mv ${path}.hidden ${path} && ${then}`,
  };
}

function masked(unit: string): Pick<Fault, "make" | "repair"> {
  return {
    make: `systemctl stop ${unit} && systemctl mask --quiet ${unit}`,
    repair: `systemctl unmask --quiet ${unit}`,
  };
}

const FILES = /with the files of the node that runs server/;
const COPY = /copy it from a node that has it/;

export const FAULTS: readonly Fault[] = [
  {
    name: "nginx.conf is missing",
    ...hidden(CONF),
    cause: /server cannot start: .*nginx\.conf/,
    remedy: FILES,
  },
  {
    name: "the unit is masked",
    ...masked("app"),
    cause: /app\.service is masked/,
    remedy: /systemctl unmask app\.service/,
  },
  {
    name: "the unit's user is missing",
    make: "userdel app",
    repair: "useradd --system -u 802 app",
    cause: /the user app of app\.service does not exist/,
    remedy: /useradd --system app/,
  },
  {
    name: "the interface is missing",
    make: "systemctl stop svc0",
    repair: "systemctl start svc0",
    cause: /no interface svc0, which extra needs/,
    remedy: /set "nic"/,
  },
  {
    name: "the fence secret is missing",
    ...hidden("/etc/power-secret"),
    cause: /secret of the fence device power cannot be read/,
    remedy: COPY,
  },
  {
    name: "nginx.conf has a syntax error",
    make: `echo nonsense >> ${CONF}`,
    repair: `sed -i '$d' ${CONF}`,
    cause: /reported a configuration error/,
    remedy: FILES,
  },
  {
    name: "nginx is not installed",
    ...hidden("/usr/sbin/nginx"),
    cause: /nginx binary not found|program nginx/,
    remedy: /nginx|server/,
  },
  {
    name: "the resource agent is missing",
    ...hidden("/usr/lib/ocf/resource.d/heartbeat/nginx"),
    cause: /server needs ocf:heartbeat:nginx, which is not installed/,
    remedy: /apt install resource-agents/,
    isSlow: true,
  },
  {
    name: "the disk is not attached",
    ...hidden("/dev/sdb"),
    cause: /disk needs \/dev\/sdb, which does not exist/,
    remedy: /attach the disk/,
  },
  {
    name: "the unit's file is missing",
    ...hidden("/usr/lib/systemd/system/app.service", RELOAD),
    cause: /app\.service is not installed/,
    remedy: /copy the unit's file/,
    isSlow: true,
  },
  {
    name: "the unit's group is missing",
    make: "groupdel appdata",
    repair: "groupadd --system -g 801 appdata",
    cause: /the group appdata of app\.service/,
    remedy: /groupadd --system appdata/,
  },
  {
    name: "a required unit is masked",
    ...masked("app-helper"),
    cause: /app-helper\.service is masked, and app\.service requires it/,
    remedy: /systemctl unmask app-helper/,
  },
  {
    name: "the unit's program is not executable",
    make: "chmod -x /usr/local/bin/app",
    repair: "chmod +x /usr/local/bin/app",
    cause: /bin\/app, the program of app\.service, is not executable/,
    remedy: /chmod \+x \/usr\/local\/bin\/app/,
  },
  {
    name: "the unit's environment file is missing",
    ...hidden("/etc/default/app"),
    cause: /default\/app, the environment file/,
    remedy: COPY,
  },
  {
    name: "the unit's directory is missing",
    ...hidden("/srv/app"),
    cause: /srv\/app, the working directory/,
    remedy: COPY,
  },
  {
    name: "the unit refuses a manual start",
    make: `sed -i '1a RefuseManualStart=yes' /usr/lib/systemd/system/app.service && ${RELOAD}`,
    repair: `sed -i 2d /usr/lib/systemd/system/app.service && ${RELOAD}`,
    cause: /RefuseManualStart=yes/,
    remedy: /systemctl edit app\.service/,
  },
  {
    name: "the fence agent is missing",
    ...hidden(FENCE_AGENT),
    cause: /fence_test_power is not installed/,
    remedy: /apt install fence-agents/,
  },
];
