import { expect, test } from "vitest";
import { Cluster } from "../testbed/small-cluster.ts";

test("the leader commits dead-letter commands", () => {
  const cluster = new Cluster();
  const asked = cluster.ask(cluster.leader, { kind: "letters", ids: [1], forget: true });
  cluster.run(4);
  expect(cluster.answers.get(asked)).toBe("ok");
});
