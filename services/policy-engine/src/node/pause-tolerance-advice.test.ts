import { addPropertyOperation, applyOperation, emptyCib, loadCib } from "@quorate/cib";
import { expect, test } from "vitest";
import { createPauseNotes } from "./pause-tolerance-advice.ts";

test("a virtual machine gets the note until the property is set, even to 0", async () => {
  const detection = Promise.resolve({ kind: "vm", name: "kvm" } as const);
  const notes = createPauseNotes("n1", detection);
  await detection;
  const loaded = loadCib(emptyCib().root);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.error));
  const { cib } = loaded.value;
  expect(notes(cib)).toEqual([expect.stringContaining("quorate property set pause-tolerance=10s")]);
  const changed = applyOperation(
    cib,
    addPropertyOperation(cib.root, { name: "pause-tolerance", value: "0" }),
  );
  expect(changed.ok && notes(changed.value)).toEqual([]);
});
