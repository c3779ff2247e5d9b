/** Tests that printing a CIB and loading the text gives the same CIB, including all ids. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type XmlElement,
  child,
  emptyCib,
  equalElements,
  parseCib,
  withSection,
} from "@quorate/cib";
import { describe, expect, test } from "vitest";
import { changeConfiguration } from "@quorate/operations";
import { printConfiguration } from "./print/print-configuration.ts";
import { readStatements } from "./read/read-statements.ts";

function load(text: string): XmlElement {
  const loaded = parseCib(text);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error.issues));
  return loaded.value.cib.root;
}

/** Describes how the round trip fails, or returns null if it succeeds. */
function flawOf(root: XmlElement): string | null {
  const { text } = printConfiguration(root);
  const { statements, issues } = readStatements(text);
  if (issues.some(({ severity }) => severity === "error"))
    return `cannot be parsed: ${issues[0]?.message}`;
  const same = changeConfiguration(root, statements, "replace");
  if (!same.ok || !equalElements(same.value, root)) return "changes the original CIB";
  const empty = child(emptyCib().root, "configuration") as XmlElement;
  const anew = changeConfiguration(withSection(root, empty), statements, "create");
  if (!anew.ok) return `cannot be applied: ${anew.error.issues[0]?.message}`;
  return printConfiguration(anew.value).text === text
    ? null
    : "gives a different CIB when applied to an empty one";
}

const RULE = `<rule id="r" score="INFINITY"><expression id="e" attribute="#uname" operation="eq" value="n1"/></rule>`;
const DUMMY = `class="ocf" provider="heartbeat" type="Dummy"`;

/**
 * Edge cases for printing. If the expected text (`want`) starts with `xml`, crmsh syntax cannot
 * express the element.
 */
const PARTS: readonly { readonly name: string; readonly xml: string; readonly want: RegExp }[] = [
  {
    name: "values with spaces, quotes and backslashes",
    xml: `<primitive id="a" ${DUMMY}><instance_attributes id="s"><nvpair id="p" name="x" value="a &quot;b&quot; \\ 'c' #"/></instance_attributes></primitive>`,
    want: /x="a \\"b\\" \\\\ 'c' #"/,
  },
  {
    name: "an empty value",
    xml: `<primitive id="a" ${DUMMY}><instance_attributes id="s"><nvpair id="p" name="x" value=""/></instance_attributes></primitive>`,
    want: /params x=""/,
  },
  {
    name: "a value of two lines",
    xml: `<primitive id="a" ${DUMMY}><instance_attributes id="s"><nvpair id="p" name="x" value="a&#10;b"/></instance_attributes></primitive>`,
    want: /^xml .*value="a&#10;b"/ms,
  },
  {
    name: "a name that looks like a keyword",
    xml: `<primitive id="a" ${DUMMY}><instance_attributes id="s"><nvpair id="p" name="op" value="meta"/></instance_attributes></primitive>`,
    want: /params op=meta/,
  },
  {
    name: "a pair without value",
    xml: `<primitive id="a" ${DUMMY}><instance_attributes id="s"><nvpair id="p" name="x"/></instance_attributes></primitive>`,
    want: /^xml/m,
  },
  {
    name: "a set that another resource uses",
    xml: `<primitive id="a" ${DUMMY}><meta_attributes id="mine"><nvpair id="p" name="priority" value="1"/></meta_attributes></primitive><primitive id="b" ${DUMMY}><meta_attributes id-ref="mine"/></primitive>`,
    want: /meta \$id=mine priority=1[^]*meta \$id-ref=mine/,
  },
  {
    name: "operations with parameters and rules",
    xml: `<primitive id="a" ${DUMMY}><operations><op id="o" name="monitor" interval="0"><instance_attributes id="s">${RULE}<nvpair id="p" name="depth" value="1"/></instance_attributes></op></operations></primitive>`,
    want: /op monitor interval=0 op_params rule inf: #uname eq n1 depth=1/,
  },
  {
    name: "two sets separated only by brackets",
    xml: `<primitive id="a" ${DUMMY}/><primitive id="b" ${DUMMY}/></resources><constraints><rsc_order id="o"><resource_set id="s1"><resource_ref id="a"/></resource_set><resource_set id="s2"><resource_ref id="b"/></resource_set></rsc_order></constraints><resources>`,
    want: /order o a \( b sequential=true \)/,
  },
  {
    name: "a group with a member that needs XML",
    xml: `<group id="g"><primitive id="a" ${DUMMY}/><primitive id="b" ${DUMMY}><instance_attributes id="s"><nvpair id="p" name="x"/></instance_attributes></primitive></group>`,
    want: /^primitive a [^]*^xml <primitive id="b"[^]*^group g a b$/m,
  },
];

test.each(PARTS)("$name", ({ xml, want }) => {
  const [resources = "", constraints = ""] = xml.replace("<resources>", "").split("</resources>");
  const root =
    load(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
    <crm_config/><nodes><node id="n1" uname="n1"/></nodes><resources>${resources}</resources>${constraints || "<constraints/>"}</configuration><status/></cib>`);
  expect(printConfiguration(root).text).toMatch(want);
  expect(flawOf(root)).toBeNull();
});

const ALERTS = `<alerts>
  <alert id="snmp" path="/usr/local/bin/alert_snmp.sh">
    <instance_attributes id="s"><nvpair id="p" name="trap_node_states" value="all"/></instance_attributes>
    <meta_attributes id="m"><nvpair id="t" name="timeout" value="15s"/></meta_attributes>
    <select><select_fencing/><select_attributes>
      <attribute id="a1" name="standby"/><attribute id="a2" name="pingd"/>
    </select_attributes></select>
    <recipient id="nms" value="192.0.2.9"/>
    <recipient id="log" value="/var/log/a b"><meta_attributes id="rm">
      <nvpair id="rt" name="timestamp-format" value="%D %H:%M"/></meta_attributes></recipient>
  </alert>
  <alert id="plain" path="/x"><select><select_attributes/></select></alert>
</alerts>`;

test("alerts round-trip", () => {
  const root = load(`<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
    <configuration><crm_config/><nodes/><resources/><constraints/>${ALERTS}</configuration><status/></cib>`);
  expect(printConfiguration(root).text.replaceAll(/\s*\\\n\s*/g, " ")).toBe(
    `alert snmp /usr/local/bin/alert_snmp.sh attributes trap_node_states=all meta timeout=15s select fencing attributes { standby pingd } to 192.0.2.9 to { "/var/log/a b" meta timestamp-format="%D %H:%M" }
alert plain /x select attributes
`,
  );
  expect(flawOf(root)).toBeNull();
});

const SHARED = new URL("../../../../shared/conformance/xml.tar.xz", import.meta.url);

// Skipped without reference documents in ../shared, which are not distributed
describe.runIf(existsSync(SHARED))("the documents of Pacemaker's regression suite", () => {
  test("all of them round-trip", () => {
    const folder = mkdtempSync(join(tmpdir(), "quorate-crmsh-"));
    try {
      execFileSync("tar", ["-xJf", SHARED.pathname, "-C", folder]);
      const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
      const documents = files.filter((file) => file.endsWith(".xml"));
      const flaws = documents.flatMap((file) => {
        const flaw = flawOf(load(readFileSync(join(folder, file), "utf8")));
        return flaw === null ? [] : [`${file} ${flaw}`];
      });
      expect(documents).toHaveLength(799);
      expect(flaws).toEqual([]);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
});
