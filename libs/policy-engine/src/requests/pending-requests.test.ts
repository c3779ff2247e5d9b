import { expect, test } from "vitest";
import { PendingRequests } from "./pending-requests.ts";

/**
 * Runs a script. Steps: `add:ID` and `done:ID` for a request, `due:LEADER` to list the requests to
 * send (a plain `due` means that there is no leader), `expire`, and `+MS` to advance time.
 */
function trace(script: string): string {
  const pending = new PendingRequests(10_000);
  let nowMs = 0;
  return script
    .split(" ")
    .map((step) => {
      const [verb = "", id = ""] = step.split(":");
      if (verb.startsWith("+")) nowMs += Number(verb);
      if (verb === "add")
        pending.add(
          id,
          { kind: "attribute", atMs: 0, requestId: id, node: "n", name: "x", value: "1" },
          nowMs,
        );
      if (verb === "due")
        return pending
          .due(nowMs, id === "none" ? null : id)
          .map((command) => ("requestId" in command ? command.requestId : "?"))
          .join(",");
      if (verb === "done") return String(pending.done(id));
      if (verb === "expire") return pending.expire(nowMs).join(",");
      return "";
    })
    .join("|");
}

test.each([
  { name: "a request waits for a leader", script: "add:1 due:none due:a", want: "||1" },
  {
    name: "it is sent again after a second, not before",
    script: "add:1 due:a +999 due:a +1 due:a",
    want: "|1||||1",
  },
  { name: "another leader gets it at once", script: "add:1 due:a due:b due:b", want: "|1|1|" },
  {
    name: "an applied request is not resent, and is answered once",
    script: "add:1 due:a done:1 done:1 +1000 due:a",
    want: "|1|true|false||",
  },
  { name: "requests are sent in arrival order", script: "add:2 add:1 due:a", want: "||2,1" },
  {
    name: "a request expires after its timeout, and not before",
    script: "add:1 +10000 expire +1 expire +1000 due:a",
    want: "||||1||",
  },
])("$name", ({ script, want }) => expect(trace(script)).toBe(want));

test("only an attribute is repeated sooner while a link to the leader has failed", () => {
  const requests = new PendingRequests(10_000);
  for (const kind of ["attribute", "cib"]) requests.add(kind, { kind } as never, 0);
  const due = (nowMs: number, hasFailedLink: boolean): string[] =>
    requests.due(nowMs, "n1", () => true, hasFailedLink).map(({ kind }) => kind);
  expect([due(0, false), due(600, false), due(650, true)]).toEqual([
    ["attribute", "cib"],
    [],
    ["attribute"],
  ]);
});
