/** Emulates the Redfish service of one machine's BMC. Source: DMTF DSP0266 and DSP2046. */
import {
  type ApiRequest,
  type ApiResponse,
  type JsonApiServer,
  startJsonApiServer,
} from "./json-api-server.ts";

const ROOT = "/redfish/v1";
const SYSTEMS = `${ROOT}/Systems`;
const SYSTEM = `${SYSTEMS}/1`;
const RESET = `${SYSTEM}/Actions/ComputerSystem.Reset`;

export interface RedfishOptions {
  readonly address: string;
  readonly user: string;
  readonly password: string;
  /** Called when the power changes. The reset is answered after the callback resolves. */
  readonly onPower: (powered: boolean) => Promise<void>;
}

/** The machine has power at first. */
export function startRedfishServer(options: RedfishOptions): Promise<JsonApiServer> {
  const { address, user, password, onPower } = options;
  const login = `Basic ${btoa(`${user}:${password}`)}`;
  let hasPower = true;

  async function reset(body: string): Promise<ApiResponse> {
    const { ResetType: type } = JSON.parse(body) as { readonly ResetType?: string };
    if (type !== "On" && type !== "ForceOff") return { status: 400, json: {} };
    await onPower(type === "On");
    hasPower = type === "On";
    return found({});
  }

  async function answer({ route, headers, body }: ApiRequest): Promise<ApiResponse> {
    if (route === `GET ${ROOT}`) return found({ Systems: { "@odata.id": SYSTEMS } });
    if (headers.authorization !== login) return { status: 401, json: {} };
    if (route === `GET ${SYSTEMS}`) return found({ Members: [{ "@odata.id": SYSTEM }] });
    if (route === `POST ${RESET}`) return reset(body);
    if (route !== `GET ${SYSTEM}`) return { status: 404, json: {} };
    return found({
      PowerState: hasPower ? "On" : "Off",
      Actions: { "#ComputerSystem.Reset": { target: RESET } },
    });
  }

  return startJsonApiServer(address, answer);
}

function found(json: unknown): ApiResponse {
  return { status: 200, json };
}
