/** Inspects this machine's operating system: firewall, SELinux, FIPS mode and Perl. */
import { join } from "node:path";
import type { Listener, Fact } from "@quorate/health";
import { firewallFacts } from "./inspect-firewall.ts";
import { type Inspector, fileText } from "./read-only-command-runner.ts";

const SELINUX_MODES: Readonly<Record<string, string>> = { "1": "enforcing", "0": "permissive" };

/** Tests set `root` to a fake file system root. */
export async function systemFacts(
  inspector: Inspector,
  listeners: readonly Listener[],
  root = "/",
): Promise<Fact<"system">> {
  const [firewall, enforce, fips, perl] = await Promise.all([
    firewallFacts(inspector, listeners),
    fileText(root, "sys/fs/selinux/enforce"),
    fileText(root, "proc/sys/crypto/fips_enabled"),
    inspector.call(join(root, "usr/bin/perl"), ["-MPOSIX", "-e", "1"]),
  ]);
  const pid = enforce === "1" ? await executorPid(inspector) : null;
  const label = pid === null ? "" : await fileText(root, `proc/${pid}/attr/current`);
  return {
    firewall,
    selinux: SELINUX_MODES[enforce ?? ""] ?? "disabled",
    executorDomain: label?.split(":")[2] ?? null,
    isFips: fips === "1",
    hasPerl: perl.code === 0 || perl.timedOut,
  };
}

async function executorPid({ call }: Inspector): Promise<string | null> {
  const units = ["quorate-executor.service", "quorate-node.service"];
  const { stdout } = await call("systemctl", ["show", "--property=MainPID", "--value", ...units]);
  return /^[1-9]\d*$/m.exec(stdout)?.[0] ?? null;
}
