import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ClusterEvent } from "@quorate/core";
import type { DeliveryOutcome } from "@quorate/notifier";
import { silentLogger } from "@quorate/runtime";
import type { ProgramSinkConfig } from "@quorate/setup";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ProgramRunner } from "./program-runner.ts";
import { createProgramSink } from "./program-sink.ts";

let dir: string;
let runs: ProgramRunner;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "quorate-program-"));
  runs = new ProgramRunner(silentLogger);
});
afterEach(() => {
  runs.close();
  rmSync(dir, { recursive: true, force: true });
});

const LOST: ClusterEvent = {
  index: 812,
  ordinal: 1,
  type: "node.lost",
  severity: "error",
  atMs: Date.parse("2027-01-04T02:30:26.492Z"),
  node: "node2",
  resource: null,
  message: `node2 is lost: "silent" for 648 ms; $(touch x) 'y'`,
  data: { reason: "silent" },
};

/** Delivers the event to the shell script `text` and returns what it wrote to the file `$1`. */
async function outputOf(
  text: string,
  more: Partial<ProgramSinkConfig>,
  event = LOST,
): Promise<string | DeliveryOutcome> {
  const [program, out] = [join(dir, "program"), join(dir, "out")];
  writeFileSync(program, `#!/bin/sh\nout=$1; shift\n${text}\n`, { mode: 0o755 });
  const config = { name: "p", kind: "program", match: ["*"], style: "json", ...more } as const;
  const environment = (): Record<string, string> => ({ PATH: "/usr/bin:/bin" });
  const sink = createProgramSink({
    config: { ...config, command: [program, out] },
    cluster: "web",
    timeoutMs: 60_000,
    programs: { node: "a", runs, environment },
  });
  const outcome = await sink.deliver({ event, id: "812.1-x" });
  return outcome.kind === "delivered" ? readFileSync(out, "utf8") : outcome;
}

test("the json style passes the CloudEvent on stdin", async () => {
  const text = await outputOf(`cat > "$out"`, {});
  expect(JSON.parse(text as string)).toMatchObject({
    specversion: "1.0",
    source: "/quorate/web",
    type: "org.quorate.node.lost",
    data: { message: LOST.message, facts: LOST.data },
  });
});

test("the pacemaker style passes alert agent variables", async () => {
  const style = "pacemaker";
  const text = `echo "$CRM_alert_kind $CRM_alert_node $CRM_alert_desc $CRM_alert_recipient" > "$out"`;
  expect(await outputOf(text, { style, recipient: "ada" })).toBe("node node2 lost ada\n");
  const elected = { ...LOST, type: "dc.elected" };
  expect(await outputOf(text, { style }, elected)).toMatchObject({ kind: "off" });
});

test("the fs-instance-alarm style passes the options of the 2007 alarm command", async () => {
  const style = "fs-instance-alarm";
  const text = `for word; do echo "$word"; done > "$out"`;
  const lines = (fs: string, ce: string, type: string, { message }: ClusterEvent): string =>
    ["--fs-name", fs, "--ce", ce, "--type", type, "--msg", message, ""].join("\n");
  expect(await outputOf(text, { style })).toBe(lines("web", "node2", "node.lost", LOST));
  const moved = { ...LOST, type: "resource.started", resource: "pvfs", group: "server1" };
  expect(await outputOf(text, { style }, moved)).toBe(
    lines("server1", "node2", "resource.started", moved),
  );
  const data = { "fs-name": "pvfs2-fs", ce: "node1", type: "PVFS2_HA" };
  const alarm = { ...LOST, type: "resource.alarm", data };
  expect(await outputOf(text, { style }, alarm)).toBe(
    lines("pvfs2-fs", "node1", "PVFS2_HA", alarm),
  );
});

test("Quorate's own fs-instance-alarm.pl refuses to run as a sink, which would loop", async () => {
  const own = join(import.meta.dirname, "../../../../deploy/power/fs-instance-alarm.pl");
  const outcome = await outputOf(`exec ${own} "$@"`, { style: "fs-instance-alarm" });
  expect(outcome).toMatchObject({
    kind: "failed",
    reason: expect.stringMatching(/exited with code 64$/),
  });
});
