import { expect, test } from "vitest";
import { type ChangeKind, CibHistory, type Values } from "./cib-history.ts";

/**
 * Checks a history written with one step per line:
 * - `create a=1 10-20 @5 done`: a change requested at time 10, answered at time 20 with "done" or
 *   an error code, and committed as entry 5 ("-" if it is not in the log).
 * - `swap a=1<4 ...`: a replacement of the document that was read at entry 4.
 * - `look @5 a=1 b=2`: a read from a node that has applied entry 5.
 */
function verdict(story: string): string {
  const history = new CibHistory();
  for (const line of story.split("\n").map((text) => text.trim())) {
    const [what = "", ...words] = line.split(" ");
    if (what === "look") {
      const [at = "", ...pairs] = words;
      const values = Object.fromEntries(pairs.map((pair) => pair.split("="))) as Values;
      history.looked("a node", { applied: Number(at.slice(1)), values });
      continue;
    }
    const [pair = "", times = "", at = "", answer = ""] = words;
    const [name = "", rest = ""] = pair.split("=");
    const [value = "", readAt = "0"] = rest.split("<");
    const [askedAtMs = 0, atMs = 0] = times.split("-").map(Number);
    const kind = what as ChangeKind;
    history.asked({ id: value, kind, name, value, readAt: Number(readAt), askedAtMs });
    if (at !== "-") history.committed(value, Number(at.slice(1)));
    const refusal = answer === "done" ? null : answer;
    if (answer !== "?") history.answered(value, "a node", { refusal, atMs });
  }
  return history.verdict(new Map());
}

test.each([
  {
    name: "accepts sequential changes and matching reads",
    story: `create a=1 10-20 @5 done
            look @5 a=1
            modify a=2 15-40 @6 done
            delete a=3 30-50 @7 done
            create a=4 60-70 @8 done
            create a=5 60-75 @9 QUORATE_EXISTS
            look @9 a=4`,
    want: "",
  },
  {
    name: "accepts an unanswered change that took effect",
    story: `create a=1 10-0 @5 ?
            look @5 a=1`,
    want: "",
  },
  {
    name: "a confirmed change that is not in the log",
    story: `create a=1 10-20 - done`,
    want: "change 1 was confirmed, and is not in the log",
  },
  {
    name: "an answer that the order of the log does not explain",
    story: `create a=1 10-20 @5 done
            create a=2 10-20 @6 done`,
    want: `change 2 (create a) was answered with "done", and the cluster had a=1`,
  },
  {
    name: "a refusal without a reason",
    story: `modify a=1 10-20 @5 QUORATE_NOT_FOUND
            create a=2 30-40 @6 QUORATE_EXISTS`,
    want: `change 2 (create a) was answered with "QUORATE_EXISTS", and the cluster had nothing`,
  },
  {
    name: "a change that takes effect after it was answered",
    story: `create b=2 30-40 @5 done
            create a=1 10-20 @6 done`,
    want: "change 1 was answered before another was asked for, and comes after it",
  },
  {
    name: "an edited document that undoes what another client did",
    story: `create a=1 10-20 @5 done
            create b=2 10-20 @6 done
            swap a=3<5 15-30 @7 done`,
    want: "change 3 replaced what was read at entry 5, and undid the change at 6",
  },
  {
    name: "a read that lacks a change that the node confirmed",
    story: `create a=1 10-20 @5 done
            look @4`,
    want: "a node confirmed change 1, and then did not show it",
  },
  {
    name: "a read that is older than the previous one",
    story: `create a=1 10-20 @5 ?
            look @5 a=1
            look @4`,
    want: "a node went back from entry 5 to 4",
  },
  {
    name: "a read of a state that never existed",
    story: `create a=1 10-20 @5 done
            look @6 a=2`,
    want: "after entry 6 a node showed a=2, and the cluster had a=1",
  },
])("$name", ({ story, want }) => expect(verdict(story)).toBe(want));
