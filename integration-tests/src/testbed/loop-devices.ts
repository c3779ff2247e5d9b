/** Loop devices are the kernel's: they outlive the namespace, and the processes, that made them. */
import { execFileSync, spawnSync } from "node:child_process";

export interface LoopDevice {
  readonly device: string;
  readonly file: string;
}

/** Lists the loop devices whose file is in the folder. */
export function loopDevicesIn(dir: string): readonly LoopDevice[] {
  const list = ["--list", "--noheadings", "--output", "NAME,BACK-FILE"];
  return execFileSync("losetup", list, { encoding: "utf8" })
    .split("\n")
    .filter((line) => line.includes(`${dir}/`))
    .map((line) => ({ device: line.split(" ")[0]!, file: line.slice(line.indexOf(" ")).trim() }));
}

/** Detaches those whose file is in the folder. */
export function detachLoopDevices(dir: string): void {
  for (const { device } of loopDevicesIn(dir)) spawnSync("losetup", ["-d", device]);
}
