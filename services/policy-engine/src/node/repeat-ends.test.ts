import { expect, test } from "vitest";
import { RepeatEnds } from "./repeat-ends.ts";

async function countEnds(script: string): Promise<number> {
  const due = [];
  let count = 0;
  const ends = new RepeatEnds({ after: (_ms, act) => void due.push(act) }, () => (count += 1));
  for (const step of script.split(" ")) {
    if (step === "open" || step === "closed") ends.onStreamState(step);
    if (step === "announced") ends.onAnnouncement();
    if (step === "answered") await ends.request(() => Promise.resolve());
    if (step === "unanswered") await ends.request(() => Promise.reject(new Error())).catch(String);
    if (step === "pause") for (const act of due.splice(0)) act();
  }
  return count;
}

test.each([
  ["ends once if the executor announces it", "open answered announced pause", 1],
  ["ends a pause after an older executor's answer", "open answered pause", 1],
  ["does not end with that answer alone", "open answered", 0],
  ["does not end without an answer", "open unanswered pause", 0],
  ["does not end if the stream was closed", "answered open pause", 0],
  ["does not end if the stream was interrupted", "open answered closed open pause", 0],
])("a repeat %s", async (_name, script, want) => expect(await countEnds(script)).toBe(want));
