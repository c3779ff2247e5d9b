/** A witness needs no fence device, so a change warns only of the other nodes that lack one. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type SimulatedCluster, startSimulatedCluster } from "@quorate/fixtures/simulated-cluster";
import { afterAll, beforeAll, expect, test, vi } from "vitest";

const FENCING = "property stonith-enabled=true";
const PARAMETERS = "ip=127.0.0.1 username=admin password=secret pcmk_host_list=ash";
const DEVICE = `primitive bmc stonith:redfish params ${PARAMETERS}`;
const directory = mkdtempSync(join(tmpdir(), "quorate-witness-"));
let cluster: SimulatedCluster;

beforeAll(async () => {
  cluster = await startSimulatedCluster();
  cluster.witnesses = ["oak"];
});
afterAll(async () => {
  rmSync(directory, { recursive: true });
  await cluster.stop();
});

test.each([
  [`fence create bmc redfish ${PARAMETERS}`, FENCING],
  ["resource disable bmc", `${FENCING}\n${DEVICE},elm,oak`],
])("%s", async (line, statements) => {
  cluster.load(statements);
  const { text } = await cluster.run(line);
  expect(text).toContain("If elm is lost");
  expect(text).not.toContain("If oak is lost");
});

test.each([
  "cib verify --live",
  "crm crm_verify -LV",
  "pcs stonith disable bmc",
  "cib replace FILE",
])("%s, which the command checks itself", async (line) => {
  cluster.load(`${FENCING}\n${DEVICE}${line.startsWith("pcs") ? ",elm,oak" : ""}`);
  const { xml } = await cluster.client.cibQuery("all");
  const cibQuery = cluster.client.cibQuery.bind(cluster.client);
  // As in a real cluster, the witness has not joined
  const spy = vi.spyOn(cluster.client, "cibQuery").mockImplementation(async (...args) => {
    const answer = await cibQuery(...args);
    return { ...answer, xml: answer.xml.replace(/(uname="oak"[^>]*join=)"member"/, '$1"down"') };
  });
  const file = join(directory, "cib.xml");
  writeFileSync(file, xml);
  const { text } = await cluster.run(line.replace("FILE", file));
  spy.mockRestore();
  expect(text).toContain("If elm is lost");
  expect(text).not.toContain("If oak is lost");
});
