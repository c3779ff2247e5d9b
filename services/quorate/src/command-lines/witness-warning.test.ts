/** A witness needs no fence device, so a change warns only of the other nodes that lack one. */
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, expect, test } from "vitest";

const FENCING = "property stonith-enabled=true";
const PARAMETERS = "ip=127.0.0.1 username=admin password=secret pcmk_host_list=ash";
const DEVICE = `primitive bmc stonith:redfish params ${PARAMETERS}`;
let cluster: SimulatedCluster;

beforeAll(async () => {
  cluster = await startSimulatedCluster();
  cluster.witnesses = ["oak"];
});
afterAll(() => cluster.stop());

test.each([
  [`fence create bmc redfish ${PARAMETERS}`, FENCING],
  ["resource disable bmc", `${FENCING}\n${DEVICE},elm,oak`],
])("%s", async (line, statements) => {
  cluster.load(statements);
  const { text } = await cluster.run(line);
  expect(text).toContain("If elm is lost");
  expect(text).not.toContain("If oak is lost");
});
