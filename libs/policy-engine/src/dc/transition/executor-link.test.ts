import { expect, test } from "vitest";
import type { Authority } from "@quorate/core";
import type { ExecutorReply, ExecutorRequest, RefusalReason } from "@quorate/executor";
import { type CommandBody, ExecutorLink, type LinkEvent } from "./executor-link.ts";
import type { OutgoingRequest } from "../../io/effects.ts";

const FIRST: Authority = { term: 2, view: 5 };
const NEXT: Authority = { term: 2, view: 6 };
const START: CommandBody = { kind: "forget", resource: "r" };

/**
 * Runs a script against a link and returns a trace of its output. Steps: `send:T`, `tick:MS`,
 * `claim`, `claim2` (a new view), `claimed:S`, `accepted:N`, `refused:REASON[:EXPECTED[:SESSION]]`,
 * `ack:N`, `wait` (claim again later). The prefix `late:` makes a reply answer the very first
 * request.
 */
function trace(script: string, isPausable = false): string {
  let token = 0;
  let nowMs = 0;
  const options = { node: "n", authority: FIRST, nextToken: () => ++token };
  const link = new ExecutorLink({ ...options, mayBePaused: () => isPausable }, nowMs);
  const step = (text: string): string => {
    const late = text.startsWith("late:");
    const [verb, ...words] = (late ? text.slice(5) : text).split(":");
    const receive = (reply: ExecutorReply): string => {
      const { events, send } = link.receive(late ? 1 : token, reply, nowMs);
      return [...events.map(eventText), ...send.map(requestText)].join(" ");
    };
    switch (verb) {
      case "send":
        return link.send(words[0]!, START, nowMs).map(requestText).join(" ");
      case "tick":
        nowMs += Number(words[0]);
        return link.tick("dc", nowMs).map(requestText).join(" ");
      case "claim":
        return requestText(link.claim(FIRST, "dc", nowMs));
      case "claim2":
        return requestText(link.claim(NEXT, "dc", nowMs));
      case "wait":
        link.reclaimLater(nowMs);
        return "";
      case "close":
        return link.close(nowMs).map(requestText).join(" ");
      case "ack":
        return link.acknowledge(Number(words[0])).map(requestText).join(" ");
      case "claimed":
        return receive({
          kind: "claimed",
          node: "n",
          bootId: "b",
          session: words[0]!,
          authority: link.authority,
          history: [],
          inFlight: [],
        });
      case "accepted":
        return receive({ kind: "accepted", sequence: Number(words[0]) });
      default:
        return receive({
          kind: "refused",
          reason: words[0] as RefusalReason,
          expected: Number(words[1] ?? 1),
          session: words[2] ?? "S",
          authority: words[0] === "stale-authority" ? NEXT : FIRST,
          message: "no",
        });
    }
  };
  return script.split(" ").map(step).join(" | ");
}

function requestText({ request }: OutgoingRequest): string {
  return `${request.kind}${"sequence" in request ? `#${request.sequence}` : ""}${extra(request)}`;
}

function extra(request: ExecutorRequest): string {
  if (request.kind === "claim") return `(${request.authority.view})`;
  if (request.kind === "acknowledge") return `(${request.reportSequence},${request.session})`;
  return "";
}

function eventText(events: LinkEvent): string {
  if (events.kind === "taken" || events.kind === "refused")
    return `${events.kind}(${events.tags.join(",")})`;
  return events.kind === "claimed" && events.restarted ? "claimed-restarted" : events.kind;
}

test.each([
  {
    name: "commands wait for the claim",
    script: "claim send:x claimed:S accepted:1",
    want: "claim(5) |  | claimed forget#1 | taken(x)",
  },
  {
    name: "commands are numbered from 1 in a session",
    script: "claim claimed:S send:x send:y accepted:2",
    want: "claim(5) | claimed | forget#1 | forget#2 | taken(x,y)",
  },
  {
    name: "an unanswered claim is repeated, and a reply to the first counts",
    script: "claim tick:299 tick:1 late:claimed:S",
    want: "claim(5) |  | claim(5) | claimed",
  },
  {
    name: "an unanswered command is repeated after a pause",
    script: "claim claimed:S send:x tick:299 tick:1",
    want: "claim(5) | claimed | forget#1 |  | forget#1",
  },
  {
    name: "an idle executor is pinged every second",
    script: "claim claimed:S tick:999 tick:1 accepted:0 tick:999",
    want: "claim(5) | claimed |  | acknowledge(0,S) |  | ",
  },
  {
    name: "an unanswered ping is repeated sooner",
    script: "claim claimed:S tick:1000 tick:299 tick:1",
    want: "claim(5) | claimed | acknowledge(0,S) |  | acknowledge(0,S)",
  },
  {
    name: "a gap causes one resend, however many refusals follow",
    script:
      "claim claimed:S send:x send:y send:z accepted:1 refused:out-of-order:2 refused:out-of-order:2 tick:300 refused:out-of-order:2",
    want: "claim(5) | claimed | forget#1 | forget#2 | forget#3 | taken(x) | forget#2 forget#3 |  | forget#2 forget#3 | forget#2 forget#3",
  },
  {
    name: "a later gap is filled at once",
    script:
      "claim claimed:S send:x send:y refused:out-of-order:1 accepted:1 refused:out-of-order:2",
    want: "claim(5) | claimed | forget#1 | forget#2 | forget#1 forget#2 | taken(x) | forget#2",
  },
  {
    name: "after a no-quorum refusal, only the tick resends",
    script:
      "claim claimed:S send:x send:y refused:no-quorum:1 refused:out-of-order:1 refused:out-of-order:1 tick:300",
    want: "claim(5) | claimed | forget#1 | forget#2 |  |  |  | forget#1 forget#2",
  },
  {
    name: "an overloaded executor is left alone until the tick",
    script: "claim claimed:S send:x refused:overloaded:1 tick:300",
    want: "claim(5) | claimed | forget#1 |  | forget#1",
  },
  {
    name: "an invalid command is rejected permanently",
    script: "claim claimed:S send:x send:y refused:invalid:2",
    want: "claim(5) | claimed | forget#1 | forget#2 | refused(y)",
  },
  {
    name: "a command for a closed gate is rejected permanently",
    script: "claim claimed:S send:x refused:closed:1",
    want: "claim(5) | claimed | forget#1 | refused(x)",
  },
  {
    name: "a different session means that the executor restarted",
    script: "claim claimed:S send:x refused:wrong-session:1:T",
    want: "claim(5) | claimed | forget#1 | restarted",
  },
  {
    name: "a refusal that names the current session is not a restart",
    script: "claim claimed:S send:x refused:wrong-session:1:S",
    want: "claim(5) | claimed | forget#1 | ",
  },
  {
    name: "a newer authority deposes this DC",
    script: "claim claimed:S send:x refused:stale-authority",
    want: "claim(5) | claimed | forget#1 | deposed",
  },
  {
    name: "a new view claims again and resends unaccepted commands",
    script: "claim claimed:S send:x send:y accepted:1 claim2 claimed:S",
    want: "claim(5) | claimed | forget#1 | forget#2 | taken(x) | claim(6) | claimed forget#1",
  },
  {
    name: "unaccepted commands are dropped if a new claim finds a restart",
    script: "claim claimed:S send:x claim2 claimed:T send:y",
    want: "claim(5) | claimed | forget#1 | claim(6) | claimed-restarted | forget#1",
  },
  {
    name: "a late reply from before the claim accepts no command",
    script: "claim claimed:S send:x claim2 claimed:S late:accepted:4 accepted:1",
    want: "claim(5) | claimed | forget#1 | claim(6) | claimed forget#1 |  | taken(x)",
  },
  {
    name: "a late refusal from the previous session is ignored",
    script: "claim claimed:S claim2 claimed:T late:refused:wrong-session:1:S",
    want: "claim(5) | claimed | claim(6) | claimed-restarted | ",
  },
  {
    name: "a late reply to a discarded claim is ignored",
    script: "claim claimed:S wait late:claimed:S tick:300 claimed:S",
    want: "claim(5) | claimed |  |  | claim(5) | claimed",
  },
  {
    name: "a second answer to a claim changes nothing",
    script: "claim claimed:S claimed:T send:x",
    want: "claim(5) | claimed |  | forget#1",
  },
  {
    name: "acknowledgements never go back, and wait for a session",
    script: "ack:3 claim claimed:S ack:5 ack:4",
    want: " | claim(5) | claimed | acknowledge(5,S) | acknowledge(5,S)",
  },
  {
    name: "acknowledgements restart from 0 in a new session",
    script: "claim claimed:S ack:7 claim claimed:T tick:1000 ack:2",
    want: "claim(5) | claimed | acknowledge(7,S) | claim(5) | claimed-restarted | acknowledge(0,T) | acknowledge(2,T)",
  },
  {
    name: "a close request repeats, with pings, until it is confirmed",
    script: "claim claimed:S close tick:299 tick:1 accepted:0",
    want: "claim(5) | claimed | close |  | acknowledge(0,S) close | closed",
  },
  {
    name: "a new view opens the gate again, so it is closed again",
    script: "claim claimed:S close claim2 accepted:0 claimed:S accepted:0",
    want: "claim(5) | claimed | close | claim(6) |  | claimed close | closed",
  },
  {
    name: "commands that a closed gate has refused do not run in the next view",
    script: "claim claimed:S close send:a refused:closed:1 claim2 claimed:S",
    want: "claim(5) | claimed | close | forget#1 | refused(a) | claim(6) | claimed close",
  },
  {
    name: "an executor that restarts after a close needs a new view",
    script: "claim claimed:S close claim refused:closed",
    want: "claim(5) | claimed | close | claim(5) | unclaimable",
  },
  {
    name: "a close requested before the claim is sent once after it",
    script: "close claim claimed:S close",
    want: " | claim(5) | claimed close | ",
  },
])("$name", ({ script, want }) => expect(trace(script)).toBe(want));

test("the answer to a ping is no round trip while a command is outstanding", () => {
  let token = 0;
  const link = new ExecutorLink({ node: "n", authority: FIRST, nextToken: () => ++token });
  const accepted = (sequence) => link.isAnsweredBy({ kind: "accepted", sequence });
  expect(accepted(0)).toBe(true);
  link.send("a", { kind: "forget", resource: "r" }, 0);
  const refused = link.isAnsweredBy({ kind: "refused", reason: "overloaded" });
  expect([accepted(0), accepted(1), refused]).toEqual([false, true, true]);
});

test.each([
  {
    name: "a command follows the answer to a ping",
    script: "claim claimed:S tick:10 send:a send:b accepted:0",
    want: "claim(5) | claimed |  | acknowledge(0,S) |  | forget#1 forget#2",
  },
  {
    name: "an unaccepted command is resent only after another reply",
    script: "claim claimed:S send:a tick:300 tick:300 accepted:0",
    want: "claim(5) | claimed | forget#1 | acknowledge(0,S) | acknowledge(0,S) | forget#1",
  },
])("a node that may be paused: $name", ({ script, want }) =>
  expect(trace(script, true)).toBe(want),
);

test("a claim gets more time if its answer has a long history", () => {
  const options = { node: "n", authority: FIRST, nextToken: () => 1, historySize: () => 4_000 };
  const link = new ExecutorLink(options);
  expect(link.claim(FIRST, "dc", 0).timeoutMs).toBe(5_000);
  expect(link.tick("dc", 1_499)).toEqual([]);
  expect(link.tick("dc", 1_500)).toHaveLength(1);
});
