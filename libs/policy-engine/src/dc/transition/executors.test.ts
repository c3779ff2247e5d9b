import { makeElement } from "@quorate/cib";
import { expect, test, vi } from "vitest";
import { Executors } from "./executors.ts";

test.each([
  { resources: 10, deadlineMs: 5_000 },
  { resources: 1_500, deadlineMs: 9_000 },
])("a claim of $resources histories may take $deadlineMs ms", ({ resources, deadlineMs }) => {
  const histories = Array.from({ length: resources }, (_, at) =>
    makeElement("lrm_resource", { id: `r${at}` }),
  );
  const lrm = makeElement("lrm", {}, [makeElement("lrm_resources", {}, histories)]);
  const status = makeElement("status", {}, [makeElement("node_state", { uname: "n2" }, [lrm])]);
  const onRequest = vi.fn();
  const executors = new Executors({
    node: "n1",
    term: 1,
    replica: { cib: { root: makeElement("cib", {}, [status]) }, nodes: new Map() },
    liveness: { onRequest },
    rules: { claimTimeoutMs: 5_000 },
    ports: { nextToken: () => 1, emit() {} },
  });
  executors.onView(1, [{ node: "n2" }], { nowMs: 0, wallMs: 0 });
  expect(onRequest).toHaveBeenCalledExactlyOnceWith("n2", deadlineMs);
});
