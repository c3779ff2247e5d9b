/** The console's HTTP interface, in front of a real policy-engine. */
import { once } from "node:events";
import { request as httpRequest } from "node:http";
import { join } from "node:path";
import { type Action, connectClient } from "@quorate/client";
import { runProcess, silentLogger } from "@quorate/runtime";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import {
  PLANTED,
  type RoleCluster,
  type RoleName,
  startRoleCluster,
} from "@quorate/fixtures/access-control-cluster";
import { commandLine } from "./model/command-line.ts";
import { editAction } from "./model/edits.ts";
import { isOffered } from "./model/offered-actions.ts";
import { type RunningConsole, startConsole } from "./service.ts";

const READS = [
  "session",
  "readiness",
  "budget",
  "run",
  "incidents",
  "addresses",
  "properties",
  "recipients",
  "events",
  "versions?limit=50",
  "agents?standard=ocf",
  "agent?name=ocf:test:Service",
  ...["why", "placement", "definition"].map((name) => `${name}?resource=db`),
];
const STANDBY = { kind: "standby", node: "n1" };
const CHANGES = [
  STANDBY,
  { kind: "online", node: "n1" },
  { kind: "disable", resource: "web" },
  { kind: "enable", resource: "db" },
  { kind: "maintenance-on" },
  { kind: "maintenance-on", node: "n1" },
  { kind: "maintenance-off", resource: "web" },
  { kind: "move", resource: "web", node: "n1" },
  { kind: "ban", resource: "web", node: "n1", lifetimeMs: 0 },
  { kind: "update", resource: "web", parameters: { port: "it's $(80)" }, meta: { priority: "2" } },
  {
    kind: "create",
    resource: "new",
    agent: "ocf:test:Service",
    parameters: { port: "1" },
    group: "g",
  },
  editAction("db", {
    kind: "add-operation",
    resource: "db",
    name: "monitor",
    options: { interval: "7s", "on-fail": "block" },
  }),
  ...[
    { type: "location", attributes: { rsc: "web", node: "n1", score: "50" } },
    { type: "location", attributes: { rsc: "web", node: "n1", score: "-INFINITY" } },
    { type: "colocation", attributes: { rsc: "web", "with-rsc": "db", score: "-INFINITY" } },
    // oxlint-disable-next-line unicorn/no-thenable -- the CIB's name for the attribute
    { type: "order", attributes: { kind: "Optional", first: "db", then: "web" } },
  ].map((constraint) => editAction("web", { kind: "add-constraint", ...constraint })),
  editAction("pdu", { kind: "update-constraint", id: "never", settings: { score: "-5" } }),
  editAction("pdu", { kind: "delete", ids: ["never"], only: "constraints" }),
];

let cluster: RoleCluster;
let server: RunningConsole;
let base: string;
let admin: string;
let observer: string;
const socket = () => join(cluster.nodeFolder, "control.sock");

beforeAll(async () => {
  cluster = await startRoleCluster();
  const url = "https://proxy.example/ha/";
  server = await startConsole({ listen: "127.0.0.1:0", url, tls: null, socket, log: silentLogger });
  base = `http://127.0.0.1:${server.port}`;
  admin = await logIn("administrator");
  observer = await logIn("observer");
});
afterAll(async () => {
  await server?.close();
  await cluster?.stop();
});

const get = (path: string, cookie = "") => fetch(`${base}/api/${path}`, { headers: { cookie } });
const post = (path: string, body: unknown, cookie = "", headers = {}) =>
  fetch(`${base}/api/${path}`, {
    method: "POST",
    headers: { cookie, "x-quorate-console": "1", ...headers },
    body: typeof body === "string" ? body : JSON.stringify(body),
  });
const cookieOf = (response: Response) => response.headers.get("set-cookie")!.split(";")[0];
const version = async () => (await cluster.client("root").cibQuery("nodes")).version;

/** Starts a POST without a Content-Length, as a proxy that streams bodies does. */
function postChunks(path: string, chunks: readonly string[], cookie = "") {
  const headers = { cookie, "x-quorate-console": "1" };
  const request = httpRequest(`${base}/api/${path}`, { method: "POST", headers });
  onTestFinished(() => void request.destroy());
  for (const chunk of chunks) request.write(chunk);
  return request;
}

async function logIn(role: RoleName) {
  const { ticket } = await cluster.client(role).createTicket();
  return cookieOf(await post("login", { ticket }));
}

async function preview(action: object, cookie = admin) {
  const response = await post("preview", action, cookie);
  const body = await response.json();
  expect(response.status, body.message).toBe(200);
  return body;
}

async function perform(action: object, cookie = admin) {
  const { fingerprint } = await preview(action, cookie);
  const response = await post("apply", { action, fingerprint }, cookie);
  expect(response.status, await response.text()).toBe(200);
}

async function revertAfterwards() {
  const before = await version();
  onTestFinished(() => perform({ kind: "revert", version: before }));
  return before;
}

describe("logins", () => {
  test.each([...READS, "live", "incident?id=1.0", "operations?resource=db"])(
    "%s needs a valid session",
    async (path) => {
      expect((await get(path)).status).toBe(401);
      const invented = `quorate-session=${"a".repeat(32)}.${"b".repeat(32)}`;
      expect(await (await get(path, invented)).json()).toMatchObject({ code: "QUORATE_FORBIDDEN" });
    },
  );

  test("a ticket works once, also if it is presented twice at the same time", async () => {
    const { ticket } = await cluster.client("operator").createTicket();
    expect((await get("session", `quorate-session=${ticket}.${ticket}`)).status).toBe(401);
    const responses = await Promise.all([post("login", { ticket }), post("login", { ticket })]);
    expect(responses.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([200, 403]);
    const granted = responses.find(({ ok }) => ok)!;
    expect(granted.headers.get("set-cookie")).toMatch(/HttpOnly; SameSite=Strict; Secure$/);
    const stored = JSON.stringify([
      await cluster.client("root").getDocument("sessions"),
      await cluster.client("root").listEvents(),
    ]);
    for (const secret of [ticket, ...cookieOf(granted).split(/[=.]/).slice(1)])
      expect(stored + cluster.log()).not.toContain(secret);
  });

  test("logging out ends the open stream and the session from the spare ticket, but no other", async () => {
    const cookie = await logIn("observer");
    const { spareTicket: ticket } = await (await get("session", cookie)).json();
    const continued = cookieOf(await post("login", { ticket }));
    const stream = await get("live", continued);
    await post("logout", {}, cookie);
    expect(await stream.text()).toContain("event: overview");
    expect((await get("session", continued)).status).toBe(401);
    expect((await get("session", observer)).status).toBe(200);
  });

  test("a session does not return when its user is removed and added again", async () => {
    const [root, user] = [cluster.client("root"), { name: "eve", role: "observer", by: "test" }];
    await root.putUser(user);
    const { ticket } = await root.createTicket({ user: "eve" });
    const cookie = cookieOf(await post("login", { ticket }));
    await root.removeUser(user);
    await root.putUser(user);
    expect((await get("session", cookie)).status).toBe(401);
  });

  test("nobody gets a ticket with more rights or a longer life", async () => {
    await expect(
      cluster.client("operator").createTicket({ user: "administrator1" }),
    ).rejects.toThrow("only administrators");
    const proof = { get: async () => observer.split(/[=.]/)[1], forget() {} };
    const session = connectClient({ address: `unix:${socket()}`, proof });
    onTestFinished(() => session.close());
    await expect(session.createTicket()).rejects.toThrow("cannot create login links");
  });

  test("even an administrator's session can read no secret and no shared file", async () => {
    const proof = { get: async () => admin.split(/[=.]/)[1], forget() {} };
    const session = connectClient({ address: `unix:${socket()}`, proof });
    onTestFinished(() => session.close());
    expect(await session.listSecrets()).toEqual([]);
    await expect(session.exportSecrets()).rejects.toThrow("web console");
    await expect(session.readFile({ path: "/srv/shop.conf" })).rejects.toThrow("web console");
  });
});

describe("actions", () => {
  test.each([
    ...CHANGES,
    { kind: "cleanup", resource: "web" },
    { kind: "confirm-fence", node: "n1" },
  ])("an observer is refused: %j", async (action) => {
    const { epoch } = await version();
    expect((await post("preview", action, observer)).status).toBe(403);
    expect((await post("apply", { action, fingerprint: "x" }, observer)).status).toBe(403);
    expect((await version()).epoch).toBe(epoch);
  });

  test.each(["observer", "operator", "administrator", "db-team", "almost-admin"] as const)(
    "the role %s is offered exactly the actions that it may perform",
    async (role) => {
      const cookie = await logIn(role);
      const session = await (await get("session", cookie)).json();
      const resourceActions = [
        { kind: "maintenance-on", resource: "db" },
        { kind: "cleanup", resource: "web" },
      ];
      for (const action of [...CHANGES, ...resourceActions]) {
        const { status } = await post("preview", action, cookie);
        expect(status, JSON.stringify(action)).toBe(isOffered(action, session) ? 200 : 403);
      }
    },
  );

  async function expectSameByCommand(action: Action) {
    const from = await version();
    const changes = async () =>
      JSON.stringify((await cluster.client("root").cibDiff({ from })).changes).replaceAll(
        /\d{4}-[\d: -]+/g,
        "DATE",
      );
    await perform(action);
    const byConsole = await changes();
    expect(byConsole).not.toBe("[]");
    await perform({ kind: "revert", version: from });
    const args = ["-c", `printf '%s\\n' ${commandLine(action)}`];
    const { stdout } = await runProcess({ command: "/bin/sh", args, env: {}, timeoutMs: 60_000 })
      .result;
    const { code, text } = await cluster.run("root", ...stdout.trim().split("\n").slice(1));
    expect(code, text).toBe(0);
    expect(await changes()).toBe(byConsole);
  }

  test.each(CHANGES)("the command line makes the same change: %j", async (action) => {
    await revertAfterwards();
    await expectSameByCommand(action);
  });

  test("so it does when an operation is changed and deleted, and then its resource", async () => {
    await revertAfterwards();
    const resource = "app";
    await perform({ kind: "create", resource, agent: "ocf:test:Service" });
    const options = { interval: "7s", timeout: "9s" };
    await perform(
      editAction(resource, { kind: "add-operation", resource, name: "monitor", options }),
    );
    const { operations } = await (await get("definition?resource=app", admin)).json();
    expect(operations.at(-1)).toMatchObject({ name: "monitor", options });
    const { id } = operations.at(-1);
    for (const edit of [
      { kind: "update-operation", id, settings: { interval: "8s", timeout: null } },
      { kind: "remove-operation", id },
      { kind: "delete", ids: [resource] },
    ])
      await expectSameByCommand(editAction(resource, edit));
  });

  test("an order for a run needs the operator role, and a run", async () => {
    expect((await post("run", { control: "abort" }, observer)).status).toBe(403);
    expect((await post("run", { control: "abort" }, await logIn("operator"))).status).toBe(404);
    expect((await post("run", { control: "start" }, admin)).status).toBe(400);
  });

  test("an operator's action is recorded under their name, and keeps the secrets", async () => {
    const before = await revertAfterwards();
    await perform(STANDBY, await logIn("operator"));
    const { revisions } = await cluster.client("root").cibHistory({ limit: 1 });
    expect(revisions).toMatchObject([{ by: "operator1@n1", changes: [{ subject: "node n1" }] }]);
    expect((await post("preview", { kind: "revert", version: before }, observer)).status).toBe(403);
  });

  test("a preview confirms only its own action, and only one of two concurrent changes", async () => {
    await revertAfterwards();
    const requests = [];
    for (const action of [STANDBY, { kind: "maintenance-on" }])
      requests.push({ action, fingerprint: (await preview(action)).fingerprint });
    expect((await post("apply", { ...requests[1], action: STANDBY }, admin)).status).toBe(409);
    const responses = await Promise.all(requests.map((request) => post("apply", request, admin)));
    expect(responses.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([200, 409]);
    for (const request of requests) expect((await post("apply", request, admin)).status).toBe(409);
  });

  test("an administrator can change a secret, but sees none", async () => {
    await revertAfterwards();
    const action = { kind: "update", resource: "db", parameters: { licence: `${PLANTED}-new` } };
    expect(JSON.stringify(await preview(action)) + commandLine(action, ["licence"])).not.toContain(
      PLANTED,
    );
    await perform(action);
    expect((await cluster.client("root").cibQuery()).xml).toContain(`${PLANTED}-new`);
    for (const path of READS) {
      const response = await get(path, admin);
      expect(response.status, path).toBe(200);
      expect(await response.text(), path).not.toContain(PLANTED);
    }
  });
});

describe("requests", () => {
  test.each([
    { name: "without the header", status: 403, headers: { "x-quorate-console": "" } },
    { name: "from another port", status: 403, headers: { "sec-fetch-site": "same-site" } },
    { name: "with oversized headers", status: 431, headers: { filler: "x".repeat(20_000) } },
    { name: "with an oversized body", status: 413, body: " ".repeat(70_000) },
    { name: "that is not JSON", status: 400, body: "{" },
    { name: "that is deeply nested", status: 400, body: "[".repeat(30_000) + "]".repeat(30_000) },
    { name: "with a wrong type", status: 400, body: { kind: "standby", node: 1 } },
    { name: "with an unknown action", status: 400, body: { kind: "fence", node: "n1" } },
    { name: "without its node", status: 400, body: { kind: "standby" } },
    { name: "without its version", status: 400, body: { kind: "revert" } },
    {
      name: "with a malformed edit",
      status: 400,
      body: editAction("web", { kind: "delete", ids: 1 }),
    },
    { name: "for an unknown node", status: 404, body: { kind: "standby", node: "n9" } },
  ])("a request $name gets $status", async ({ status, headers, body = STANDBY }) => {
    expect((await post("preview", body, admin, headers)).status).toBe(status);
  });

  test("a login with a chunked body works", async () => {
    const { ticket } = await cluster.client("observer").createTicket();
    const request = postChunks("login", ['{"ticket":', JSON.stringify(ticket), "}"]);
    const [{ statusCode, headers }] = await once(request.end(), "response");
    expect(statusCode).toBe(200);
    expect((await get("session", headers["set-cookie"][0].split(";")[0])).status).toBe(200);
  });

  test.each([
    { bytes: 65_536, status: 200 },
    { bytes: 65_537, status: 413 },
  ])("a chunked body of $bytes bytes gets $status", async ({ bytes, status }) => {
    const chunks = JSON.stringify(STANDBY)
      .padEnd(bytes)
      .match(/.{1,1000}/g)!;
    const [response] = await once(postChunks("preview", chunks, admin).end(), "response");
    expect(response.statusCode).toBe(status);
  });

  test("an oversized chunked body is refused before it ends", async () => {
    const [response] = await once(postChunks("login", [" ".repeat(70_000)]), "response");
    expect([response.statusCode, response.headers.connection]).toEqual([413, "close"]);
  });

  test("a POST with neither a length nor chunks has an empty body", async () => {
    const request = postChunks("logout", [], await logIn("observer"));
    request.removeHeader("content-length");
    request.removeHeader("transfer-encoding");
    const [response] = await once(request.end(), "response");
    expect(response.statusCode).toBeLessThan(300);
  });

  test.each(["events?before=x", "events?type=*a*a*a", "versions?limit=0", "incident", "why"])(
    "%s gets 400",
    async (path) => {
      expect((await get(path, admin)).status).toBe(400);
    },
  );

  test("there is no power switch outside the demo", async () => {
    expect((await post("demo/power", { node: "n1", isOn: false }, admin)).status).toBe(404);
    expect(await (await get("session", admin)).json()).toMatchObject({ isDemo: false });
  });

  test("the first page is at most 200 KB, has a strict policy, and works under a prefix", async () => {
    const page = await fetch(`${base}/ha`);
    expect(page.headers.get("content-security-policy")).toMatch(
      /^default-src 'none'; script-src 'self';/,
    );
    const links = [...(await page.text()).matchAll(/(?:src|href)="([^"]+)"/g)].map(
      ([, link]) => new URL(link, page.url).href,
    );
    expect(links).toEqual(Array(3).fill(expect.stringContaining(`${base}/ha/assets/`)));
    let bytes = 0;
    for (const link of [page.url, ...links]) {
      const response = await fetch(link);
      expect(response.headers.get("content-encoding")).toBe("gzip");
      bytes += (await response.arrayBuffer()).byteLength; // even when uncompressed
    }
    expect(bytes).toBeLessThan(200_000);
    expect((await fetch(`${base}/ha/api/session`, { headers: { cookie: admin } })).status).toBe(
      200,
    );
    expect((await fetch(`${base}/assets/..%2f..%2fmain.js`)).status).toBe(404);
  });
});
