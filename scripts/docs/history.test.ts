/** Keeps older releases and feature levels out of the pages for users. The changelog has them. */
import { expect, test } from "vitest";
import { placeOf, readText, textFiles } from "./project-files.ts";

const { version: VERSION } = JSON.parse(readText("package.json")) as { readonly version: string };

/** The command of a rollback must name the release that it installs, which is the previous one. */
const [, PREVIOUS] = readText("CHANGELOG.md").match(/(?<=^## )\S+/gm)!;
const ROLLBACK = new RegExp(String.raw`(?<=^\w+# .* install .*quorate[=-])${PREVIOUS}$`, "gm");

const FOR_DEVELOPERS = /^docs\/(?:adr\/|internals\/|architecture\.md|decisions\.md)/;
const PAGES = ["README.md", ...textFiles("docs"), ...textFiles("deploy")].filter(
  (path) => path.endsWith(".md") && !FOR_DEVELOPERS.test(path),
);

/** Names that precede a version of something else. Add a program here if the test rejects it. */
const OTHER_NAMES = ["CIB", "crmsh", "Heartbeat", "mdBook", "nats-server", "Pacemaker", "pcs"];
/** Three numbers that are not part of an address, or two after a word such as "release". */
const RELEASE = new RegExp(
  String.raw`(?<![\d.]|(?:${OTHER_NAMES.join("|")})\s+(?:version\s+)?)\d+\.\d+\.\d+(?!\.?\d)` +
    String.raw`|(?<=(?:Quorate|release)s?\s+)\d+\.\d+(?!\.?\d)`,
  "gi",
);
/** "Level 2" alone is a fencing level, unless a word such as "below" precedes it. */
const LEVEL = new RegExp(
  String.raw`\bfeature[\s-]+levels?:?\s+(?:(?:is|of)\s+)?\d+` +
    String.raw`|\b(?:before|below|from|since|until)\s+level\s+\d+`,
  "gi",
);

test("no page for users names an older release or a feature level", () => {
  const found = PAGES.flatMap((path) => {
    const text = readText(path).replaceAll(ROLLBACK, "");
    return findHistory(text, VERSION).map(
      (match) => `${placeOf(path, text, match.index)} ${match[0]}`,
    );
  });
  expect(found).toEqual([]);
  expect(PAGES).toEqual(expect.arrayContaining(["docs/install.md", "deploy/ocf/README.md"]));
});

test.each([
  { text: "Before 0.8.0, join one at a time. So it was in 0.7.0.", want: ["0.8.0", "0.7.0"] },
  { text: "apt install quorate=0.9.0 ./quorate_0.4.1_amd64.deb", want: ["0.9.0", "0.4.1"] },
  { text: "Release 0.7 lacks it", want: ["0.7"] },
  { text: "from feature\nlevel 6 on; below level 9", want: ["feature\nlevel 6", "below level 9"] },
  { text: "Quorate 0.10.0, and later 0.11.0", want: [] },
  { text: "Pacemaker 2.1.5, pcs 0.9.169, CIB version 0.5.2, 0.5 s", want: [] },
  { text: "10.77.0.1, 0.0.0.0 and 225.0.0.1", want: [] },
  { text: "`upgrade finish` raises the feature level. Fencing level 2 is a PDU", want: [] },
])("with version 0.10.0, finds $want in $text", ({ text, want }) => {
  expect(findHistory(text, "0.10.0").map(([found]) => found)).toEqual(want);
});

function findHistory(text: string, version: string): readonly RegExpExecArray[] {
  const current = version.split(/[.-]/);
  const isOlder = ([release]: RegExpExecArray): boolean => {
    const differences = release.split(".").map((part, at) => Number(part) - Number(current[at]));
    return (differences.find((difference) => difference !== 0) ?? 0) < 0;
  };
  return [...text.matchAll(RELEASE).filter(isOlder), ...text.matchAll(LEVEL)];
}
