/**
 * Emulates the Redfish service of a BMC, with sessions and tasks. Source: DMTF DSP0266 and DSP2046.
 * services/fencing-gateway/src/redfish/debian-clients.test.ts checks it with Debian's clients.
 */
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type ApiRequest,
  type ApiResponse,
  type JsonApiServer,
  startJsonApiServer,
} from "./json-api-server.ts";

const ROOT = "/redfish/v1";
const SYSTEMS = `${ROOT}/Systems`;
const SESSIONS = `${ROOT}/SessionService/Sessions`;
const TASK_MONITORS = `${ROOT}/TaskService/TaskMonitors`;
const RESET = "Actions/ComputerSystem.Reset";
const RESET_TYPES = ["On", "ForceOff"];
const SESSIONS_MAX = 4;

export interface RedfishMachine {
  /** Switches the machine. `from` is the IP address of the client that asked for it. */
  readonly onPower: (powered: boolean, from: string) => Promise<void>;
  /**
   * For a machine that can also lose its power in other ways. By default the machine has power at
   * first, and only resets change that.
   */
  readonly hasPower?: () => boolean;
}

/** The server reads the times, `offAnswer` and `intercept` anew for each request. */
export interface RedfishOptions extends RedfishMachine {
  readonly address: string;
  /** Default: a free port. */
  readonly port?: number;
  readonly user: string;
  readonly password: string;
  /** The time that every request takes before it has any effect. Default: 0. */
  readonly requestMs?: number;
  /** The further time until `ForceOff` cuts the power; the state is `PoweringOff`. Default: 0. */
  readonly offMs?: number;
  /** `ForceOff` is answered once the power is off (default), at once, or at once with a task. */
  readonly offAnswer?: "when-off" | "at-once" | "task";
  /** Default: 4. */
  readonly sessionsMax?: number;
  /** If true, only sessions authenticate. */
  readonly refusesBasic?: boolean;
  /** Further machines behind the service: `Systems/2` and so on. */
  readonly others?: readonly RedfishMachine[];
  /** Injects faults. `serve` gives the normal answer; a rejection cuts the connection. */
  readonly intercept?: (
    request: ApiRequest,
    serve: () => Promise<ApiResponse>,
  ) => Promise<ApiResponse>;
}

export interface RedfishServer extends JsonApiServer {
  /** Every request so far, oldest first. */
  readonly requests: readonly ApiRequest[];
  openSessions(): number;
  expireSessions(): void;
  /** A silent BMC leaves new requests unanswered, as if it had lost its power or its network. */
  setSilent(isSilent: boolean): void;
}

export async function startRedfishServer(options: RedfishOptions): Promise<RedfishServer> {
  const systems = [options, ...(options.others ?? [])].map((machine, index) =>
    createSystem(String(index + 1), machine),
  );
  const requests: ApiRequest[] = [];
  /** The token of each session, by the session's path. */
  const sessions = new Map<string, string>();
  /** The current answer of each task monitor, by its path. */
  const tasks = new Map<string, ApiResponse>();
  let isSilent = false;

  function logIn(body: string): ApiResponse {
    const { UserName, Password } = JSON.parse(body) as Readonly<Record<string, unknown>>;
    if (UserName !== options.user || Password !== options.password) return UNAUTHORIZED;
    if (sessions.size >= (options.sessionsMax ?? SESSIONS_MAX))
      return problem(503, "SessionLimitExceeded", "Too many sessions are open.");
    const [id, token] = [randomUUID(), randomUUID()];
    const location = `${SESSIONS}/${id}`;
    sessions.set(location, token);
    const json = { ...link(location), Id: id, UserName };
    return { status: 201, headers: { location, "x-auth-token": token }, json };
  }

  function isAuthorized({ headers }: ApiRequest): boolean {
    const token = headers["x-auth-token"];
    if (typeof token === "string") return [...sessions.values()].includes(token);
    const login = Buffer.from(`${options.user}:${options.password}`).toString("base64");
    return options.refusesBasic !== true && headers.authorization === `Basic ${login}`;
  }

  async function reset(system: System, { body, from }: ApiRequest): Promise<ApiResponse> {
    const { ResetType: type } = JSON.parse(body) as { readonly ResetType?: string };
    if (!RESET_TYPES.includes(type ?? ""))
      return problem(400, "ActionParameterValueNotInList", "This ResetType is not allowed.");
    const powered = type === "On";
    // As an iDRAC does
    if (system.state() === (powered ? "On" : "Off"))
      return problem(409, "GeneralError", `Server is already powered ${powered ? "ON" : "OFF"}.`);
    const switched = system.turn(powered, powered ? 0 : (options.offMs ?? 0), from);
    const { offAnswer = "when-off" } = options;
    if (powered || offAnswer === "when-off") return switched;
    const location = `${TASK_MONITORS}/${tasks.size + 1}`;
    const running = { status: 202, headers: { location }, json: { TaskState: "Running" } };
    tasks.set(location, running);
    void switched.then((response) => tasks.set(location, response));
    return offAnswer === "task" ? running : NO_CONTENT;
  }

  async function serve(request: ApiRequest): Promise<ApiResponse> {
    const route = request.route.replace(/\/$/, "");
    const [method, path = ""] = route.split(" ");
    if (route === "GET /redfish") return found({ v1: `${ROOT}/` });
    if (route === `GET ${ROOT}`) return found(SERVICE_ROOT);
    if (route === `POST ${SESSIONS}`) return logIn(request.body);
    if (!isAuthorized(request)) return UNAUTHORIZED;
    if (method === "DELETE" && sessions.delete(path)) return NO_CONTENT;
    if (method === "GET" && tasks.has(path)) return tasks.get(path)!;
    if (route === `GET ${SYSTEMS}`) {
      const members = systems.map((system) => link(system.path));
      return found({ ...link(SYSTEMS), Members: members, "Members@odata.count": members.length });
    }
    for (const system of systems) {
      if (route === `GET ${system.path}`) return found(system.resource());
      if (route === `POST ${system.path}/${RESET}`) return reset(system, request);
    }
    return problem(404, "ResourceMissingAtURI", "There is no such resource.");
  }

  async function answer(request: ApiRequest): Promise<ApiResponse> {
    requests.push(request);
    if (isSilent) return new Promise(() => {});
    await sleep(options.requestMs ?? 0);
    return options.intercept?.(request, () => serve(request)) ?? serve(request);
  }

  return {
    ...(await startJsonApiServer(options.address, answer, options.port)),
    requests,
    openSessions: () => sessions.size,
    expireSessions: () => sessions.clear(),
    setSilent: (silent) => void (isSilent = silent),
  };
}

interface System {
  readonly path: string;
  state(): "On" | "PoweringOff" | "Off";
  resource(): unknown;
  /** Resolves with the answer to the reset, once the machine is switched. */
  turn(powered: boolean, delayMs: number, from: string): Promise<ApiResponse>;
}

function createSystem(id: string, machine: RedfishMachine): System {
  const path = `${SYSTEMS}/${id}`;
  let isSwitchedOn = true;
  /** The power-off in progress, which a repeated `ForceOff` joins. */
  let poweringOff: Promise<ApiResponse> | null = null;

  function state(): ReturnType<System["state"]> {
    if (poweringOff !== null) return "PoweringOff";
    return (machine.hasPower?.() ?? isSwitchedOn) ? "On" : "Off";
  }

  async function turn(powered: boolean, delayMs: number, from: string): Promise<ApiResponse> {
    await sleep(delayMs);
    try {
      await machine.onPower(powered, from);
    } catch (error) {
      return problem(500, "InternalError", String(error));
    }
    isSwitchedOn = powered;
    return NO_CONTENT;
  }

  return {
    path,
    state,
    resource: () => ({
      ...link(path),
      "@odata.type": "#ComputerSystem.v1_5_0.ComputerSystem",
      Id: id,
      Name: `System ${id}`,
      PowerState: state(),
      Actions: {
        "#ComputerSystem.Reset": {
          target: `${path}/${RESET}`,
          "ResetType@Redfish.AllowableValues": RESET_TYPES,
        },
      },
    }),
    async turn(powered, delayMs, from) {
      if (!powered)
        return (poweringOff ??= turn(false, delayMs, from).finally(() => (poweringOff = null)));
      await poweringOff;
      return turn(true, delayMs, from);
    },
  };
}

const SERVICE_ROOT = {
  ...link(ROOT),
  "@odata.type": "#ServiceRoot.v1_5_0.ServiceRoot",
  Id: "RootService",
  Name: "Root Service",
  RedfishVersion: "1.6.0",
  Systems: link(SYSTEMS),
  Links: { Sessions: link(SESSIONS) },
};
const NO_CONTENT: ApiResponse = { status: 204 };
const UNAUTHORIZED = problem(401, "NoValidSession", "The credentials are not valid.");

function link(path: string): { readonly "@odata.id": string } {
  return { "@odata.id": path };
}

function found(json: unknown): ApiResponse {
  return { status: 200, json };
}

/** Returns an error response in the format of the specification. */
export function problem(status: number, id: string, message: string): ApiResponse {
  const code = `Base.1.8.${id}`;
  const details = [{ MessageId: code, Message: message }];
  return { status, json: { error: { code, message, "@Message.ExtendedInfo": details } } };
}
