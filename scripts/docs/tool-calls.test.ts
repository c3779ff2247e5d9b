/** Checks that scripts/tool-calls/calls.md lists every call. `vitest -u` regenerates the page. */
import { expect, test } from "vitest";
import { readCallList } from "../tool-calls/pacemaker-tool-call-list.ts";
import { findCalls } from "../tool-calls/find-pacemaker-tool-calls.ts";
import { toolCallsPage } from "../tool-calls/generate-compatibility-doc.ts";

test("the page has every call, and whether it works", async () => {
  const page = toolCallsPage(readCallList());
  await expect(page).toMatchFileSnapshot("../../scripts/tool-calls/calls.md");
});

const TOOLS = ["crm_attribute", "crm_node", "crm_resource"];

test.each([
  { name: "shell", text: "x=$(${SBIN}/crm_node -l -p | wc -l)", want: "crm_node -l -p" },
  {
    name: "a variable of shell",
    text: 'ATTR="${SBIN}/crm_attribute -l reboot"\n  run 0 $ATTR -N "$node" -n \\\n "$name" -v "a b"',
    want: "crm_attribute -l reboot -N NODE -n NAME -v VALUE",
  },
  {
    name: "a list of Python",
    text: 'run(["crm_resource", "--resource", rsc["id"], "--wait"])',
    want: "crm_resource --resource ID --wait",
  },
  {
    name: "a string of Python",
    text: `move = "crm_resource --move --resource '%s' %s"`,
    want: "crm_resource --move --resource ID",
  },
  { name: "Perl", text: "my $ans = qx{ crm_node -n };", want: "crm_node -n" },
  { name: "a comment", text: "# crm_node -n tells it", want: "" },
  { name: "prose", text: 'log "crm_node failed -n"', want: "" },
])("finds calls: $name", ({ text, want }) => {
  const calls = findCalls(text, { tools: TOOLS, aliases: {} });
  expect(calls.map(({ tool, options }) => [tool, ...options].join(" ")).join("\n")).toBe(want);
});
