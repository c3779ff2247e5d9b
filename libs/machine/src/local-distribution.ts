/** Finds out which Linux distribution this machine runs. */
import { readFileSync } from "node:fs";
import { type DistributionFamily, familyOf } from "@quorate/core";

export function localFamily(): DistributionFamily {
  try {
    return familyOf(readFileSync("/etc/os-release", "utf8"));
  } catch {
    return familyOf(""); // the file is optional
  }
}
