/** Tests the disk checks that hold for Quorate's agent and, through the guard, for Debian's. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { installation } from "@quorate/fixtures/installation";
import { DISK_REPORT_VARIABLE, exitReason } from "@quorate/ocf";
import { describe, expect, test } from "vitest";
import { AGENT_PROVIDERS, type AgentProvider } from "../testbed/agents.ts";
import { findResourceAgents } from "../testbed/resource-agents.ts";
import { startAgentSandbox } from "./agent-sandbox.ts";
import { canCompareAgents } from "./compare-agents.ts";

const OCF = join(installation.root, "deploy", "ocf");
const debianRoot = (await findResourceAgents(installation.cacheDir)) ?? "";
const RECURRING = { CRM_meta_interval: "10000" };
const LOOK = { CRM_meta_quorate_look: "true" };
const REMEDY = "Attach the right disk, or run `quorate resource accept-disk fs`";

/** A name that begins with `CRM_meta_` is a meta attribute. */
type Parameters = Readonly<Record<string, string>>;

interface Node {
  readonly uuid: string;
  /** Returns the exit code, the lines of the contract with U for the UUID, and the reason. */
  readonly call: (action: string, parameters?: Parameters) => Promise<string>;
  readonly shell: (script: string) => Promise<string>;
}

/** Runs `steps` in a sandbox in which /run/disk has an ext4 with a UUID of its own. */
async function onNode(
  provider: AgentProvider,
  steps: (node: Node) => Promise<void>,
): Promise<void> {
  const sandbox = await startAgentSandbox();
  const uuid = crypto.randomUUID();
  const call: Node["call"] = async (action, parameters = {}) => {
    const all = { device: "/run/disk", directory: "/run/mnt", fstype: "ext4", ...parameters };
    const debian = join(debianRoot, "resource.d/heartbeat/Filesystem");
    const command =
      provider === "quorate"
        ? [join(OCF, "quorate/Filesystem"), action]
        : [join(OCF, "lib/file-system-guard"), action, debian];
    const { code, stdout, stderr } = await sandbox.run(command, {
      OCF_ROOT: debianRoot,
      OCF_RESOURCE_INSTANCE: "fs",
      OCF_EXIT_REASON_PREFIX: "ocf-exit-reason:",
      HA_RSCTMP: "/run/resource-agents",
      [DISK_REPORT_VARIABLE]: "1",
      ...Object.fromEntries(
        Object.entries(all).map(([name, value]) => [`OCF_RESKEY_${name}`, value]),
      ),
    });
    const lines = stdout.match(/(?<=^quorate-disk(?:: |-)).*/gm) ?? [];
    return [code, ...lines, exitReason(stderr)]
      .filter((part) => part !== "")
      .join("; ")
      .replaceAll(uuid, "U")
      .replaceAll(/\/dev\/loop\d+/g, "/run/disk");
  };
  try {
    await sandbox.shell(`
      ln -s "$(mktemp "${process.env["QUORATE_TEST_DIR"]}/disk-XXXXXX")" image
      truncate -s 8M image; mkfs.ext4 -q -U ${uuid} image; mkdir mnt hand
      ln -s "$(losetup -f --show image)" disk`);
    await steps({ uuid, call, shell: (script) => sandbox.shell(script) });
  } finally {
    await sandbox.shell(`losetup -d "$(readlink disk)"`).finally(() => sandbox.remove());
  }
}

/** Returns a script that leaves a process with the disk open, and writes its id to /run/pid. */
function opener(flag: string, prefix = ""): string {
  const program = `sysopen(F, "disk", ${flag}) or die; $pid = fork or sleep; print $pid`;
  return `${prefix} perl -MFcntl -e '${program}' >pid 2>&1`;
}

function numbers(minimum: number | null, number: number): Parameters {
  return {
    ...(minimum !== null && { CRM_meta_quorate_disk_minimum: String(minimum) }),
    CRM_meta_quorate_disk_number: String(number),
  };
}

function older(has: string, minimum: number): string {
  return `/run/disk has an older copy of the file system (${has}) than fs has last had (start number ${minimum}). ${REMEDY}`;
}

describe.runIf(canCompareAgents).each(AGENT_PROVIDERS)("ocf:%s:Filesystem", (provider) => {
  const check = (name: string, steps: (node: Node) => Promise<void>): void =>
    test.concurrent(name, () => onNode(provider, steps));

  check("a start mounts only the required and granted disk", async ({ uuid, call, shell }) => {
    const before = await shell("debugfs -w -R 'ssv state 0' disk >&2; md5sum <image");
    const start = (required: string): Promise<string> =>
      call("start", {
        run_fsck: "force",
        CRM_meta_quorate_disk: "none",
        CRM_meta_quorate_disk_required: required,
      });
    expect(await start("uuid=b")).toBe(
      `5; /run/disk has another file system (UUID U) than fs has last had (UUID b). ${REMEDY}`,
    );
    expect(await start(`uuid=${uuid}`)).toMatch(/^203; uuid=U; /);
    expect(await shell("sync; md5sum <image")).toBe(before);
    await shell("mkfs.ext4 -q -F -U clear disk");
    expect(await start("uuid=b")).toMatch(/^5; \S+ has another file system \(no UUID\)/);
    await shell(`mkfs.ext2 -q -F -U ${uuid} disk`);
    const passive = { fstype: "ext2", options: "ro", run_fsck: "no" };
    const required = { ...passive, CRM_meta_quorate_disk_required: `uuid=${uuid}` };
    expect(await call("start", required)).toMatch(/^0/);
  });

  check("another disk that is mounted fails only a probe and a start", async ({ call, shell }) => {
    await shell("mount disk mnt");
    const required = { CRM_meta_quorate_disk_required: "uuid=b" };
    expect(await call("monitor", { ...required, ...RECURRING })).toBe("0; uuid=U; number: 0");
    for (const action of ["monitor", "start"])
      expect(await call(action, required)).toMatch(/^1; uuid=U; \S+ has another file system/);
    await shell(`rm resource-agents/*.disk; mount --bind /bin/false "$(command -v blkid)"`);
    expect(await call("monitor", required)).toBe("0");
    expect(await call("start", required)).toMatch(/^1; blkid cannot identify/);
    expect(await call("stop")).toBe("0");
  });

  check("each start raises the number, and an older copy is refused", async ({ call, shell }) => {
    expect(await call("start", numbers(3, 4))).toBe(`5; ${older("no start number", 3)}`);
    expect(await call("monitor")).toBe("7");
    expect(await call("start", numbers(null, 4))).toBe("0; uuid=U; number: 4");
    // A copy of the mounted disk has the number, so it was synced
    await shell("cp image copy; e2fsck -p copy; debugfs -R 'ea_list /' copy | grep 'start.*\"4\"'");
    expect(await call("monitor", RECURRING)).toBe("0; uuid=U; number: 4");
    expect(await call("start", numbers(4, 2))).toBe("0; uuid=U; number: 5");
    for (const action of ["monitor", "start"])
      expect(await call(action, numbers(6, 7))).toMatch(/^1; uuid=U; .*older copy/);
    expect(await call("stop")).toBe("0");
    expect(await call("start", numbers(6, 7))).toBe(`5; ${older("start number 5", 6)}`);
    const last = Number.MAX_SAFE_INTEGER;
    expect(await call("start", numbers(5, last))).toBe(`0; uuid=U; number: ${last}`);
    expect(await call("start", numbers(last, 1))).toBe("0; uuid=U");
  });

  check("a read-only mount only compares, and a failed write fails nothing", async (node) => {
    const { call, shell } = node;
    expect(await call("start", { options: "ro", ...numbers(1, 2) })).toMatch(/^5; /);
    expect(await call("start", { options: "ro", ...numbers(null, 2) })).toBe("0; uuid=U");
    await shell("mount -o remount,rw mnt; chattr +i mnt");
    expect(await call("stop")).toBe("0");
    expect(await call("start", numbers(null, 2))).toBe("0; uuid=U");
    expect(await call("monitor", RECURRING)).toBe("0; uuid=U; number: 0");
  });

  check("a look tells which disks the node sees", async ({ uuid, call, shell }) => {
    // Hides the other disks of this machine
    await shell(`mkdir block; ln -s /sys/block/$(basename $(readlink disk)) block
      e2label disk fs-$$; e2label disk >label; mount --bind block /sys/class/block`);
    const look = (sought: string, device = "/run/disk"): Promise<string> =>
      call("monitor", { ...LOOK, CRM_meta_quorate_disk_sought: sought, device });
    expect(await look(uuid)).toBe("7; uuid=U recorded=yes");
    expect(await look("b")).toBe("7; uuid=U recorded=no");
    expect(await look("b", `-L ${(await shell("cat label")).trim()}`)).toMatch(/^7; uuid=U /);
    expect(await look(uuid, "/run/absent")).toBe("7; uuid=none recorded=yes");
    await shell("mknod drbd b 147 99");
    expect(await look(uuid, "/run/drbd")).toBe("7");
    await shell("wipefs -a disk");
    expect(await look(uuid)).toBe("7; uuid=none recorded=no");
    await shell(`mount --bind /bin/false "$(command -v dd)"`);
    expect(await look(uuid)).toBe("7");
  });

  check("a mount by hand counts as a use of the disk", async ({ call, shell }) => {
    await shell("mount disk hand");
    await expectInUse(call, "/run/disk is mounted on /run/hand, not on /run/mnt");
    await shell("umount hand");
    expect([await call("stop"), await call("monitor")]).toEqual(["0", "7"]);
  });

  check("a program that holds the disk counts as a use of it", async ({ call, shell }) => {
    // The agent's record of its mount must not turn the stop into one that gets the node fenced
    await call("start");
    await shell(`umount mnt; ${opener("O_EXCL")}`);
    await expectInUse(call, "/run/disk is in use by perl (process ");
    await shell("rm resource-agents/*.mount");
    await expectInUse(call, "/run/disk is in use by perl (process ");
    await shell("kill $(cat pid)");
    expect([await call("stop"), await call("monitor")]).toEqual(["0", "7"]);
  });

  for (const [holder, script] of Object.entries({
    "a reader": opener("O_RDONLY"),
    "another node on this kernel": opener("O_EXCL", "unshare --net --uts"),
    "a resource's fsck": opener("O_EXCL", "env OCF_RESKEY_device=a OCF_RESKEY_directory=b"),
    "a stack on the disk": `${opener("O_EXCL")}
      number=$(mountpoint -x "$(readlink disk)"); mkdir -p block/$number/holders/dm-0
      echo $number >block/$number/dev; mount --bind block /sys/dev/block`,
  }))
    check(`${holder} is no such program`, async ({ call, shell }) => {
      await shell(script);
      expect([await call("monitor", LOOK), await call("stop")]).toEqual(["7", "0"]);
    });

  check("a number that a copy of files has removed is put back", async ({ call, shell }) => {
    const remove = `python3 -c 'import os; os.removexattr("mnt", "trusted.quorate.start")'`;
    expect(await call("start", numbers(null, 5))).toBe("0; uuid=U; number: 5");
    await shell(remove);
    expect(await call("monitor", numbers(5, 0))).toBe("0; uuid=U; number: 5");
    await shell(remove);
    await call("stop");
    expect(await call("start", numbers(5, 6))).toBe("0; uuid=U; number: 6");
  });

  check("a mounted disk that only has the name is of no concern", async ({ call, shell, uuid }) => {
    await shell("mount disk hand");
    const other = { CRM_meta_quorate_disk_own: "b", CRM_meta_quorate_disk_required: "uuid=b" };
    expect([await call("monitor", other), await call("stop", other)]).toEqual(["7", "0"]);
    expect(await call("start", other)).toMatch(/^5; .* has another file system/);
    expect(await call("monitor", { ...LOOK, CRM_meta_quorate_disk_own: uuid })).toMatch(/^202/);
  });

  check("another disk on the directory is neither reported nor unmounted", async (node) => {
    const { call, shell } = node;
    const mountOther = "mount -o loop other mnt";
    await shell("truncate -s 8M other; mkfs.ext4 -q other");
    await call("monitor");
    for (const mount of [mountOther, "mount -t tmpfs none mnt"]) {
      await shell(mount);
      expect([await call("monitor"), await call("stop")]).toEqual(["7", "0"]);
      await shell("umount mnt");
    }
    await call("start");
    await shell(mountOther);
    expect(await call("monitor", RECURRING)).toMatch(/^1; uuid=U; .* is mounted over /);
  });

  check("an unrecorded mount is stopped although its link has changed", async (node) => {
    const { call, shell, uuid } = node;
    await shell("mount disk mnt; truncate -s 8M other; mkfs.ext4 -q other");
    const moved = { device: "/run/other", CRM_meta_quorate_disk_own: uuid };
    expect(await call("monitor", moved)).not.toMatch(/^7/);
    expect(await call("stop", moved)).toBe("0");
    await shell("! mountpoint mnt");
  });

  check("a monitor fails after a short read", async ({ call, shell }) => {
    await call("start");
    await call("monitor");
    await shell("truncate -s 512 image; losetup -c $(readlink disk)");
    expect(await call("monitor", RECURRING)).toMatch(/^1; .*it ends after 512 bytes/);
  });

  check("file systems without a disk are left to the agent", async ({ call, shell }) => {
    const bind = { device: "/run/hand", fstype: "none", options: "bind" };
    for (const parameters of [{ device: "none", fstype: "tmpfs" }, bind]) {
      const all = { ...parameters, ...numbers(null, 2) };
      const results: string[] = [];
      for (const action of ["start", "monitor", "stop", "monitor"])
        results.push(await call(action, all));
      expect(results).toEqual(["0", "0", "0", "7"]);
    }
    await shell("! mountpoint mnt");
  });

  check("a failed mount is reported with its reason", async ({ call }) => {
    expect(await call("start", { options: "unknown" })).toMatch(/^1; uuid=U; .*mount.*\/run\/mnt/);
  });
});

describe.runIf(canCompareAgents).concurrent("the guard, with a link that has changed", () => {
  const MOUNT = "mount disk mnt; truncate -s 8M other; mkfs.ext4 -q other";
  const MOVED = { device: "/run/other" };

  test("stops a mount that it has never seen, also without the cluster's UUID", () =>
    onNode("heartbeat", async ({ call, shell }) => {
      await shell(MOUNT);
      expect(await call("monitor", MOVED)).toMatch(/^1; .* mounted instead of \/run\/other/);
      expect(await call("stop", MOVED)).toBe("0");
      await shell("! mountpoint mnt");
    }));

  test("does not believe an agent that overlooks the mount", () =>
    onNode("heartbeat", async ({ shell, uuid }) => {
      await shell(`${MOUNT}; printf '#!/bin/sh\\nexit 7\\n' >absent; chmod +x absent`);
      const parameters = `device=/run/other directory=/run/mnt CRM_meta_quorate_disk_own=${uuid}`;
      const variables = parameters.replaceAll(/\S+/g, "OCF_RESKEY_$&");
      const guard = `${variables} ${OCF}/lib/file-system-guard monitor /run/absent`;
      expect(await shell(`${guard} 2>&1 || echo $?`)).toMatch(/does not find it\n1\n$/);
    }));
});

describe.runIf(canCompareAgents).concurrent("the default monitor", () => {
  const RUNNING = "0; uuid=U; number: 0";
  const NOTES = "cat resource-agents/storage-notes/fs 2>/dev/null || :";
  const FAR_DISK = `touch far; perl ${import.meta.dirname}/far-disk.pl image far server
    losetup -d "$(readlink disk)"; ln -sfn "$(losetup -f --show far)" disk`;

  test("reads nothing if san_check is off", () =>
    onNode("quorate", async ({ call, shell }) => {
      await call("start");
      await call("monitor");
      await shell("truncate -s 512 image; losetup -c $(readlink disk)");
      expect(await call("monitor", { ...RECURRING, san_check: "no" })).toBe(RUNNING);
    }));

  test("succeeds on a full and frozen file system", () =>
    onNode("quorate", async ({ call, shell }) => {
      await call("start");
      await shell("cat /dev/zero >mnt/big || fsfreeze -f mnt");
      const result = await call("monitor", RECURRING).finally(() => shell("fsfreeze -u mnt"));
      expect([result, await shell(NOTES)]).toEqual([RUNNING, "space /run/mnt\n"]);
    }));

  // Skipped without FUSE
  test.runIf(existsSync("/dev/fuse"))("notes a hang, and fails only after an I/O error", () =>
    onNode("quorate", async ({ call, shell }) => {
      await shell(FAR_DISK);
      await call("start");
      await call("monitor");
      await shell("sync -f mnt; kill -STOP $(cat server)");
      const brief = { ...RECURRING, CRM_meta_timeout: "2000" };
      try {
        for (let count = 0; count < 3; count++) expect(await call("monitor", brief)).toBe(RUNNING);
        const readers = "cat /proc/[0-9]*/comm 2>/dev/null | grep -cx dd";
        expect(await shell(`${NOTES}; ${readers}`)).toBe("stalled /run/mnt\n1\n");
      } finally {
        await shell("kill -CONT $(cat server)");
      }
      expect([await call("monitor", RECURRING), await shell(NOTES)]).toEqual([RUNNING, ""]);
      await shell("kill -9 $(cat server)");
      expect(await call("monitor", RECURRING)).toMatch(/^1; .*Input\/output error/);
    }),
  );
});

async function expectInUse(call: Node["call"], reason: string): Promise<void> {
  // A probe and a stop first wait for the disk to become free
  const results = await Promise.all([
    call("monitor", LOOK),
    call("monitor"),
    call("start"),
    call("stop"),
  ]);
  expect(results.map((result) => result.replace("uuid=U; ", ""))).toEqual(
    [202, 1, 1, 201].map((code) => expect.stringContaining(`${code}; ${reason}`)),
  );
}
