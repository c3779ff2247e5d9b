import { expect, test } from "vitest";
import { noNodeReason } from "./reason-text.ts";

test("a cause that several nodes share is named once", () => {
  const failed = ["n1", "n3"].map((node) => {
    return { node, exclusion: { reason: `start of web failed on ${node}: no nginx.conf` } };
  });
  const offline = { node: "n2", exclusion: { reason: "it is offline", state: "offline" } };
  expect(noNodeReason([...failed, offline])).toBe(
    "no node can run it: n1, n3: start of web failed: no nginx.conf; n2 is offline",
  );
});
