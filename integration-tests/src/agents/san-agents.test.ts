/**
 * Tests how the file system agents detect a lost storage network. Neither dm-multipath nor
 * PowerPath is needed: /sys, `dmsetup` and `powermt` are faked.
 */
import { describe, test } from "vitest";
import {
  type AgentCase,
  agentComparison,
  canCompareAgents,
  wantedCases,
} from "./compare-agents.ts";

const DISK = { device: "/run/disk", directory: "/run/mnt", fstype: "ext4" };
const NO_DEBIAN_CHECK = "Debian has no such check";

const machine = {
  boot: `
    image=$(mktemp "${process.env["QUORATE_TEST_DIR"]}/disk-XXXXXX")
    truncate -s 8M "$image"
    mkfs.ext4 -q -F "$image"
    ln -s "$(losetup -f --show "$image")" disk
    mkdir mnt`,
  observe: "",
  end: `losetup -d "$(readlink disk)"`,
};

interface PathOfDisk {
  readonly kernel: "A" | "F";
  readonly device: string;
}

/**
 * Returns a step that makes the loop device appear in /sys as a partition of a multipath device.
 */
function multipath(paths: readonly PathOfDisk[], dmsetup = "exit 0"): string {
  const status = paths.map(({ kernel }, at) => `A 0 1 2 8:${16 * (at + 1)} ${kernel} 0 0 1`);
  const groups = `${paths.length} ${paths.length === 0 ? 0 : 1}`;
  return `$
    disk=/sys/dev/block/$(cat /sys/block/$(basename "$(readlink disk)")/dev)
    umount /sys/dev/block 2>/dev/null || :
    mount -t tmpfs x /sys/dev/block
    map=$disk/slaves/dm-9
    mkdir -p $disk/dm $map/dm $map/slaves
    echo part1-mpath-3600 >$disk/dm/uuid
    echo mpath-3600 >$map/dm/uuid
    echo 253:9 >$map/dev
    ${paths.map(({ device }, at) => pathFolder(at, device)).join("\n")}
    echo '#!/bin/sh
    test "$*" = "status -j 253 -m 9" || exit 9
    echo "0 16384 multipath 2 0 0 0 ${groups} ${status.join(" ")}"
    ${dmsetup}' >stand-ins/dmsetup
    chmod 755 stand-ins/dmsetup
    real=$(command -v dmsetup)
    test "$real" = /run/stand-ins/dmsetup || mount --bind stand-ins/dmsetup "$real"`;
}

function pathFolder(at: number, state: string): string {
  const folder = `$map/slaves/sd${"bcdef"[at]}`;
  return `mkdir -p ${folder}/device; echo 8:${16 * (at + 1)} >${folder}/dev; echo ${state} >${folder}/device/state`;
}

/** Makes `dd` fail, so that the test notices any direct read of the disk. */
const NO_READ = `$
  printf '#!/bin/sh\\necho no read is wanted here; exit 1\\n' >stand-ins/dd
  chmod 755 stand-ins/dd
  mount --bind stand-ins/dd "$(command -v dd)"`;

const RUNNING: PathOfDisk = { kernel: "A", device: "running" };
const FAILED: PathOfDisk = { kernel: "F", device: "running" };
const OFFLINE: PathOfDisk = { kernel: "A", device: "transport-offline" };

const SAN_CHECK: readonly AgentCase[] = [
  {
    name: "one working path is enough, and the disk is not read",
    always: true as const,
    paths: [FAILED, OFFLINE, RUNNING],
    code: 0,
  },
  {
    name: "no path works: one has failed in the kernel, and the other is offline",
    always: true as const,
    paths: [FAILED, OFFLINE],
    code: 1,
    says: /no path to \/dev\/loop\d+ works: sdb failed, sdc transport-offline/,
  },
  {
    name: "a multipath device without any path",
    paths: [],
    code: 1,
    says: /no path to \/dev\/loop\d+ works: there is none/,
  },
  {
    name: "reads the disk if dmsetup fails",
    paths: [FAILED],
    dmsetup: "exit 1",
    code: 1,
    says: /device \/dev\/loop\d+ cannot be read: no read is wanted here/,
  },
].map(({ paths, dmsetup, code, ...rest }) => ({
  ...rest,
  oursOnly: NO_DEBIAN_CHECK,
  parameters: { ...DISK, san_check: "yes" },
  steps: [
    "monitor 7",
    "start 0",
    multipath(paths, dmsetup),
    NO_READ,
    `monitor ${code}`,
    { action: "monitor", code: 0, parameters: { san_check: "" } },
    "stop 0",
    "monitor 7",
  ],
}));

const START_WITHOUT_PATH: AgentCase = {
  name: "a start without a working path fails before it reads the disk",
  always: true,
  oursOnly: NO_DEBIAN_CHECK,
  parameters: { ...DISK, san_check: "yes" },
  steps: [multipath([FAILED]), NO_READ, "start 1", "stop 0"],
  says: /no path to \/run\/disk works: sdb failed/,
};

/** Returns a step that fakes `powermt display dev=emcpowera`, in PowerPath 5's output format. */
function powermt(paths: readonly string[], end = "exit 0"): string {
  return `$
    cat >powermt <<'END'
#!/bin/sh
test "$*" = "display dev=loop" || { echo "Device(s) not found: $*"; exit 1; }
cat <<'TABLE'
Pseudo name=emcpowera
state=alive; policy=CLAROpt; priority=0; queued-IOs=0
==============================================================================
---------------- Host ---------------   - Stor -   -- I/O Path -  -- Stats ---
### HW Path                 I/O Paths    Interf.   Mode    State  Q-IOs Errors
==============================================================================
${paths.join("\n")}
TABLE
${end}
END
    chmod 755 powermt`;
}

const ALIVE = "   1 lpfc                      sde       SP B0     active  alive      0      0";
const DEAD = "   2 qla2xxx                   sdi       SP A1     active  dead       0      1";
const OTHER = "   3 ahci                      sda       SP A1     active  alive      0      0";
const NAMED = "   2 QLogic Fibre Channel 2300 sdc       SP A1     active  alive      0      0";

const POWER_PATH: readonly AgentCase[] = [
  {
    name: "one path that is alive is enough",
    always: true as const,
    paths: [DEAD, ALIVE],
    code: 0,
  },
  { name: "an adapter that is listed by its vendor's name", paths: [NAMED], code: 0 },
  {
    name: "all paths are dead",
    always: true as const,
    paths: [DEAD, DEAD],
    code: 1,
    says: /no path to loop is alive: 2 dead/,
  },
  {
    name: "a path through another kind of adapter does not count",
    paths: [OTHER],
    code: 1,
    says: /there is no path to loop/,
  },
  {
    name: "a powermt that hangs",
    always: true as const,
    paths: [ALIVE],
    end: "sleep 2001",
    code: 1,
    says: /powermt does not answer: given up after \d+ ms/,
  },
].map(({ paths, end, code, ...rest }) => ({
  ...rest,
  oursOnly: NO_DEBIAN_CHECK,
  parameters: { ...DISK, fsname: "pvfs2-ha", conf_dir: "/etc/pvfs2", powermt: "/run/powermt" },
  steps: [
    powermt(paths, end),
    "monitor 7",
    "start 0",
    { action: "monitor", code, parameters: { CRM_meta_timeout: "3000" } },
    "stop 0",
    "monitor 7",
  ],
}));

const WITHOUT_POWERMT: AgentCase = {
  name: "a node without powermt mounts nothing, and says so",
  oursOnly: NO_DEBIAN_CHECK,
  parameters: { ...DISK, powermt: "/run/powermt" },
  steps: ["validate-all 5", "start 5", "monitor 7", "stop 0"],
  says: /\/run\/powermt is not installed/,
};

describe.runIf(canCompareAgents)("Filesystem with san_check", () => {
  const run = agentComparison({ ...machine, type: "Filesystem" });
  test.concurrent.each(wantedCases([...SAN_CHECK, START_WITHOUT_PATH]))("$name", run);
});

describe.runIf(canCompareAgents)("Filesystem-qla-monitor", () => {
  const run = agentComparison({ ...machine, type: "Filesystem-qla-monitor" });
  test.concurrent.each(wantedCases([...POWER_PATH, WITHOUT_POWERMT]))("$name", run);
});
