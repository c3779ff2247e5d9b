import { expect, test } from "vitest";
import { JoinTurns } from "./join-turns.ts";

const THREE = ["n1", "n2", "n3"];

function cluster(nodes: string[]) {
  const state = { listed: [...nodes], members: [...nodes], followers: nodes.slice(1) };
  const reportOf = (server: string) => ({
    server,
    version: "2.10.27",
    leader: "n1",
    groupSize: state.listed.length,
    followers: server === "n1" ? state.followers.map((one) => ({ server: one, silentMs: 1 })) : [],
    peers: server === "n1" ? state.followers : [],
    replicas: [],
  });
  const askServers = { call: async () => state.members.map(reportOf) };
  const turns = new JoinTurns({
    listed: () => state.listed,
    members: () => state.members,
    askServers: () => askServers.call(),
  });
  const join = async (node: string, mayWait = true, abandoned: string[] = []) => {
    const turn = await turns.take({ node, mayWait, abandoned }, async () => {
      await new Promise(setImmediate);
      state.listed.push(node);
    });
    return "awaited" in turn ? turn.awaited.join() : "entered";
  };
  const joinAll = (...names: string[]) => Promise.all(names.map((node) => join(node)));
  return { state, askServers, join, joinAll };
}

test("of simultaneous joins, those after the third node take turns", async () => {
  const { state, join, joinAll } = cluster(["n1"]);
  expect(await joinAll("n2", "n3", "n4", "n5")).toEqual(["entered", "entered", "n2,n3", "n2,n3"]);
  state.members = THREE;
  state.followers = ["n2"];
  expect(await join("n4")).toBe("n3");
  state.followers = ["n2", "n3"];
  expect(await joinAll("n4", "n5")).toEqual(["entered", "n4"]);
});

test("neither a resumed join nor a caller without `mayWait` waits", async () => {
  const { join } = cluster(THREE);
  expect([await join("n4"), await join("n5", false), await join("n4")]).toEqual(
    Array(3).fill("entered"),
  );
});

test("a member that is down delays no join, nor does a bus that fails", async () => {
  const [down, failing] = [cluster(THREE), cluster(THREE)];
  down.state.followers = ["n2"];
  const { call } = down.askServers;
  down.askServers.call = async () => (await call()).slice(0, 2);
  failing.askServers.call = () => Promise.reject(new Error("no login"));
  expect([await down.join("n4"), await failing.join("n4")]).toEqual(["entered", "entered"]);
});

test("machines that have given up on a join still take turns", async () => {
  const { join } = cluster(THREE);
  await join("n4");
  const turns = await Promise.all(["n5", "n6"].map((node) => join(node, true, ["n4"])));
  expect(turns).toEqual(["entered", "n5"]);
});
