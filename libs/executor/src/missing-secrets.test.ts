import { expect, test } from "vitest";
import { HOLDER_META } from "./marks.ts";
import { outcomeWithoutAgent, outcomeWithoutSecret } from "./missing-secrets.ts";

/** `what` is a task, "probe", "recurring" or "promoted", and then "holder" if there is one. */
function call(what: string, states: readonly string[] = []) {
  const [name, holder] = what.split(" ");
  const recurs = name === "recurring" || name === "promoted";
  const operation = {
    task: name === "probe" || recurs ? "monitor" : name,
    transitionKey: "1:1:0:dc",
    intervalMs: recurs ? 10_000 : 0,
    targetRc: { probe: 7, promoted: 8 }[name] ?? 0,
    meta: holder === undefined ? {} : { [HOLDER_META]: "true" },
  };
  return { operation, held: states.map((state) => ({ state })), why: "password: no secret" };
}

test.each([
  { what: "start", want: 192 },
  { what: "start holder", want: 1 },
  { what: "migrate_from", want: 1 },
  { what: "reload-agent", held: ["found"], want: 1 },
  { what: "stop", held: ["rejected"], want: 0 },
  { what: "stop", held: ["possible", "rejected"], want: "the agent runs" },
  { what: "stop", want: "the agent runs" },
  { what: "probe", held: ["rejected"], want: "the agent runs" },
  { what: "promote", held: ["found"], want: "the agent runs" },
])("$what with $held: $want", ({ what, held, want }) => {
  expect(outcomeWithoutAgent(call(what, held))?.rc ?? "the agent runs").toBe(want);
});

test.each([
  { what: "probe", rc: 7, want: 7 },
  { what: "probe", rc: 0, want: 0 },
  { what: "probe", rc: 2, want: 1 },
  { what: "probe", rc: 6, want: 1 },
  { what: "probe", rc: 1, want: 1 },
  { what: "probe holder", rc: 8, want: 8 },
  { what: "probe holder", rc: 7, want: 5 },
  { what: "probe holder", held: ["found"], rc: 7, want: 7 },
  { what: "probe holder", held: ["found"], rc: 1, want: 5 },
  { what: "recurring", rc: 7, want: 7 },
  { what: "recurring", rc: 6, want: 190 },
  { what: "recurring", rc: 1, want: 190 },
  { what: "promoted", rc: 1, want: 191 },
  { what: "promoted", rc: 0, want: 0 },
  { what: "promote", rc: 6, want: 5 },
  { what: "stop", rc: 0, want: 0 },
  { what: "stop", rc: 6, want: 201 },
  { what: "stop", status: "timeout", rc: 1, want: 201 },
])("$what with $held exits with $rc: $want", ({ what, held, status = "done", rc, want }) => {
  const outcome = outcomeWithoutSecret(call(what, held), { status, rc, exitReason: "denied" });
  expect(outcome).toMatchObject({ status: "done", rc: want });
  if (rc !== want)
    expect(outcome.exitReason).toBe("called without its password: no secret; denied");
});
