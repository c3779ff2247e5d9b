/** Tests the control socket and the control port of a real single-node policy-engine. */
import { chownSync, mkdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { type QuorateClient, connectAsOwnUser, connectClient, logIn } from "@quorate/client";
import {
  createRpcClient,
  makeUserCertificate,
  pinnedAuthority,
  readToken,
  readKeyRing,
  unaryCall,
  writeTlsFiles,
} from "@quorate/runtime";
import { LoginServiceClient } from "@quorate/wire";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type SingleNodeCluster,
  startSingleNodeCluster,
} from "@quorate/fixtures/single-node-cluster";

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="o-a" name="enable-acl" value="true"/></cluster_property_set></crm_config>
  <nodes><node id="1" uname="n1"/></nodes>
  <resources>
    <primitive id="web" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m"><nvpair id="m-t" name="target-role" value="Started"/></meta_attributes></primitive>
    <primitive id="off" class="stonith" type="fence_ipmilan"><instance_attributes id="i"><nvpair id="i-p" name="password" value="geheim"/></instance_attributes></primitive>
  </resources><constraints/>
  <acls><acl_target id="nobody"><role id="operator"/></acl_target><acl_target id="daemon"><role id="observer"/></acl_target></acls>
</configuration><status/></cib>`;

let node: SingleNodeCluster;
let root: QuorateClient;
const clients: { close(): void }[] = [];
const kept = <C extends { close(): void }>(client: C): C => (clients.push(client), client);

beforeAll(async () => {
  node = await startSingleNodeCluster({ cluster: "c", cib: CIB });
  root = node.client;
});
afterAll(async () => {
  for (const client of clients) client.close();
  await node.stop();
});

const control = (): string => `unix:${join(node.folder, "control.sock")}`;

/** Authenticates as `uid` by creating the challenge directory and changing its owner. */
async function connectAs(uid: number): Promise<QuorateClient> {
  const login = kept(createRpcClient(LoginServiceClient, control()));
  const { folder: asked, proof } = await unaryCall(login, "askOwner", {}, 60_000);
  mkdirSync(asked, { mode: 0o700 });
  chownSync(asked, uid, uid);
  await unaryCall(login, "proveOwner", { proof }, 60_000);
  return kept(
    connectClient({
      address: control(),
      proof: { get: () => Promise.resolve(proof), forget: () => undefined },
    }),
  );
}

async function byOfLastChange(client: QuorateClient): Promise<unknown> {
  const found: unknown[] = [];
  const stream = client.followEvents({
    live: false,
    onEvent: ({ type, data }) => {
      if (type === "cib.changed") found.push(data["by"]);
    },
    onError: (error) => void found.push(error.code),
  });
  await stream.ended;
  return found.at(-1);
}

const stop = {
  kind: "modify",
  section: "resources",
  allowCreate: true,
  xml: `<primitive id="web"><meta_attributes id="m"><nvpair id="m-t" name="target-role" value="Stopped"/></meta_attributes></primitive>`,
} as const;

test("anyone may open the socket, but unauthenticated calls are refused", async () => {
  expect(statSync(join(node.folder, "control.sock")).mode & 0o777).toBe(0o666);
  const stranger = kept(connectClient({ address: control() }));
  for (const call of [stranger.status(), stranger.cibQuery(), stranger.cibApply(stop, "root")]) {
    await expect(call).rejects.toMatchObject({ code: "QUORATE_FORBIDDEN" });
  }
});

test("the service's own user connects with full rights", async () => {
  const own = kept(await connectAsOwnUser(`unix:${join(node.folder, "policy-engine.sock")}`));
  expect((await own.cibQuery()).xml).toContain("geheim");
});

// Skipped without root
test.skipIf(process.getuid?.() !== 0)("local users have the rights of their roles", async () => {
  const [operator, observer, other] = await Promise.all([65_534, 1, 2].map(connectAs));
  expect((await observer!.status()).node).toBe("n1");
  const { xml } = await observer!.cibQuery();
  expect([xml.includes(`id="web"`), xml.includes("geheim")]).toEqual([true, false]);
  await expect(observer!.cibApply(stop, "root")).rejects.toMatchObject({
    code: "QUORATE_FORBIDDEN",
    message: expect.stringContaining("daemon may not change"),
  });
  await expect(other!.status()).rejects.toThrow(/has no role in this cluster/);
  await expect(operator!.fenceNode({ node: "n1", action: "off", by: "" })).rejects.toThrow(
    "only administrators may do this, and nobody is not one",
  );
  await operator!.cibApply(stop, "somebody else");
  expect((await root.cibQuery("resources")).xml).toContain(`value="Stopped"`);
  expect(await byOfLastChange(root)).toBe("nobody@n1");
});

test.skipIf(process.getuid?.() !== 0)(
  "replacing the CIB with a masked copy keeps the real passwords",
  async () => {
    const operator = await connectAs(65_534);
    const { xml } = await operator.cibQuery();
    await operator.cibApply(
      { kind: "replace", section: "all", xml: xml.replace("Stopped", "Started"), force: false },
      "",
    );
    const { xml: now } = await root.cibQuery("resources");
    expect([now.includes("geheim"), now.includes(`value="Started"`)]).toEqual([true, true]);
  },
);

test.skipIf(process.getuid?.() !== 0)("closes a stream when its user loses access", async () => {
  const observer = await connectAs(1);
  const errors: string[] = [];
  let seen = 0;
  const stream = observer.followEvents({
    live: true,
    onEvent: () => void (seen += 1),
    onError: ({ code }) => void errors.push(code),
  });
  await expect.poll(() => seen).toBeGreaterThan(0);
  await root.cibApply(
    { kind: "delete", section: "acls", xml: `<acl_target id="daemon"/>` },
    "test",
  );
  await stream.ended;
  expect(errors).toEqual(["QUORATE_FORBIDDEN"]);
  await expect(observer.status()).rejects.toMatchObject({ code: "QUORATE_FORBIDDEN" });
});

test.each(["secret:pdu", "file:/etc/motd"])("the document calls refuse %s", async (name) => {
  const refusal = { code: "QUORATE_USAGE" };
  await expect(root.getDocument(name)).rejects.toMatchObject(refusal);
  const change = { name, expected: 0, text: "x", by: "test" };
  await expect(root.putDocument(change)).rejects.toMatchObject(refusal);
});

async function addUser(name: string, role: string): Promise<void> {
  const xml = `<acl_target id="${name}"><role id="${role}"/></acl_target>`;
  await root.cibApply({ kind: "create", section: "acls", xml, parentId: null }, "test");
  const document = await root.getDocument("users");
  const users = {
    ...JSON.parse(document?.text ?? "{}"),
    [name]: { id: `id-${name}`, certificates: [] },
  };
  await root.putDocument({
    name: "users",
    expected: document?.version ?? 0,
    text: JSON.stringify(users),
    by: "test",
  });
}

interface Login {
  readonly ca: string;
  readonly certificate: string;
  readonly key: string;
}

async function prepareLogin(token: string): Promise<Login> {
  const ca = await pinnedAuthority(node.controlPort, readToken(token));
  return { ca, ...(await makeUserCertificate("x")) };
}

function connectWith({ ca, certificate, key }: Login): QuorateClient {
  const [authority, own, secret] = [ca, certificate, key].map((pem) => Buffer.from(pem));
  const tls = { ca: authority!, certificate: own!, key: secret!, isAnyName: true };
  return kept(connectClient({ address: node.controlPort, tls }));
}

test("a remote user logs in with a token, and loses access as soon as they are removed", async () => {
  await addUser("alice", "operator");
  const { token, addresses } = await root.invite({ user: "alice", validSeconds: 60 });
  expect(addresses).toEqual([node.controlPort]);
  const tls = await prepareLogin(token);
  const alice = connectWith(tls);
  await expect(alice.status()).rejects.toMatchObject({ code: "QUORATE_FORBIDDEN" });
  const answer = await logIn({ address: node.controlPort, tls, token, from: "laptop" });
  expect(answer).toEqual({ user: "alice", cluster: "c", addresses: [node.controlPort] });
  expect((await alice.status()).node).toBe("n1");
  await alice.cibApply(stop, "root");
  expect(await byOfLastChange(root)).toBe("alice@127.0.0.1");

  const errors: string[] = [];
  const stream = alice.followEvents({
    live: true,
    onEvent: () => undefined,
    onError: ({ code }) => void errors.push(code),
  });
  const { version } = (await root.getDocument("users"))!;
  await root.putDocument({ name: "users", expected: version, text: "{}", by: "test" });
  await stream.ended;
  expect(errors.at(-1)).toBe("QUORATE_FORBIDDEN");
  await expect(alice.status()).rejects.toMatchObject({ code: "QUORATE_FORBIDDEN" });
  const again = logIn({ address: node.controlPort, tls, token, from: "laptop" });
  await expect(again).rejects.toThrow(/alice was removed since/);
});

test("rejects an altered token, and an invitation for an unknown user", async () => {
  await addUser("bob", "observer");
  const { token } = await root.invite({ user: "bob", validSeconds: 60 });
  const tls = await prepareLogin(token);
  const wrong = token.slice(0, -1) + (token.endsWith("a") ? "b" : "a");
  await expect(
    logIn({ address: node.controlPort, tls, token: wrong, from: "" }),
  ).rejects.toMatchObject({ code: "QUORATE_USAGE" });
  await expect(root.invite({ user: "carol", validSeconds: 60 })).rejects.toThrow(
    "there is no user carol",
  );
});

/** Returns the addresses in the control port's certificate. */
function shownAddresses(): Promise<string> {
  const port = Number(node.controlPort.split(":")[1]);
  return new Promise((resolve, reject) => {
    const options = { host: "127.0.0.1", port, rejectUnauthorized: false, ALPNProtocols: ["h2"] };
    const socket = connect(options, () => {
      resolve(socket.getPeerX509Certificate()?.subjectAltName ?? "");
      socket.destroy();
    });
    socket.on("error", reject);
  });
}

test("loads a renewed certificate without a restart", async () => {
  expect(await shownAddresses()).not.toContain("192.0.2.7");
  const paths = { data: join(node.folder, "data"), keyFile: join(node.folder, "key") };
  const ring = await readKeyRing(paths);
  const addresses = ["192.0.2.7"];
  await writeTlsFiles({ paths, ring, cluster: "c", node: "n1", addresses, now: new Date() });
  await expect.poll(shownAddresses).toContain("192.0.2.7");
});
