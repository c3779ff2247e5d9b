import { expect, test } from "vitest";
import { pvfs2Warnings } from "./pvfs2-warnings.ts";

const machine = (node: string, digest: string, ...pvfs2Faults: string[]) => ({
  node,
  pvfs2Faults,
  pvfs2Layouts: digest === "" ? [] : [{ path: "/fs.conf", digest }],
});

test("a fault names its nodes, unless all have it", () => {
  const machines = [machine("n1", "a", "all"), machine("n2", "a", "all", "one")];
  expect(pvfs2Warnings(machines)).toEqual(["all", "on n2: one"]);
});

test("nodes with different files are named; a node that reports none is not", () => {
  expect(pvfs2Warnings([machine("n1", "a"), machine("n2", "")])).toEqual([]);
  expect(pvfs2Warnings([machine("n1", "a"), machine("n2", "b"), machine("n3", "a")])).toEqual([
    expect.stringMatching(
      /^\/fs\.conf has other servers, .* on n1.* n3 than on n2\. Run `quorate file push/,
    ),
  ]);
});
