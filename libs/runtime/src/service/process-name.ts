/** Names this process for `top` and `ps`, where Node.js calls every process "MainThread". */
import { writeFileSync } from "node:fs";

/**
 * The kernel keeps the first 15 characters. Unlike `process.title`, this leaves the command line
 * alone, which shows the installed version that the process runs.
 */
export function setProcessName(name: string): void {
  try {
    writeFileSync("/proc/self/comm", name);
  } catch {
    // The name is cosmetic, and /proc may be missing or read-only
  }
}
