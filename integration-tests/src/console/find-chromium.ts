import { findDebianProgram } from "@quorate/fixtures/debian-programs";

/** Unpacks Debian's package if Chromium is not installed. Returns null if that fails too. */
export function findChromium(): Promise<string | null> {
  return findDebianProgram({ package: "chromium", name: "chromium" });
}
