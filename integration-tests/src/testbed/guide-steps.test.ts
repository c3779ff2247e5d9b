import { expect, test } from "vitest";
import { guideSteps, isAsShown } from "./guide-steps.ts";

test("finds files, commands with their output, crashes and boots, in order", () => {
  const page =
    "Write `/root/a.yaml`:\n\n```yaml\nx: 1\n```\n\n```console\neach# one --x\nsaid\nmore\nnode2# two\n```\n" +
    "It dies.<!-- test: crash node2 --> And boots.<!-- test: boot node2 -->\n";
  expect(guideSteps(page)).toEqual([
    { kind: "file", on: "each", path: "/root/a.yaml", text: "x: 1\n" },
    { kind: "command", on: "each", command: "one --x", want: "said\nmore\n" },
    { kind: "command", on: "node2", command: "two", want: "" },
    { kind: "crash", node: "node2" },
    { kind: "boot", node: "node2" },
  ]);
});

test("finds blocks inside lists, continued commands and copied files", () => {
  const page =
    "1. Type:\n\n   ```console\n   each# one \\\n     two\n   said\n     more\n   ```\n\n" +
    "2. Copy it.<!-- test: copy node1 /root/key -->\n";
  expect(guideSteps(page)).toEqual([
    { kind: "command", on: "each", command: "one \\\n  two", want: "said\n  more\n" },
    { kind: "copy", node: "node1", path: "/root/key" },
  ]);
});

test("a file that the page pushes is written only on the pushing node", () => {
  const file = (path: string): string => `Write \`${path}\`:\n\n\`\`\`ini\nx\n\`\`\`\n\n`;
  const push = "```console\nnode2# quorate file push /etc/a.conf \\\n  /etc/b\n```\n";
  const steps = guideSteps(["/etc/a", "/etc/a.conf", "/etc/b"].map(file).join("") + push);
  expect(steps.map(({ on }) => on)).toEqual(["each", "node2", "node2", "node2"]);
});

test.each([
  { printed: "a (b)\nc\nd\n", want: "a (b)\n...\nd\n", is: true },
  { printed: "a   b\n", want: "a b\n", is: true },
  { printed: "a\nx\n", want: "a\n", is: false },
  { printed: "anything\n", want: "", is: false },
])("$printed matches $want: $is", ({ printed, want, is }) => {
  expect(isAsShown(printed, want)).toBe(is);
});
