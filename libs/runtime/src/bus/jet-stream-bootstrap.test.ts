/** New nats-servers that meet each other before they hear from JetStream's leader. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "@quorate/fixtures/free-ports";
import { installation } from "@quorate/fixtures/installation";
import { findNatsServer, runNatsServer } from "@quorate/fixtures/nats-server";
import { expect, onTestFinished, test } from "vitest";
import { askJetStreamServers } from "./jet-stream-reports.ts";
import { busConfigOf, writeBusFiles } from "./write-nats-server-config.ts";

const KEY = "the key of this cluster";
const POLL = { timeout: 30_000, interval: 100 };
const NODES = [1, 2, 3, 4].map((at) => ({
  name: `n${at}`,
  address: `127.0.0.${at}`,
  witness: false,
}));

test("two new servers of four elect no leader, but three do", { timeout: 90_000 }, async () => {
  const dir = mkdtempSync(join(tmpdir(), "quorate-jetstream-bootstrap-"));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const binary = await findNatsServer(installation.cacheDir);
  const [nats = 0, routes = 0, control = 0] = await freePorts(3);
  const network = { nodes: NODES, links: [], ports: { nats, routes, control } };
  const pathsOf = (node: string) => ({ data: join(dir, node, "data"), keyFile: join(dir, "key") });
  writeFileSync(join(dir, "key"), `${KEY}\n`, { mode: 0o600 });
  const start = async (node: string): Promise<void> => {
    const paths = pathsOf(node);
    const ring = { key: KEY, former: null };
    await writeBusFiles({ paths, cluster: "web", node, network, ring, now: new Date() });
    const place = { file: busConfigOf(paths), dir: paths.data, cwd: paths.data };
    const server = await runNatsServer({ binary, ...place, name: node, listen: node });
    onTestFinished(() => server.kill());
  };
  const reports = () =>
    askJetStreamServers({ server: `tls://127.0.0.1:${nats}`, paths: pathsOf("n1") });

  await Promise.all(["n1", "n2"].map(start));
  const waiting = { leader: null, groupSize: 4 };
  await expect.poll(reports, POLL).toMatchObject([waiting, waiting]);

  await start("n3");
  // Version 2.15 waits for all configured servers
  if (Number((await reports())[0].version.split(".")[1]) >= 15) await start("n4");
  const hasLeader = async (): Promise<boolean> =>
    (await reports()).some(({ leader }) => leader !== null);
  await expect.poll(hasLeader, POLL).toBe(true);
});
