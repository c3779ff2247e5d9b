/** Tests that text output is wrapped to the terminal's width, and is not wrapped in a pipe. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { displayWidth } from "@quorate/terminal";
import { afterAll, beforeAll, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

const NODE = "storage-controller-17.rack-4.example.com";
const RESOURCE = "customer_invoices_archive_filesystem";

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-folding-"));
  writeFileSync(
    join(directory, "c.xml"),
    `<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9" have-quorum="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="${NODE}"/></nodes>
    <resources><primitive id="${RESOURCE}" class="ocf" provider="heartbeat" type="Filesystem"/></resources>
    <constraints/></configuration><status/></cib>`,
  );
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function linesOf(args: readonly string[], terminalColumns: number | null): Promise<string[]> {
  let out = "";
  const environment = fakeCliEnvironment({
    cwd: directory,
    isTerminal: terminalColumns !== null,
    terminalColumns: () => terminalColumns ?? 80,
    write: (text: string) => void (out += text),
  });
  expect(await runCli(args, environment, "1.2.3")).toBe(0);
  return out.split("\n");
}

const SIMULATE = ["simulate", "-x", "c.xml", "-u", NODE];

test("does not wrap lines in a pipe, so that grep finds them", async () => {
  const wanted = `    * ${RESOURCE}\t(ocf:heartbeat:Filesystem):\t Started ${NODE}`;
  expect(await linesOf(SIMULATE, null)).toContain(wanted);
});

test.each([60, 132])("a terminal of %i columns gets lines that fit", async (columns) => {
  const lines = await linesOf(SIMULATE, columns);
  expect(Math.max(...lines.map(displayWidth))).toBeLessThanOrEqual(columns);
  expect(lines.join(" ").replaceAll(/\s+/g, " ")).toContain(`Started ${NODE}`);
});

test("wraps the output of why on a terminal", async () => {
  const args = ["why", RESOURCE, "-x", "c.xml"];
  const [whole, folded] = [await linesOf(args, null), await linesOf(args, 50)];
  expect(folded.length).toBeGreaterThan(whole.length);
});
