/** Nodes of different releases communicate on these subjects, so they must never change. */
import { expect, test } from "vitest";
import { SUBJECT_WILDCARD, busSubjects } from "./bus-subjects.ts";

const subjects = busSubjects("pvfs2-ha");

test.each([
  { name: "heartbeats", subject: subjects.beat, want: "quorate.pvfs2-ha.beat" },
  { name: "consensus", subject: subjects.raft("node1"), want: "quorate.pvfs2-ha.raft.node1" },
  { name: "commands", subject: subjects.executor("n.1"), want: "quorate.pvfs2-ha.executor.n.1" },
  { name: "results", subject: subjects.policy("node1"), want: "quorate.pvfs2-ha.policy.node1" },
  { name: "fencing", subject: subjects.fencing("node1"), want: "quorate.pvfs2-ha.fencing.node1" },
  {
    name: "an event",
    subject: subjects.events("node.lost"),
    want: "quorate.pvfs2-ha.events.node.lost",
  },
  {
    name: "all events",
    subject: subjects.events(SUBJECT_WILDCARD),
    want: "quorate.pvfs2-ha.events.>",
  },
])("$name: $want", ({ subject, want }) => expect(subject).toBe(want));
