/** Finds and detaches loop devices, which outlive the namespace and process that created them. */
import { execFileSync, spawnSync } from "node:child_process";

export interface LoopDevice {
  readonly device: string;
  readonly file: string;
}

/** Lists the loop devices whose backing file is in `dir`. */
export function loopDevicesIn(dir: string): readonly LoopDevice[] {
  const list = ["--list", "--noheadings", "--output", "NAME,BACK-FILE"];
  return execFileSync("losetup", list, { encoding: "utf8" })
    .split("\n")
    .filter((line) => line.includes(`${dir}/`))
    .map((line) => ({ device: line.split(" ")[0]!, file: line.slice(line.indexOf(" ")).trim() }));
}

/** Detaches the loop devices whose backing file is in `dir`. */
export function detachLoopDevices(dir: string): void {
  for (const { device } of loopDevicesIn(dir)) spawnSync("losetup", ["-d", device]);
}

/** Sets `lo_sizelimit` with LOOP_GET_STATUS64 and LOOP_SET_STATUS64. Source: loop(4). */
const LIMIT_SIZE = `open D, "<", shift or die $!; $info = "\\0" x 232; ioctl D, 0x4C05, $info or die $!;
  substr($info, 32, 8) = pack "Q", shift; ioctl D, 0x4C04, $info or die $!`;

/** A dead device shrinks to one sector, so that all I/O fails. */
export function setLoopDead(device: string, isDead: boolean): void {
  execFileSync("perl", ["-e", LIMIT_SIZE, device, isDead ? "512" : "0"]);
}
