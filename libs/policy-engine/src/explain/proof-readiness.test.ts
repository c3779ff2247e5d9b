import { expect, test } from "vitest";
import { proofObstacles } from "./proof-readiness.ts";

const ALL = ["n1", "n2", "n3"];

function causeOf({ lost, running = ALL, moves = [], ...record }) {
  const database = {
    resource: "dbs",
    primitive: "db",
    primary: "n1",
    standbys: ["n2", "N3"],
    acks: 1,
    isAsynchronous: false,
    waits: new Map(running.map((node) => [node, null])),
    errant: new Map(),
    ...record,
  };
  return proofObstacles([database], { nodes: lost, moves, members: ALL, atMs: 0 })[0]?.cause ?? "";
}

const PAIR = ["n1", "n2"];
const OUTSIDE = ["n2", "n3", "far"];

test.each([
  [{ lost: ["n1"] }, /^$/],
  [{ lost: ["n2"] }, /^$/],
  [{ lost: ["n1"], running: PAIR }, /would be promoted, .* only on n1, N3$/],
  [{ lost: ["n2"], running: PAIR }, /would hang/],
  [{ lost: ["n3"], running: PAIR }, /^$/],
  [{ lost: ["n1"], running: PAIR, moves: [{ resource: "dbs", to: ["n3"] }] }, /^$/],
  [{ lost: ["n1"], running: PAIR, acks: 0 }, /^$/],
  [{ lost: ["n1"], running: PAIR, standbys: ["n2"] }, /would hang/],
  [{ lost: ["n2"], acks: 2 }, /would hang/],
  [{ lost: ["n1"], standbys: OUTSIDE }, /only on n1, far$/],
  [{ lost: ["n2", "n3"], standbys: OUTSIDE }, /^$/],
  [{ lost: ["n1"], errant: new Map([["n3", "0-3-9"]]) }, /on n3 confirms commits that it cannot/],
])("the loss %j", (loss, cause) => {
  expect(causeOf(loss)).toMatch(cause);
});
