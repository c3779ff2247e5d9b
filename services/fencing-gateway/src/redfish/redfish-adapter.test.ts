/** The Redfish driver inside the gateway's real core, against an emulated BMC. */
import { randomUUID } from "node:crypto";
import {
  type DeviceRun,
  type FenceAction,
  type FenceReply,
  createFencingCore,
} from "@quorate/fencing-gateway";
import { silentLogger, systemClock } from "@quorate/runtime";
import { describe, expect, onTestFinished, test } from "vitest";
import type { ApiResponse } from "@quorate/fixtures/json-api-server";
import {
  type RedfishOptions as BmcOptions,
  problem,
  startRedfishServer,
} from "@quorate/fixtures/redfish-server";
import { createGateway } from "../gateway.ts";
import { withPermissionCheck } from "../permission-check.ts";
import { type RedfishOptions, createRedfish } from "./redfish-adapter.ts";

const PASSWORD = 'tö:p"secret';
const SYSTEMS = "/redfish/v1/Systems";
const STATUS = `GET ${SYSTEMS}/1`;
const RESET = `POST ${SYSTEMS}/1/Actions/ComputerSystem.Reset`;
const LOGIN = "POST /redfish/v1/SessionService/Sessions";
const OTHER_PIN = "AB".repeat(32);
const WAIT = { timeout: 20_000 };

type Parameters = Readonly<Record<string, string>>;

async function setUp(bmcOptions: Partial<BmcOptions> = {}, given: Parameters = {}) {
  const switched: boolean[] = [];
  const bmc = await startRedfishServer({
    address: "127.0.0.1",
    user: "admin",
    password: PASSWORD,
    onPower: async (powered) => void switched.push(powered),
    ...bmcOptions,
  });
  const parameters = {
    ip: "127.0.0.1",
    ipport: String(bmc.port),
    username: "admin",
    password: PASSWORD,
    ssl_fingerprint: bmc.fingerprint,
    pcmk_host_list: "node2",
    ...given,
  };
  const device = { id: "bmc", agent: "redfish", parameters };
  onTestFinished(() => bmc.close());

  function startDriver(options: Partial<RedfishOptions> = {}) {
    const adapter = withPermissionCheck(
      createRedfish({ secretScript: async () => PASSWORD, ...options }),
    );
    const gateway = createGateway({
      core: createFencingCore({ node: "node1", stored: { authority: null, ledger: [] } }),
      store: { write: () => Promise.resolve() },
      adapters: adapter,
      log: silentLogger,
      clock: systemClock,
    });
    onTestFinished(async () => {
      await gateway.stop();
      await adapter.close();
    });
    return {
      adapter,
      /** One call of the adapter. */
      run: (action: FenceAction, more: Partial<DeviceRun> = {}, signal?: AbortSignal) => {
        const run = { device, action, actionName: action, target: "node2", plug: "node2" };
        return adapter.run({ ...run, timeoutMs: 30_000, ...more }, signal);
      },
      /** A whole request, with its confirmation and retries. */
      ask: (action: FenceAction, target = "node2"): Promise<FenceReply> =>
        gateway.ask({
          authority: { term: 1, view: 1 },
          fenceId: randomUUID(),
          action,
          target,
          targetBootId: null,
          devices: [device],
          timeoutMs: 60_000,
        }),
    };
  }
  const routes = (): string[] => bmc.requests.map(({ route }) => route);
  const count = (route: string): number => routes().filter((one) => one === route).length;
  const driver = startDriver();
  /** Returns once the driver uses a session. */
  const openSession = (): Promise<void> =>
    expect
      .poll(async () => {
        const before = bmc.requests.length;
        await driver.run("status");
        return bmc.requests.slice(before).some(({ headers }) => "x-auth-token" in headers);
      }, WAIT)
      .toBe(true);
  return { bmc, switched, routes, count, openSession, startDriver, ...driver };
}

/** Replaces the answers to the routes that begin with `route`. */
function answering(
  route: string,
  answer: ApiResponse | ((serve: () => Promise<ApiResponse>) => Promise<ApiResponse>),
): Partial<BmcOptions> {
  return {
    intercept: async (request, serve) => {
      const isMeant = route.endsWith("/")
        ? request.route.startsWith(route)
        : request.route === route;
      if (!isMeant) return serve();
      return typeof answer === "function" ? answer(serve) : answer;
    },
  };
}

function withFields(route: string, fields: object): Partial<BmcOptions> {
  return answering(route, async (serve) => {
    const response = await serve();
    return { ...response, json: { ...(response.json as object), ...fields } };
  });
}

function withReset(fields: object): object {
  return { Actions: { "#ComputerSystem.Reset": { target: RESET.slice(5), ...fields } } };
}

const saying = (kind: string, text: string) => ({ kind, detail: expect.stringContaining(text) });

describe("power", () => {
  test("after a monitor, a fencing is one reset and one status", async () => {
    const { run, ask, routes, switched } = await setUp();
    await run("monitor");
    const before = routes().length;
    expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
    const awaited = routes().filter((route, at) => at >= before && route.includes(SYSTEMS));
    expect(awaited).toEqual([RESET, STATUS]);
    expect(await ask("on")).toMatchObject({ outcome: "succeeded" });
    expect(switched).toEqual([false, true]);
  });

  test.for(["when-off", "at-once", "task"] as const)(
    "a slow off that is answered %s is confirmed only when the power is gone",
    async (offAnswer) => {
      const { ask, switched, count } = await setUp({ offAnswer, offMs: 400 });
      expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
      expect(switched).toEqual([false]);
      expect(count(RESET)).toBe(1);
    },
  );

  test.for([
    ["Off", false],
    ["On", true],
    ["PoweringOn", true],
    ["Paused", true],
    ["PoweringOff", true],
    ["Unknown", true],
    ["", null],
    [null, null],
    [["Off"], null],
  ])("PowerState %j means powered: %j", async ([PowerState, powered]) => {
    const { run } = await setUp(withFields(STATUS, { PowerState }));
    expect(await run("status")).toMatchObject({ kind: "done", powered });
  });

  test("a machine that is off already needs no second reset", async () => {
    const { ask, count } = await setUp({ hasPower: () => false });
    expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
    expect(count(RESET)).toBe(1);
  });

  const ofIlo = (text: string): ApiResponse => {
    const message = { MessageArgs: [text], MessageID: "iLO.0.10.InvalidOperationForSystemState" };
    return { status: 400, json: { error: { "@Message.ExtendedInfo": [message] } } };
  };
  test.for([
    [ofIlo("Power is off"), saying("done", "already off")],
    [ofIlo("Power is on"), saying("failed", "InvalidOperationForSystemState Power is on")],
    [problem(403, "InsufficientPrivilege", "No right."), saying("failed", "No right.")],
    [problem(500, "InternalError", "Oops."), saying("unknown", "HTTP 500")],
  ] as const)("the answer to a reset is understood: %#", async ([answer, want]) => {
    const { run } = await setUp(answering(RESET, answer));
    expect(await run("off")).toMatchObject(want);
  });

  test("an accepted reset is no fencing while the status is unreadable", async () => {
    const intercept: BmcOptions["intercept"] = async (_request, serve) =>
      switched.length > 0 ? { status: 200, text: '{"PowerState":"Off"' } : serve();
    const { run, switched } = await setUp({ intercept });
    expect(await run("off")).toMatchObject({ kind: "done", powered: null });
    expect(await run("status")).toMatchObject(saying("unknown", "not valid JSON"));
  });

  test.for([
    [{ status: 200, json: { TaskState: "Exception" } }, saying("unverified", "Exception")],
    [{ status: 200, json: { TaskState: "Completed" } }, saying("done", "accepted")],
    [problem(400, "GeneralError", "Jammed."), saying("unknown", "Jammed.")],
    [{ status: 410 }, saying("done", "accepted")],
    [{ status: 200, json: { TaskState: "Running" } }, saying("unknown", "no answer within")],
  ] as const)("the answer of a task monitor is understood: %#", async ([answer, want]) => {
    const monitor = answering("GET /redfish/v1/TaskService/", answer);
    const { run } = await setUp({ offAnswer: "task", ...monitor });
    const timeoutMs = want.kind === "unknown" && answer.status === 200 ? 1_000 : 30_000;
    expect(await run("off", { timeoutMs })).toMatchObject(want);
  });

  test("without ForceOff the monitor fails, and no other reset type is tried", async () => {
    const allowed = { "ResetType@Redfish.AllowableValues": ["GracefulShutdown", "ForceOn"] };
    const { run, bmc } = await setUp(withFields(STATUS, withReset(allowed)));
    expect(await run("monitor")).toMatchObject(saying("failed", "lack ForceOff"));
    await run("off");
    await run("on");
    const bodies = bmc.requests.filter(({ route }) => route === RESET).map(({ body }) => body);
    expect(bodies).toEqual(['{"ResetType":"ForceOff"}', '{"ResetType":"ForceOn"}']);
  });

  test("the monitor finds the reset types in an ActionInfo", async () => {
    const system = withFields(STATUS, withReset({ "@Redfish.ActionInfo": "/info" }));
    const json = { Parameters: [{ Name: "ResetType", AllowableValues: ["On"] }] };
    const { run } = await setUp({
      intercept: async (request, serve) =>
        request.route === "GET /info" ? { status: 200, json } : system.intercept!(request, serve),
    });
    expect(await run("monitor")).toMatchObject(saying("failed", "lack ForceOff (On)"));
  });

  test("a custom reboot action, which nothing would confirm, is refused", async () => {
    const { ask, bmc } = await setUp({}, { pcmk_reboot_action: "status" });
    expect(await ask("reboot")).toMatchObject({ outcome: "failed" });
    expect(bmc.requests).toEqual([]);
  });

  test("a run that ends during its delay sends no reset", async () => {
    const { run, count } = await setUp({}, { delay: "1" });
    expect(await run("off", { timeoutMs: 100 })).toMatchObject({ kind: "unknown" });
    expect(await run("off")).toMatchObject({ kind: "done" });
    expect(count(RESET)).toBe(1);
  });
});

describe("the right machine", () => {
  test.for([
    ["two members", { others: [{ onPower: async () => {} }] }],
    ["a second page", withFields(`GET ${SYSTEMS}`, { "Members@odata.nextLink": "/more" })],
    ["a higher count", withFields(`GET ${SYSTEMS}`, { "Members@odata.count": 2 })],
  ] as const)("with %s, nothing is switched", async ([, options]) => {
    const { ask, routes } = await setUp(options);
    const reply = await ask("off");
    expect(reply).toMatchObject({ outcome: "failed" });
    expect(reply.detail).toContain("several systems: set systems_uri");
    expect(routes().filter((route) => route.includes("Reset"))).toEqual([]);
  });

  test("systems-uri chooses one of several systems", async () => {
    const second: boolean[] = [];
    const others = [{ onPower: async (powered: boolean) => void second.push(powered) }];
    const { ask, switched } = await setUp({ others }, { "systems-uri": `${SYSTEMS}/2` });
    expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
    expect({ switched, second }).toEqual({ switched: [], second: [false] });
  });

  test("a monitor that finds a second system discards the cached paths", async () => {
    const fields = { "Members@odata.count": 1 };
    const { run, switched } = await setUp(withFields(`GET ${SYSTEMS}`, fields));
    expect(await run("monitor")).toMatchObject({ kind: "done" });
    fields["Members@odata.count"] = 2;
    expect(await run("monitor")).toMatchObject({ kind: "failed" });
    expect(await run("off")).toMatchObject({ kind: "failed" });
    expect(switched).toEqual([]);
  });

  test("a cached path that is gone is looked up again", async () => {
    const fields = withReset({ target: "/before-the-firmware-update" });
    const { run, switched } = await setUp(withFields(STATUS, fields));
    await run("monitor");
    Object.assign(fields, withReset({}));
    expect(await run("off")).toMatchObject({ kind: "done" });
    expect(switched).toEqual([false]);
  });

  test("a resource that is no system gives no status", async () => {
    const chassis = answering("GET /chassis", { status: 200, json: { PowerState: "Off" } });
    const { run } = await setUp(chassis, { systems_uri: "/chassis" });
    expect(await run("status")).toMatchObject(saying("failed", "no action ComputerSystem.Reset"));
  });

  test.for([
    ["node3", {}],
    ["node2", { pcmk_host_list: "" }],
    ["node3", { pcmk_host_check: "status" }],
  ] as const)("%s is not fenced by a BMC that does not name it: %j", async ([node, given]) => {
    const { ask, bmc } = await setUp({}, given);
    expect(await ask("off", node)).toMatchObject({ outcome: "failed" });
    expect(bmc.requests).toEqual([]);
  });

  test.for<Parameters>([
    { port_as_ip: "1", ip: "", pcmk_host_map: "node2:127.0.0.1" },
    { port_as_ip: "1", ip: "", plug: "127.0.0.1" },
    { port_as_ip: "1", ip: "127.0.0.2", plug: "127.0.0.1" },
    { port_as_ip: "false", pcmk_host_map: "node2:127.0.0.2" },
  ])("the plug is the BMC's address only if port_as_ip is true: %j", async (given) => {
    const { ask, run } = await setUp({}, given);
    expect(await run("monitor", { target: null, plug: null })).toMatchObject({ kind: "done" });
    expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
  });
});

describe("sessions", () => {
  test("requests share one session, which ends with the gateway", async () => {
    const { openSession, ask, bmc, adapter, count } = await setUp();
    await openSession();
    await ask("off");
    expect(bmc.requests.at(-1)!.headers).not.toHaveProperty("authorization");
    expect([count(LOGIN), bmc.openSessions()]).toEqual([1, 1]);
    await adapter.close();
    expect(bmc.openSessions()).toBe(0);
  });

  test("an idle session is closed", async () => {
    const { startDriver, bmc, routes } = await setUp();
    await startDriver({ sessionIdleMs: 50 }).run("status");
    await expect.poll(() => routes().some((route) => route.startsWith("DELETE")), WAIT).toBe(true);
    await expect.poll(() => bmc.openSessions(), WAIT).toBe(0);
  });

  test("a monitor takes no session slot", async () => {
    const { run, adapter, count } = await setUp();
    expect(await run("monitor")).toMatchObject({ kind: "done" });
    await adapter.close();
    expect(count(LOGIN)).toBe(0);
  });

  test.for([false, true])("an expired session is replaced; refusesBasic: %j", async (refuses) => {
    const { openSession, ask, bmc, switched } = await setUp({ refusesBasic: refuses });
    await openSession();
    bmc.expireSessions();
    expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
    expect(switched).toEqual([false]);
    await expect.poll(() => bmc.openSessions(), WAIT).toBe(1);
  });

  test.for([
    problem(403, "NoValidSession", "No."),
    { status: 401, text: "<ht", headers: { "content-length": "99", connection: "close" } },
  ])("a BMC that answers every token with $status gets only one login", async (refusal) => {
    const intercept: BmcOptions["intercept"] = async ({ headers }, serve) =>
      "x-auth-token" in headers ? refusal : serve();
    const { openSession, ask, adapter, count } = await setUp({ intercept });
    await openSession();
    expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
    await adapter.close();
    expect(count(LOGIN)).toBe(1);
  });

  test.for([
    ["all slots are taken", { sessionsMax: 0 }],
    ["the login hangs", answering(LOGIN, () => new Promise(() => {}))],
  ] as const)("a fencing works although %s", async ([, options]) => {
    const { ask, count, adapter } = await setUp(options);
    expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
    expect(await ask("on")).toMatchObject({ outcome: "succeeded" });
    await expect.poll(() => count(LOGIN), WAIT).toBe(1);
    await adapter.close();
    expect(count(LOGIN)).toBe(1);
  });

  test("a run that is aborted during the login leaves no session", async () => {
    const abort = new AbortController();
    const login = answering(LOGIN, (serve) => (abort.abort(), serve()));
    const { run, adapter, bmc, count } = await setUp({ refusesBasic: true, ...login });
    expect(await run("off", {}, abort.signal)).toEqual({ kind: "unknown", detail: "aborted" });
    await adapter.close();
    expect([count(LOGIN), count(RESET), bmc.openSessions()]).toEqual([1, 0, 0]);
  });

  test.for([
    ["no Location", () => ({})],
    ["another address", (path: string) => ({ location: `https://127.0.0.2:1${path}` })],
  ] as const)("a session with %s is still closed", async ([, location]) => {
    const login = answering(LOGIN, async (serve) => {
      const { headers: { location: path, ...headers } = {}, ...response } = await serve();
      return { ...response, headers: { ...headers, ...location(path!) } };
    });
    const { openSession, adapter, bmc } = await setUp(login);
    await openSession();
    await adapter.close();
    expect(bmc.openSessions()).toBe(0);
  });

  test("a wrong password is named, and a password script overrides it", async () => {
    const wrong = await setUp({}, { password: "wrong" });
    expect(await wrong.run("off")).toMatchObject(saying("failed", "check username and password"));
    const script = await setUp({}, { password: "wrong", passwd_script: "/bin/password" });
    expect(await script.run("off")).toMatchObject({ kind: "done" });
  });
});

describe("credentials", () => {
  test.for([
    [{ ssl_fingerprint: OTHER_PIN }, "does not match ssl_fingerprint"],
    [{ ssl_fingerprint: OTHER_PIN, ssl_insecure: "1" }, "does not match ssl_fingerprint"],
    [{ ssl_fingerprint: "" }, "is not trusted"],
    [{ ssl_fingerprint: "", ssl_insecure: "0" }, "is not trusted"],
  ] as const)("with %j, the BMC gets no request", async ([given, text]) => {
    const { run, bmc } = await setUp({}, given);
    const result = await run("off");
    expect(result).toMatchObject(saying("failed", text));
    expect(result.detail).toContain(`ssl_fingerprint=${bmc.fingerprint}`);
    expect(bmc.requests).toEqual([]);
  });

  test("ssl_insecure accepts any certificate", async () => {
    const { run } = await setUp({}, { ssl_fingerprint: "", ssl_insecure: "1" });
    expect(await run("status")).toMatchObject({ powered: true });
  });

  test.for([
    ["127.0.0.1", { kind: "done" }],
    ["localhost", saying("failed", "ALTNAME")],
  ] as const)("a trusted certificate counts only for its own name: %s", async ([ip, want]) => {
    const { startDriver, bmc } = await setUp({}, { ip, ssl_fingerprint: "" });
    expect(await startDriver({ authorities: [bmc.certificate] }).run("status")).toMatchObject(want);
  });

  test.for<[string, (url: string) => Partial<BmcOptions>, string]>([
    [
      "a redirect",
      (location) => answering(STATUS, { status: 307, headers: { location } }),
      "failed",
    ],
    ["a reset target", (target) => withFields(STATUS, withReset({ target })), "failed"],
    ["a task", (location) => answering(RESET, { status: 202, headers: { location } }), "done"],
    [
      "a link to the sessions",
      (url) => withFields("GET /redfish/v1", { Links: { Sessions: { "@odata.id": url } } }),
      "done",
    ],
  ])("%s to another server is not followed", async ([, fault, kind]) => {
    const other = await setUp();
    const unchecked = { ssl_fingerprint: "", ssl_insecure: "1" };
    const url = `https://127.0.0.1:${other.bmc.port}/foreign`;
    const { run, adapter, routes } = await setUp(fault(url), unchecked);
    expect(await run("off")).toMatchObject(
      saying(kind, kind === "done" ? "accepted" : "refers to"),
    );
    await adapter.close();
    expect(other.bmc.requests).toEqual([]);
    expect(routes().join()).not.toContain("/foreign");
  });

  test("a message of the BMC loses the password and control characters", async () => {
    const text = `bad\u001b[2J\n${PASSWORD}${"x".repeat(5_000)}`;
    const { run } = await setUp(answering(RESET, problem(400, "GeneralError", text)));
    const { detail } = await run("off");
    expect(detail).toMatch(/^HTTP 400: \S+ bad \[2J \*\*\*x{1,400}$/);
  });
});

describe("HTTP", () => {
  test("a redirect within the service is followed, but not for ever", async () => {
    const redirect = (location: string) => answering(RESET, { status: 308, headers: { location } });
    const slash = await setUp(redirect(`${RESET.slice(5)}/`));
    expect(await slash.ask("off")).toMatchObject({ outcome: "succeeded" });
    const loop = await setUp(redirect(RESET.slice(5)));
    expect((await loop.run("off")).detail).toContain("more than 3 redirects");
  });

  test("a request on a kept connection that the BMC has closed is repeated", async () => {
    let cuts = 1;
    const cut = answering(RESET, (serve) => (cuts-- > 0 ? Promise.reject(new Error()) : serve()));
    const { run, switched } = await setUp(cut);
    await run("monitor");
    expect(await run("off")).toMatchObject({ kind: "done" });
    expect(switched).toEqual([false]);
  });

  test("a reset without an answer is unknown, also if the BMC then refuses connections", async () => {
    const cut = answering(RESET, () => (void bmc.close(), Promise.reject(new Error())));
    const { run, bmc } = await setUp(cut);
    await run("monitor");
    expect(await run("off")).toMatchObject({ kind: "unknown" });
    expect(await run("off")).toMatchObject(saying("failed", "cannot be reached"));
  });

  test("an oversized answer gives no status", async () => {
    const { run } = await setUp(withFields(STATUS, { PowerState: "Off", x: "x".repeat(2e6) }));
    expect(await run("status")).toMatchObject(saying("unknown", "more than 1048576 bytes"));
  });

  test("a silent BMC is unknown after the timeout, or when the gateway stops", async () => {
    const { run, bmc, adapter } = await setUp();
    bmc.setSilent(true);
    expect(await run("off", { timeoutMs: 200 })).toMatchObject(saying("unknown", "200 ms"));
    const pending = run("off");
    await adapter.close();
    expect(await pending).toMatchObject(saying("unknown", "stopping"));
  });
});

test.for([
  [{ ip: "" }, "ip is missing"],
  [{ ip: "admin:pw@127.0.0.1" }, "ip must be a host name or an IP address"],
  [{ ipaddr: "127.0.0.2" }, "ip and ipaddr differ: remove one of them"],
  [{ ipport: "65536" }, "ipport is not a valid port"],
  [{ username: "", password: "" }, "password is missing; username is missing"],
  [{ systems_uri: "//127.0.0.2/x" }, "systems_uri must be a path"],
  [{ ssl_fingerprint: "AB:CD" }, "64 hexadecimal digits"],
  [{ ssl_insecure: "maybe" }, "ssl_insecure must be true or false"],
  [{ power_wait: "soon" }, "power_wait must be a number of seconds"],
] as const)("invalid parameters are named: %j", async ([given, text]) => {
  const { run, bmc } = await setUp({}, given);
  expect(await run("status")).toMatchObject(saying("failed", text));
  expect(bmc.requests).toEqual([]);
});

describe("a check of the permission to reset", () => {
  const ACCOUNT = "GET /redfish/v1/AccountService/Accounts/2";
  const ROLE = "GET /redfish/v1/AccountService/Roles/ReadOnly";
  const ilo = { Hpe: { Privileges: { VirtualPowerAndResetPriv: true } } };
  const json = (body: object): ApiResponse => ({ status: 200, json: body });

  test.each<{ name: string; bmc: Partial<BmcOptions>; want?: boolean }>([
    { name: "an administrator", bmc: {}, want: true },
    { name: "an operator", bmc: { role: "Operator" }, want: true },
    { name: "a reader", bmc: { role: "ReadOnly" }, want: false },
    {
      name: "a reader whose role cannot be read",
      bmc: { role: "ReadOnly", ...answering(ROLE, { status: 403 }) },
      want: false,
    },
    {
      name: "a role with a vendor's privilege",
      bmc: {
        role: "ReadOnly",
        ...answering(ROLE, json({ AssignedPrivileges: [], OemPrivileges: ["Power"] })),
      },
    },
    {
      name: "an iLO's own privilege",
      bmc: answering(ACCOUNT, json({ UserName: "admin", RoleId: "ReadOnly", Oem: ilo })),
      want: true,
    },
    { name: "an account of a directory", bmc: answering(ACCOUNT, { status: 404 }) },
  ])("$name: $want", async ({ bmc, want }) => {
    const { run, count } = await setUp(bmc);
    const result = await run("status", { checksPermission: true });
    expect(result).toMatchObject({ kind: "done", powered: true });
    expect(result.kind === "done" ? result.maySwitch : null).toBe(want);
    expect(count(RESET)).toBe(0);
  });

  test("is not part of a status, a monitor or a fencing", async () => {
    const { ask, run, routes } = await setUp();
    await run("monitor");
    await ask("status");
    expect(await ask("off")).toMatchObject({ outcome: "succeeded" });
    expect(routes().filter((route) => route.includes("Account"))).toEqual([]);
  });

  test("keeps the session, although other accounts are forbidden", async () => {
    const { run, openSession, count } = await setUp({ role: "Operator" });
    await openSession();
    await run("status", { checksPermission: true });
    await openSession();
    expect(count(LOGIN)).toBe(1);
  });
});
