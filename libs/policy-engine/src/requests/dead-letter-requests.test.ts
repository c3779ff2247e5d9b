import { expect, test } from "vitest";
import { Cluster, NAMES } from "../testbed/small-cluster.ts";

test("the leader rejects dead-letter commands while an older version is in the cluster", () => {
  const ask = (cluster: Cluster): string | undefined => {
    const command = { kind: "letters", ids: [1], forget: true };
    const asked = cluster.ask(cluster.leader, command);
    cluster.run(4);
    return cluster.answers.get(asked);
  };
  expect(ask(new Cluster())).toBe("ok");
  const mixed = NAMES.map((name) => new Cluster(name)).find(({ old, leader }) => !old.has(leader));
  expect(ask(mixed!)).toMatch(/run `quorate upgrade finish` first/);
});
