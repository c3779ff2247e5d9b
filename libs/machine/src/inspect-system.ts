/** Inspects this machine's operating system: firewall, SELinux, FIPS mode and Perl. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Listener, SystemFacts } from "@quorate/health";
import { firewallFacts } from "./inspect-firewall.ts";
import type { Inspector } from "./read-only-command-runner.ts";

const SELINUX_MODES: Readonly<Record<string, string>> = { "1": "enforcing", "0": "permissive" };

/** Tests set `root` to a fake file system root. */
export async function systemFacts(
  inspector: Inspector,
  listeners: readonly Listener[],
  root = "/",
): Promise<SystemFacts> {
  const read = (path: string): Promise<string> =>
    readFile(join(root, path), "utf8").then(
      (text) => text.trim(),
      () => "",
    );
  const [firewall, enforce, fips, perl] = await Promise.all([
    firewallFacts(inspector, listeners),
    read("sys/fs/selinux/enforce"),
    read("proc/sys/crypto/fips_enabled"),
    inspector.call(join(root, "usr/bin/perl"), ["-MPOSIX", "-e", "1"]),
  ]);
  return {
    firewall,
    selinux: SELINUX_MODES[enforce] ?? "disabled",
    isFips: fips === "1",
    hasPerl: perl.code === 0 || perl.timedOut,
  };
}
