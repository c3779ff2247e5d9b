import { applyLoggedOperation, clusterOption, emptyCib, serializeCib } from "@quorate/cib";
import { changeNodeState, withConfiguredNodes } from "@quorate/replica";
import { expect, test } from "vitest";
import { addedProblems, admitCibOperation } from "./cib-admission.ts";

const STATE = { cib: emptyCib() };

test("a document of Pacemaker 3 is proposed in the schema that every version reads", () => {
  const xml = serializeCib(STATE.cib).replace("pacemaker-3.9", "pacemaker-4.0");
  const admitted = admitCibOperation(STATE, { kind: "replace", section: "all", xml, force: false });
  if (!admitted.ok) throw new Error(admitted.error.join("\n"));
  expect(admitted.value.operation.xml).toContain('validate-with="pacemaker-3.9"');
  const applied = applyLoggedOperation(STATE.cib, admitted.value.operation);
  expect(applied.ok && clusterOption(applied.value, "concurrent-fencing")).toBe("true");
});

test("the stored CIB cannot be relabelled as one of Pacemaker 3", () => {
  const xml = '<cib validate-with="pacemaker-4.0"/>';
  expect(
    admitCibOperation(STATE, { kind: "modify", section: "all", xml, allowCreate: false }),
  ).toEqual({ ok: false, error: [expect.stringContaining("validate-with cannot be changed")] });
});

test("a change adds an entry only for a member", () => {
  const cib = changeNodeState(withConfiguredNodes(STATE.cib, ["a"]), "b", (state) => state);
  const adding = (node: string) => {
    const xml = `<node id="${node}" uname="${node}"/>`;
    return admitCibOperation({ cib }, { kind: "create", section: "nodes", xml, parentId: null });
  };
  const refusal = [expect.stringContaining("c is not a member")];
  expect(adding("b").ok).toBe(true);
  expect(adding("c")).toEqual({ ok: false, error: refusal });
  expect(addedProblems({ cib }, withConfiguredNodes(cib, ["c"]))).toEqual(refusal);
});
