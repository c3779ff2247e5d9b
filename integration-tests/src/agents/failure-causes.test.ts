/** Tests how the cluster classifies the failed starts of real agents that use disks. */
import { join } from "node:path";
import { type OperationResult, startFailureOf } from "@quorate/executor";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { installation } from "@quorate/fixtures/installation";
import { DISK_REPORT_VARIABLE, failureCauseOf } from "@quorate/ocf";
import { describe, expect, test } from "vitest";
import { findResourceAgents, findTrixieAgents } from "../testbed/resource-agents.ts";
import { type AgentSandbox, startAgentSandbox } from "./agent-sandbox.ts";
import { canCompareAgents } from "./compare-agents.ts";

interface Case {
  readonly name: string;
  readonly script?: string;
  readonly parameters?: Readonly<Record<string, string>>;
  /** The exit code and the class. */
  readonly want: string;
}

const OCF = join(installation.root, "deploy", "ocf");
const GUARD = join(OCF, "lib/file-system-guard");
const RELEASES = [
  { release: "12", root: await findResourceAgents(installation.cacheDir) },
  { release: "13", root: canCompareAgents ? await findTrixieAgents(installation.cacheDir) : null },
].flatMap(({ release, root }) => (root === null ? [] : { release, root }));

const FAR_DISK = `losetup -d "$(readlink disk)"; touch far
  perl ${import.meta.dirname}/far-disk.pl image far server
  ln -sf "$(losetup -f --show far)" disk`;
const GRANTED = { CRM_meta_quorate_disk: "none" };
const SHORT = { CRM_meta_timeout: "4000" };
const hang = (program: string): string =>
  `printf '#!/bin/sh\\nsleep 60\\n' >hang; chmod +x hang; mount --bind hang "$(command -v ${program})"`;

const FILE_SYSTEM_CASES: readonly Case[] = [
  { name: "an absent disk", parameters: { device: "/dev/absent" }, want: "5 disk" },
  { name: "an absent image", parameters: { device: "/run/a", options: "loop" }, want: "1 disk" },
  { name: "a disk with I/O errors", script: `${FAR_DISK}; kill $(cat server)`, want: "1 disk" },
  {
    name: "a disk that hangs",
    script: `${FAR_DISK}; kill -STOP $(cat server)`,
    parameters: SHORT,
    want: "1 disk",
  },
  {
    name: "a failed fsck",
    script: "debugfs -w -R 'clri <2>' disk; debugfs -w -R 'ssv state 2' disk",
    parameters: { run_fsck: "force" },
    want: "1 refusal",
  },
  {
    name: "another file system",
    parameters: { CRM_meta_quorate_disk_required: "uuid=b" },
    want: "5 refusal",
  },
  { name: "an empty disk", script: "wipefs -a disk", parameters: GRANTED, want: "1 refusal" },
  { name: "an older copy", parameters: { CRM_meta_quorate_disk_minimum: "3" }, want: "5 refusal" },
  { name: "a mount by hand", script: "mkdir hand; mount disk hand", want: "1 refusal" },
  { name: "a foreign mount", script: "mount -t tmpfs none mnt", want: "1 refusal" },
  {
    name: "a program that holds the disk",
    script: `perl -MFcntl -e 'sysopen(F, "disk", O_EXCL) or die; fork or sleep' >pid 2>&1`,
    want: "1 refusal",
  },
  { name: "a wrong mount option", parameters: { options: "nonsense" }, want: "1 ordinary" },
];

const OWN_CASES: readonly Case[] = [
  { name: "an absent label", parameters: { device: "LABEL=absent-label" }, want: "1 disk" },
  { name: "a mount that hangs", script: hang("mount"), parameters: SHORT, want: "1 timeout" },
  {
    name: "an fsck that hangs",
    script: hang("fsck"),
    parameters: { ...SHORT, run_fsck: "force" },
    want: "1 timeout",
  },
  {
    name: "an absent Lustre target",
    parameters: { device: "/dev/absent", fstype: "lustre" },
    want: "5 disk",
  },
];

interface Start extends Pick<Case, "parameters"> {
  readonly command: readonly string[];
  readonly type: string;
  readonly root: string;
}

async function classify(sandbox: AgentSandbox, start: Start): Promise<[string, string]> {
  const { command, type, root, parameters = {} } = start;
  const { code, stdout, stderr } = await sandbox.run(command, {
    OCF_ROOT: root,
    OCF_RESOURCE_INSTANCE: "r",
    OCF_EXIT_REASON_PREFIX: "ocf-exit-reason:",
    HA_RSCTMP: "/run/resource-agents",
    LVM_SYSTEM_DIR: "/run/lvm-etc",
    [DISK_REPORT_VARIABLE]: "1",
    ...Object.fromEntries(
      Object.entries(parameters).map(([name, value]) => [`OCF_RESKEY_${name}`, value]),
    ),
  });
  const rc = code ?? -1;
  const cause = failureCauseOf({ agent: { class: "ocf", type }, rc, stdout, stderr });
  // Without its reason, only the cause can decide
  const result = { status: "done", rc, exitReason: "", ...(cause !== null && { cause }) };
  return [`${rc} ${startFailureOf(result as OperationResult)}`, stderr];
}

async function checkFileSystem(one: Case, start: Omit<Start, "type">): Promise<void> {
  const sandbox = await startAgentSandbox();
  try {
    await sandbox.shell(`
      ln -s "$(mktemp "${process.env["QUORATE_TEST_DIR"]}/disk-XXXXXX")" image
      truncate -s 8M image; mkfs.ext4 -q image; mkdir mnt
      ln -s "$(losetup -f --show image)" disk
      ${one.script ?? ""}`);
    const disk = { device: "/run/disk", directory: "/run/mnt", fstype: "ext4" };
    const parameters = { ...disk, ...one.parameters };
    const [found, stderr] = await classify(sandbox, { ...start, type: "Filesystem", parameters });
    expect(found, stderr).toBe(one.want);
    expect(stderr, "a warning of Perl").not.toMatch(/\.pl line \d+/);
  } finally {
    await sandbox
      .shell(`[ ! -e server ] || kill -CONT $(cat server) || true; losetup -d "$(readlink disk)"`)
      .finally(() => sandbox.remove());
  }
}

describe.runIf(canCompareAgents)("ocf:quorate:Filesystem", () => {
  const command = [join(OCF, "quorate/Filesystem"), "start"];
  test.each([...FILE_SYSTEM_CASES, ...OWN_CASES])("$name: $want", (one) =>
    checkFileSystem(one, { command, root: "" }),
  );
});

/** The tools see no device of this machine. */
const NO_DISKS = `mkdir dev; for name in null zero urandom; do cp -a /dev/$name dev; done
  mount --bind dev /dev
  mkdir lvm-etc; echo 'global { system_id_source = "uname" }' >lvm-etc/lvm.conf
  printf 'DEVICE /dev/absent*\\nARRAY /dev/md9 UUID=1:2:3:4\\n' | sed 's/[=:]/&0000000/g' >md.conf`;
const fake = (program: string, body: string): string =>
  `cat >stand-ins/${program} <<'END'\n#!/bin/sh\n${body}\nEND\nchmod +x stand-ins/${program}`;
const realTool = async (from: string, name: string, more = ""): Promise<string | null> => {
  const found = canCompareAgents ? await findDebianProgram({ package: from, name }) : null;
  return found === null ? null : `${fake(name, `exec ${found} "$@"`)}\n${more}`;
};
const LVM_LINKS = ["vgs", "vgck", "vgchange", "vgdisplay", "pvscan", "lvs"]
  .map((name) => fake(name, `exec lvm ${name} "$@"`))
  .join("\n");
const lvm = await realTool("lvm2", "lvm", `${LVM_LINKS}\n${fake("gawk", 'exec awk "$@"')}`);
const mdadm = await realTool("mdadm", "mdadm");
const cryptsetup = await realTool("cryptsetup-bin", "cryptsetup");
// These two tools need a kernel module even to fail
const zpool = (message: string): string =>
  fake("zpool", `[ $1 = list ] || echo "cannot import 'tank': ${message}" >&2; exit 1`);
const NO_TARGET = `${fake("iscsiadm", `[ $1 = --version ] && echo iscsiadm version 2.1.8 || exit 4`)}
  cp /bin/sleep iscsid; ./iscsid 60 >/dev/null 2>&1 &`;

const STACK_CASES = [
  {
    type: "LVM-activate",
    script: lvm,
    parameters: { vgname: "absent", vg_access_mode: "system_id" },
    want: "1 disk",
  },
  { type: "LVM", script: lvm, parameters: { volgrpname: "absent" }, want: "1 disk" },
  {
    type: "Raid1",
    script: mdadm,
    parameters: { raidconf: "/run/md.conf", raiddev: "/dev/md9", udev: "no", force_stop: "no" },
    want: "1 disk",
  },
  {
    type: "mdraid",
    script: mdadm,
    parameters: {
      mdadm_conf: "/run/md.conf",
      md_dev: "/dev/md9",
      wait_for_udev: "no",
      force_stop: "no",
    },
    want: "1 disk",
  },
  {
    type: "crypt",
    script: cryptsetup,
    parameters: { encrypted_dev: "/dev/absent", crypt_dev: "c", key_file: "/run/md.conf" },
    want: "2 disk",
  },
  {
    type: "iscsi",
    script: NO_TARGET,
    parameters: { portal: "127.0.0.1:3260", target: "t" },
    want: "1 disk",
  },
  { type: "ZFS", script: zpool("no such pool available"), want: "1 disk" },
  { type: "ZFS", script: zpool("pool is imported on host 'n2'"), want: "1 refusal" },
];

describe.runIf(canCompareAgents).each(RELEASES)("the agents of Debian $release", ({ root }) => {
  const agent = (type: string): string => join(root, "resource.d/heartbeat", type);
  const command = [GUARD, "start", agent("Filesystem")];

  test.each(FILE_SYSTEM_CASES)("Filesystem, $name: $want", (one) =>
    checkFileSystem(one, { command, root }),
  );

  test("Filesystem without the guard, an absent disk", () =>
    checkFileSystem(FILE_SYSTEM_CASES[0]!, { command: [agent("Filesystem"), "start"], root }));

  test.for(STACK_CASES)("$type: $want", async (one, { skip }) => {
    const { type, script, parameters = { pool: "tank" }, want } = one;
    if (script === null) return skip();
    const sandbox = await startAgentSandbox();
    try {
      await sandbox.shell(`${NO_DISKS}\n${script}`);
      const start = { command: [agent(type), "start"], type, root, parameters };
      const [found, stderr] = await classify(sandbox, start);
      expect(found, stderr).toBe(want);
      expect(stderr, "a missing program").not.toMatch(/: not found/);
    } finally {
      await sandbox.remove();
    }
  });
});
