/**
 * Tests that commands that read a CIB file explain invalid input and exit with the documented code.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { fakeCliEnvironment } from "@quorate/fixtures/cli-environment";
import { runCli } from "../run-cli.ts";

const ENTITIES = Array.from(
  { length: 10 },
  (_, at) => `<!ENTITY e${at + 1} "${`&e${at};`.repeat(10)}">`,
).join("");
const CIB = (node: string): string =>
  `<cib admin_epoch="0" epoch="0" num_updates="0" validate-with="pacemaker-3.9"><configuration><crm_config/><nodes><node id="1" uname="${node}"/></nodes><resources/><constraints/></configuration><status/></cib>`;
const FILES: Readonly<Record<string, string | Buffer>> = {
  "bomb.xml": `<!DOCTYPE cib [<!ENTITY e0 "x">${ENTITIES}]>${CIB("&e10;")}`,
  "external.xml": `<!DOCTYPE cib [<!ENTITY e SYSTEM "file:///etc/hostname">]>${CIB("&e;")}`,
  "empty.xml": "",
  "packed.xml.gz": gzipSync(CIB("n1")),
  "binary.xml": Buffer.from([0x7f, 0x45, 0x4c, 0x46, 0, 1]),
  "latin.xml": Buffer.from(CIB("K\u{f6}ln"), "latin1"),
};

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-bad-input-"));
  for (const [name, content] of Object.entries(FILES))
    writeFileSync(join(directory, name), content);
  mkdirSync(join(directory, "folder"));
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

async function run(
  args: readonly string[],
): Promise<{ readonly exit: number; readonly errors: string }> {
  let errors = "";
  const environment = fakeCliEnvironment({
    cwd: directory,
    writeError: (text: string) => void (errors += text),
  });
  return { exit: await runCli(args, environment, "1.2.3"), errors };
}

test.each([
  {
    file: "bomb.xml",
    exit: 65,
    says: /^bomb\.xml:1:\d+: error: .*entities of a document type declaration are not read/,
  },
  {
    file: "external.xml",
    exit: 65,
    says: /^external\.xml:1:\d+: error: .*entities of a document type declaration are not read/,
  },
  { file: "/dev/zero", exit: 65, says: /zero: is larger than the limit of 64 MiB/ },
  {
    file: "empty.xml",
    exit: 65,
    says: /^empty\.xml:1:1: error: the text is empty: expected an XML document/,
  },
  {
    file: "packed.xml.gz",
    exit: 65,
    says: /packed\.xml\.gz: is compressed; unpack it with gunzip/,
  },
  {
    file: "binary.xml",
    exit: 65,
    says: /binary\.xml:1: has a byte that is not valid UTF-8 text/,
  },
  {
    file: "latin.xml",
    exit: 65,
    says: /latin\.xml:1: has a byte that is not valid UTF-8 text; save the file as UTF-8/,
  },
  { file: "folder", exit: 66, says: /folder cannot be read: it is a directory/ },
  { file: "missing.xml", exit: 66, says: /missing\.xml cannot be read: there is no such file/ },
])("$file", async ({ file, exit, says }) => {
  for (const args of [
    ["cib", "verify", file],
    ["simulate", "-x", file],
    ["why", "p", "-x", file],
  ]) {
    const ended = await run(args);
    expect(ended.exit, args.join(" ")).toBe(exit);
    expect(ended.errors).toMatch(says);
  }
});
