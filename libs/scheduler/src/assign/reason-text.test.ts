import { expect, test } from "vitest";
import { eachOnce } from "./reason-text.ts";

test("a cause that several nodes share is named once", () => {
  const failed = ["n1", "n3"].map((node) => {
    return { node, text: `${node}: start of web failed on ${node}: no nginx.conf` };
  });
  expect(eachOnce([...failed, { node: "n2", text: "n2 is offline" }])).toBe(
    "n1, n3: start of web failed: no nginx.conf; n2 is offline",
  );
});
