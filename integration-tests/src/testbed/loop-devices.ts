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
