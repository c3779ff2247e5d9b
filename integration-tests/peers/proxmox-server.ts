/** Emulates the API of a Proxmox VE cluster with one host. Source: Proxmox VE API viewer. */
import { setTimeout as sleep } from "node:timers/promises";
import {
  type ApiRequest,
  type ApiResponse,
  type JsonApiServer,
  startJsonApiServer,
} from "./json-api-server.ts";

const API = "/api2/json";
const HOST = "pve1";
const MACHINES = `${API}/nodes/${HOST}/qemu`;
const MACHINE_STATUS = new RegExp(`^(GET|POST) ${MACHINES}/(\\d+)/status/(\\w+)$`);
const TICKET = "PVE:ticket";
const CSRF_TOKEN = "csrf-token";
const DENIED: ApiResponse = { status: 401, json: { data: null } };
const UNKNOWN: ApiResponse = { status: 501, json: { data: null } };

export interface VirtualMachine {
  readonly vmid: string;
  /** Need not be unique. */
  readonly name: string;
  readonly isRunning: boolean;
  /** Called on a start or stop. The request is answered after the callback resolves. */
  readonly onPower: (powered: boolean) => Promise<void>;
}

export interface ProxmoxOptions {
  readonly address: string;
  readonly user: string;
  readonly password: string;
  readonly machines: readonly VirtualMachine[];
  /** How long each login takes. Default: 0. */
  readonly loginMs?: number;
}

export function startProxmoxServer(options: ProxmoxOptions): Promise<JsonApiServer> {
  const { address, user, password, machines, loginMs = 0 } = options;
  const running = new Map(machines.map(({ vmid, isRunning }) => [vmid, isRunning]));
  const describe = ({ vmid, name }: VirtualMachine): object => ({
    vmid,
    name,
    status: running.get(vmid) === true ? "running" : "stopped",
  });

  async function logIn(form: URLSearchParams): Promise<ApiResponse> {
    await sleep(loginMs);
    if (form.get("username") !== user || form.get("password") !== password) return DENIED;
    return found({ ticket: TICKET, CSRFPreventionToken: CSRF_TOKEN });
  }

  async function answer({ route, headers, body }: ApiRequest): Promise<ApiResponse> {
    if (route === `POST ${API}/access/ticket`) return logIn(new URLSearchParams(body));
    if (headers.cookie?.includes(`PVEAuthCookie=${TICKET}`) !== true) return DENIED;
    if (route === `GET ${API}/nodes`) return found([{ node: HOST }]);
    if (route === `GET ${MACHINES}`) return found(machines.map(describe));
    const [, method, vmid, action] = MACHINE_STATUS.exec(route) ?? [];
    const machine = machines.find((one) => one.vmid === vmid);
    if (machine === undefined) return UNKNOWN;
    if (method === "GET") return action === "current" ? found(describe(machine)) : UNKNOWN;
    if (headers["csrfpreventiontoken"] !== CSRF_TOKEN) return DENIED;
    if (action !== "start" && action !== "stop") return UNKNOWN;
    await machine.onPower(action === "start");
    running.set(machine.vmid, action === "start");
    return found(`UPID:${HOST}:qm${action}:${machine.vmid}:`);
  }

  return startJsonApiServer(address, answer);
}

function found(data: unknown): ApiResponse {
  return { status: 200, json: { data } };
}
