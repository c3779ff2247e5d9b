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

test.each([
  { contradicted: false, resent: ["start", "stop"], refused: [] },
  { contradicted: true, resent: ["stop"], refused: ["start"] },
])("if contradicted is $contradicted, a claim resends $resent", ({ contradicted, ...expected }) => {
  const [resent, refused, time] = [[], [], { nowMs: 0, wallMs: 0 }];
  const executors = new Executors({
    node: "n1",
    term: 1,
    replica: {
      cib: { root: makeElement("cib", {}, [makeElement("status")]) },
      nodes: new Map([["n3", { condition: "lost", bootId: "b3" }]]),
      fences: [{ target: "n3", bootId: "b3", contradicted }],
      view: { members: [] },
    },
    liveness: { onRequest() {}, onAnswer() {} },
    rules: {},
    ports: {
      nextToken: () => 1,
      emit: ({ request }) => request.operation && resent.push(request.operation.task),
      isGivenUp: () => false,
      transitions: { onRefused: (tag) => refused.push(tag) },
    },
  });
  executors.onView(1, [{ node: "n2" }], time);
  for (const task of ["start", "stop"]) {
    const operation = { task, agent: { class: "ocf" } };
    executors.send({ node: "n2", tag: task, body: { kind: "execute", operation } }, time);
  }
  const reply = { kind: "claimed", bootId: "b2", session: "s", authority: executors.authority };
  executors.onReply({ node: "n2", token: 1, reply }, time);
  expect({ resent, refused }).toEqual(expected);
});
