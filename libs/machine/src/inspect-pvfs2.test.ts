/** Runs the node check of PVFS2 on a real file, with a script in place of the resolver. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Cib, emptyCib, parseCib } from "@quorate/cib";
import { runProcess } from "@quorate/runtime";
import { afterAll, expect, test } from "vitest";
import { addedPvfs2Faults, pvfs2Facts } from "./inspect-pvfs2.ts";
import { type Run, createInspector } from "./read-only-command-runner.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-pvfs2-"));
afterAll(() => rmSync(dir, { recursive: true }));

function cibWith(host: string): Cib {
  const file = join(dir, "fs.conf");
  const defaults = "<Defaults>\nTCPBindSpecific yes\n</Defaults>";
  writeFileSync(file, `${defaults}\n<Aliases>\nAlias s tcp://${host}:3334\n</Aliases>\n`);
  const pairs = Object.entries({ fsconfig: file, alias: "s", ip: "192.0.2.1" }).map(
    ([name, value]) => `<nvpair id="${name}" name="${name}" value="${value}"/>`,
  );
  const parsed = parseCib(`<cib admin_epoch="0" epoch="0" num_updates="0"><configuration>
    <crm_config/><nodes/><resources><primitive id="daemon" class="ocf" provider="x" type="PVFS2">
    <instance_attributes id="set">${pairs.join("")}</instance_attributes></primitive></resources>
    <constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("the document is valid");
  return parsed.value.cib;
}

function withResolver(script: string): Run {
  return (options) =>
    runProcess(
      options.command === "perl" ? { ...options, command: "sh", args: ["-c", script] } : options,
    );
}

test("the system's resolver gives the IPv4 address of a name", async () => {
  const { pvfs2Names } = await pvfs2Facts(
    createInspector(runProcess, 60_000),
    cibWith("localhost"),
  );
  expect(pvfs2Names).toEqual([
    {
      cause: "the PVFS2 server name localhost resolves to 127.0.0.1, not to its virtual address",
      remedy: 'make "192.0.2.1 localhost" its only line in /etc/hosts',
      failing: ["daemon"],
      isolated: [],
    },
  ]);
});

test.each([
  { script: "echo 192.0.2.1", faults: 0, problems: [] },
  { script: "true", faults: 1, problems: [] },
  { script: "exit 127", faults: 0, problems: ["names", "answers"] },
])("a resolver that runs `$script`", async ({ script, faults, problems }) => {
  const inspector = createInspector(withResolver(script), 60_000);
  expect((await pvfs2Facts(inspector, cibWith("store"))).pvfs2Names).toHaveLength(faults);
  expect(inspector.problems.map(({ check }) => check)).toEqual(problems);
});

test("a change warns of a missing name, but does not wait for a resolver that hangs", async () => {
  const change = { before: emptyCib(), after: cibWith("store") };
  const warnings = async (script: string): Promise<string> =>
    (await addedPvfs2Faults(withResolver(script), change)).join("\n");
  expect(await warnings("true")).toContain('add "192.0.2.1 store" to /etc/hosts');
  expect(await warnings("exec sleep 600")).not.toContain("/etc/hosts");
});
