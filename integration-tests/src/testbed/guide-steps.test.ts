import { expect, test } from "vitest";
import { guideSteps, isAsShown } from "./guide-steps.ts";

test("files, commands with their output, and losses are found in their order", () => {
  const page =
    "Write `/root/a.yaml`:\n\n```yaml\nx: 1\n```\n\n```console\neach# one --x\nsaid\nmore\nnode2# two\n```\n" +
    "It dies.<!-- test: crash node2 --> And boots.<!-- test: boot node2 -->\n";
  expect(guideSteps(page)).toEqual([
    { kind: "file", path: "/root/a.yaml", text: "x: 1\n" },
    { kind: "command", on: "each", command: "one --x", want: "said\nmore\n" },
    { kind: "command", on: "node2", command: "two", want: "" },
    { kind: "crash", node: "node2" },
    { kind: "boot", node: "node2" },
  ]);
});

test("blocks in a list, long commands, and files that are copied are found too", () => {
  const page =
    "1. Type:\n\n   ```console\n   each# one \\\n     two\n   said\n     more\n   ```\n\n" +
    "2. Copy it.<!-- test: copy node1 /root/key -->\n";
  expect(guideSteps(page)).toEqual([
    { kind: "command", on: "each", command: "one \\\n  two", want: "said\n  more\n" },
    { kind: "copy", node: "node1", path: "/root/key" },
  ]);
});

test.each([
  { printed: "a (b)\nc\nd\n", want: "a (b)\n...\nd\n", is: true },
  { printed: "a   b\n", want: "a b\n", is: true },
  { printed: "a\nx\n", want: "a\n", is: false },
  { printed: "anything\n", want: "", is: false },
])("$printed is as shown by $want: $is", ({ printed, want, is }) => {
  expect(isAsShown(printed, want)).toBe(is);
});
