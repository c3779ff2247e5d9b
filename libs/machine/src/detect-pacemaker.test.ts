import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { isPacemakerRunning } from "./detect-pacemaker.ts";

/** The socket of Pacemaker 3.0's executor. */
const LRMD = `@lrmd${"@".repeat(103)}`;

test.each([
  { when: "its executor listens", socket: LRMD, name: "pacemaker-execd", want: true },
  { when: "its sockets are files", socket: "/run/crmd", name: "pacemaker-contr", want: true },
  { when: "it has another network namespace", socket: "@dbus", name: "pacemaker-execd" },
  { when: "it has another PID namespace", socket: LRMD, name: "pacemaker-execd", ids: "70\t9" },
  { when: "it has exited", socket: LRMD, name: "pacemaker-execd", state: "Z (zombie)" },
  { when: "only the pacemakerd tool runs", socket: LRMD, name: "pacemakerd" },
  { when: "a socket has a similar name", socket: "@lrmd-proxy", name: "pacemaker-execd" },
])("detects Pacemaker correctly if $when", (given) => {
  const { socket, name, ids = "70", state = "S (sleeping)", want = false } = given;
  const proc = mkdtempSync(join(tmpdir(), "quorate-proc-"));
  onTestFinished(() => rmSync(proc, { recursive: true }));
  for (const folder of ["self/net", "70", "71"]) mkdirSync(join(proc, folder), { recursive: true });
  const line = `000000000733719b: 00000002 00000000 00010000 0001 01 4575276 ${socket}`;
  writeFileSync(join(proc, "self/net/unix"), `Num RefCount Protocol\n${line}\n`);
  writeFileSync(join(proc, "self/status"), "Name:\tnode\nState:\tR (running)\nNSpid:\t50\n");
  writeFileSync(join(proc, "70/status"), `Name:\t${name}\nState:\t${state}\nNSpid:\t${ids}\n`);
  expect(isPacemakerRunning(proc)).toBe(want);
});
