/** A replica that is behind must cause no write. libs/sim tests the rest of this task. */
import { type Result, err, fileDocument, ok } from "@quorate/core";
import { expect, test } from "vitest";
import { NO_FILE } from "../shared-files/file-decision.ts";
import { formatStoredFile, withPush } from "../shared-files/stored-file.ts";
import { FileSync } from "./file-sync.ts";

const PATH = "/etc/shop.conf";

function node() {
  const replica = { applied: 0, documents: new Map(), nodes: new Map() };
  const reads: ((result: Result<null, string>) => void)[] = [];
  const compared: string[] = [];
  const written: string[] = [];
  const kept: string[] = [];
  const engine = { replica, clusterUuid: "old", raftStatus: { leader: "n2" } };
  const context = {
    node: "n1",
    engine,
    log: { info: () => {}, warn: () => {} },
    timers: { nowMs: () => 0 },
  };
  const sync = new FileSync(context, null, {
    isWitness: () => false,
    keep: (_, found, onDone) => onDone(ok(`kept/${kept.push(found)}`)),
    stamps: () => {},
    catchUp: (onDone) => reads.push(onDone),
    readRecords: (onDone) => onDone(ok(new Map())),
    saveRecords: (_, onDone) => onDone(ok(null)),
    compare({ content }, onDone) {
      compared.push(content);
      onDone(ok({ wanted: content, found: written.at(-1) ?? NO_FILE }));
    },
    replace: ({ content }, _, onDone) => onDone(ok(written.push(content) > 0)),
  });
  function apply(content: string | null): void {
    replica.applied += 1;
    const file = withPush(undefined, { owner: "root", group: "root", mode: 0, content }, "id");
    const document = { version: replica.applied, text: formatStoredFile(file) };
    if (content === null) replica.documents.clear();
    else replica.documents.set(fileDocument(PATH), document);
    sync.tick();
  }
  const catchUp = (): void => {
    while (reads.length > 0) reads.shift()!(ok(null));
  };
  return { apply, catchUp, compared, written, kept, engine, reads, sync };
}

test("the versions of a replay are neither compared nor written", () => {
  const { apply, catchUp, compared, written } = node();
  for (const content of ["first", "second", "third"]) apply(content);
  catchUp();
  expect([compared, written]).toEqual([["third"], ["third"]]);
});

test.each([
  { last: "third", want: ["first", "third"] },
  { last: null, want: ["first"] },
])("a node that falls behind later skips a version that is over: $last", ({ last, want }) => {
  const { apply, catchUp, written } = node();
  apply("first");
  catchUp();
  apply("second");
  apply(last);
  catchUp();
  expect(written).toEqual(want);
});

test("a version that arrives as the quorum is lost is written when it returns", () => {
  const { apply, catchUp, written, reads, sync } = node();
  apply("first");
  catchUp();
  apply("second");
  reads.shift()!(err("no majority confirmed the read"));
  // With any state, the node would report the version, and the DC would stop waiting for it
  expect(sync.stateOf(PATH)).toBeUndefined();
  catchUp();
  expect(written).toEqual(["first", "second"]);
});

test("a copy from before a recovery is kept, because the recovery may have lost its push", () => {
  const { apply, catchUp, written, kept, engine } = node();
  const share = (content: string): void => (apply(content), catchUp());
  share("first");
  share("second");
  engine.clusterUuid = "recovered";
  share("first");
  share("third");
  expect([written.at(-1), kept]).toEqual(["third", ["second"]]);
});
