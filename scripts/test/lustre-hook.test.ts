/** Runs the health hook for Lustre's recovery, with a fake `findmnt` and `lctl`. */
import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

const SCRIPT = `findmnt() { case $* in *OPTIONS) echo "$MOUNT" ;; *) echo "\${MOUNT% *}" ;; esac; }
lctl() {
  case $3 in
    *.f-OST0000.*) echo "status: COMPLETE" ;;
    *.f-OST0001.*) echo "status: RECOVERING" ;;
  esac
}
. deploy/hooks/recovery/lustre`;

test.each([
  ["/mnt/lustre/f-OST0000 ro", 0],
  ["/mnt/lustre/f-OST0001 ro", 1],
  ["/mnt/lustre/OST0000 ro,svname=f-OST0000,osd=osd-zfs", 0],
  ["/mnt/lustre/OST0001 ro,svname=f-OST0001,osd=osd-zfs", 1],
  ["/mnt/lustre/OST0001 ro", 1],
  ["/mnt/lustre/shelf ro,svname=f-OST0001", 1],
  ["/mnt/lustre/f-MGS ro,svname=MGS,nosvc", 0],
  ["/mnt/lustre/client rw,flock", 0],
])("with the mount %s, the hook exits with %i", (mount, want) => {
  const env = { ...process.env, MOUNT: mount };
  expect(spawnSync("sh", ["-c", SCRIPT], { env, timeout: 30_000 }).status).toBe(want);
});
