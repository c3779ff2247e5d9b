/** `crm_diff`: prints the difference between two CIBs as a patch, or applies a patch. */
import { type XmlElement, serializeXml } from "@quorate/cib";
import { CommandFailure, EXIT, readInputFile } from "@quorate/cli";
import { generalFlags } from "../common-flags.ts";
import { applyPatch } from "../diff/apply-patch.ts";
import { makePatch } from "../diff/make-patch.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  type Usage,
  differs,
  works,
} from "../tool.ts";
import { parseInput } from "../xml-input.ts";

const FLAGS = {
  original: works("-o, --original=FILE", "the first document"),
  originalText: works("-O, --original-string=XML", "the first document, as XML text"),
  new: works("-n, --new=FILE", "the second document"),
  newText: works("-N, --new-string=XML", "the second document, as XML text"),
  patch: works("-p, --patch=FILE", "apply this patch to the first document, and print it"),
  cib: differs(
    "-c, --cib",
    "include the versions of the documents",
    "the patch has no digest; Pacemaker applies it without one too",
  ),
  stdin: works("-s, --stdin", "read the first document from standard input"),
  noVersion: works("-u, --no-version", "omit the versions"),
  ...generalFlags("-h, --help"),
} as const;

type Given = GivenFlags<keyof typeof FLAGS>;

/** The exit code if the documents differ, as with `diff`. */
const DIFFERENT = 1;

const USAGE: Usage<keyof typeof FLAGS> = {
  exclusive: [
    ["original", "originalText", "stdin"],
    ["new", "newText", "patch"],
    ["cib", "noVersion"],
  ],
};

export const CRM_DIFF: CrmTool = {
  name: "crm_diff",
  about: "Compares two CIBs. The exit code is 1 when they differ.",
  flags: FLAGS,
  usage: USAGE,
  async run(given: Given, context) {
    const before = await documentOf(context, {
      text: given.value("originalText"),
      file: given.has("stdin") ? "-" : given.value("original"),
      what: "first document (-o or -O)",
    });
    const patchFile = given.value("patch");
    if (patchFile !== null) {
      const patch = await documentOf(context, { text: null, file: patchFile, what: "patch" });
      const patched = applyPatch(before, patch);
      if (!patched.ok) {
        const exit = patched.error.isOld ? EXIT.old : EXIT.badData;
        throw new CommandFailure(exit, `${patchFile}: ${patched.error.message}`);
      }
      context.cli.environment.write(serializeXml(patched.value, { indent: true }));
      return EXIT.ok;
    }
    const after = await documentOf(context, {
      text: given.value("newText"),
      file: given.value("new"),
      what: "second document (-n or -N)",
    });
    const patch = makePatch(before, after, { versions: !given.has("noVersion") });
    if (patch === null) return EXIT.ok;
    context.cli.environment.write(serializeXml(patch, { indent: true }));
    return DIFFERENT;
  },
};

interface Source {
  readonly text: string | null;
  readonly file: string | null;
  readonly what: string;
}

async function documentOf({ cli }: ToolContext, { text, file, what }: Source): Promise<XmlElement> {
  if (text === null && file === null)
    throw new CommandFailure(EXIT.badData, `the ${what} is missing`);
  const xml = text ?? (await readInputFile(file ?? "-", cli.environment));
  return parseInput({ text: xml, name: file ?? what }, EXIT.badData, what);
}
