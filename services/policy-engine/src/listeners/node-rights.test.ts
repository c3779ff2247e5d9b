/**
 * A certificate from the cluster's CA gives a node's access rights only to a current member of the
 * cluster.
 */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect } from "node:http2";
import { join } from "node:path";
import { connectClient } from "@quorate/client";
import {
  readKeyRing,
  silentLogger,
  systemClock,
  systemTimers,
  tlsFilesOf,
  writeTlsFiles,
} from "@quorate/runtime";
import { Housekeeping } from "@quorate/policy-engine";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type SingleNodeCluster,
  startSingleNodeCluster,
} from "@quorate/fixtures/single-node-cluster";
import { type ControlListenersOptions, openControlListeners } from "./control-listeners.ts";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
  <nodes><node id="1" uname="n1"/></nodes><resources/><constraints/></configuration><status/></cib>`;

let node: SingleNodeCluster;
beforeAll(async () => {
  node = await startSingleNodeCluster({ cluster: "c", cib: CIB });
}, 90_000);
afterAll(() => node.stop());

/** Generates the TLS files that a node of this name would derive from the cluster key. */
async function filesOf(name: string): Promise<{ data: string; ca: Buffer; own: Buffer }> {
  const keyFile = join(node.folder, "key");
  const ring = await readKeyRing({ data: join(node.folder, "data"), keyFile });
  const paths = { data: join(node.folder, name) };
  await writeTlsFiles({ paths, ring, cluster: "c", node: name, addresses: [], now: new Date() });
  const { caFile, certFile } = tlsFilesOf(paths);
  return { ...paths, ca: readFileSync(caFile), own: readFileSync(certFile) };
}

async function statusAs(name: string): Promise<unknown> {
  const { ca, own } = await filesOf(name);
  const tls = { ca, certificate: own, key: own, isAnyName: true };
  const client = connectClient({ address: node.controlPort, tls });
  return client.status().finally(() => client.close());
}

test("a member's certificate is accepted, and that of a non-member is not", async () => {
  expect(await statusAs("n1")).toMatchObject({ node: "n1" });
  await expect(statusAs("removed")).rejects.toMatchObject({ code: "QUORATE_FORBIDDEN" });
});

test("the open connections of a node end when it is removed", async () => {
  const { data, ca, own } = await filesOf("n2");
  const electorate = { voters: ["n1"], learners: ["n2"] };
  const replica = { cib: { root: { children: [] } }, documents: new Map() };
  const listeners = await openControlListeners({
    logins: { callerOf: () => null, revision: () => "" },
    config: { node: "n1", paths: { data, run: data } },
    engine: { replica, electorate },
    control: "127.0.0.1:0",
    services: () => [],
    publicServices: [],
    login: { log: silentLogger },
    housekeeping: new Housekeeping(systemTimers(systemClock)),
    clock: systemClock,
    log: silentLogger,
  } as unknown as ControlListenersOptions);
  const session = connect(`https://127.0.0.1:${listeners.port}`, { ca, cert: own, key: own });
  try {
    await once(session, "remoteSettings"); // The server has accepted the connection
    session.on("error", () => undefined);
    electorate.learners = [];
    await expect.poll(() => session.destroyed).toBe(true);
  } finally {
    session.destroy();
    await listeners.close(0);
  }
});
