/** The units must work with systemd 239, which RHEL 8 has. */
import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { NATS_SERVER_DIRECTORIES } from "../../libs/core/src/distribution.ts";

const UNITS = join(import.meta.dirname, "../../deploy/systemd");
/** Source: src/core/load-fragment-gperf.gperf.m4 of RHEL 8's systemd. Extend it only from there. */
const IN_239 = `After Before CacheDirectory Conflicts Description Documentation DynamicUser
  Environment EnvironmentFile ExecReload ExecStart ExecStartPost ExecStartPre ExecStop KillMode
  KillSignal LimitCORE LimitMEMLOCK LimitNOFILE MemoryMax MemorySwapMax Nice NoNewPrivileges
  NotifyAccess OOMScoreAdjust PartOf PrivateTmp ProtectHome ProtectSystem RemainAfterExit Restart
  RestartPreventExitStatus RestartSec RuntimeDirectory RuntimeDirectoryPreserve SendSIGHUP Slice
  StartLimitIntervalSec StateDirectory StateDirectoryMode StopWhenUnneeded SyslogIdentifier TasksMax
  TimeoutStartSec TimeoutStopSec Type=notify Type=oneshot WantedBy Wants WorkingDirectory`.split(
  /\s+/,
);
/** systemd 239 ignores these. The suite `rpm` runs a cluster without them. */
const DISPENSABLE = ["LoadCredential", "MemoryMin", "OOMPolicy", "SetCredential", "Type=exec"];

const read = (unit: string): string => readFileSync(join(UNITS, unit), "utf8");

test("every directive exists in systemd 239, or the units work without it", () => {
  const used = readdirSync(UNITS).flatMap((unit) => read(unit).match(/^Type=.*|^\w+(?==)/gm) ?? []);
  const newer = new Set(used.filter((directive) => !IN_239.includes(directive)));
  expect([...newer].toSorted()).toEqual(DISPENSABLE);
});

test("the bus unit finds nats-server where `quorate init` looks for it", () => {
  const line = `\nEnvironment=PATH=${NATS_SERVER_DIRECTORIES.join(":")}\n`;
  expect(read("quorate-nats-server.service")).toContain(line);
});
