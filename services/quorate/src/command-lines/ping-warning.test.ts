/** A change that makes a ping clone depend on another resource is stored with a warning. */
import { pingWarnings } from "@quorate/cib";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, expect, test } from "vitest";

const RESOURCES = `primitive ping ocf:test:ping
clone pings ping
primitive app ocf:test:Service
primitive ip ocf:test:Service
location connected app rule -inf: pingd lt 1`;
let cluster: SimulatedCluster;

beforeAll(async () => void (cluster = await startSimulatedCluster()));
afterAll(() => cluster.stop());

test.each([
  ["order tie Mandatory: app pings", 1],
  ["order tie Mandatory: app:promote ping:start", 1],
  ["order tie Mandatory: ip pings app", 1],
  ["colocation tie -inf: pings app", 1],
  ["colocation tie inf: ip pings app", 1],
  ["colocation tie inf: pings ( ip app )", 1],
  ["colocation tie 0: pings app", 0],
  ["order tie Optional: app pings", 0],
  ["order tie Mandatory: app:stop pings:stop", 0],
  ["order tie Mandatory: pings ip app", 0],
  ["colocation tie inf: app pings", 0],
  ["colocation tie inf: pings ip app", 0],
  ["colocation tie inf: ( ip app ) pings", 0],
])("%s: %i warnings", (constraint, count) => {
  cluster.load(`${RESOURCES}\n${constraint}`);
  expect(pingWarnings(cluster.cib())).toHaveLength(count);
});

test.each([
  ["no rule reads the attribute", "pingd", "rack", 0],
  ["the attribute has another name", "test:ping", "test:ping params name=uplink", 0],
  ["the attribute is the score", "-inf: pingd lt 1", "pingd: defined rack", 1],
  ["the ping is in a group", "clone pings ping", "group both ping\nclone pings both", 1],
])("%s", (_, from, to, count) => {
  cluster.load(`${RESOURCES.replace(from, to)}\norder tie Mandatory: app pings`);
  expect(pingWarnings(cluster.cib())).toHaveLength(count);
});

test("the command and the verification both warn", async () => {
  const text = expect.stringContaining("makes the ping clone pings depend on another resource");
  cluster.load(RESOURCES);
  expect(await cluster.run("constraint order app then pings")).toEqual({ code: 0, text });
  expect(await cluster.run("cib verify --live")).toMatchObject({ text });
});
