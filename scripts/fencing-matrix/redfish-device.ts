/** Starts an emulated BMC with a fault, for the built-in Redfish driver. */
import { startRedfishServer } from "@quorate/fixtures/redfish-server";
import {
  type MeasuredDevice,
  type Setting,
  changesNothing,
  secretFor,
} from "./device-fault-cases.ts";
import { LOGIN } from "./transports.ts";

export async function startRedfishDevice(setting: Setting): Promise<MeasuredDevice> {
  const { action, condition } = setting;
  const hadPower = action !== "on";
  let hasPower = hadPower;
  let wasOff = false;
  let requests = 0;
  const server = await startRedfishServer({
    ...LOGIN,
    address: "127.0.0.1",
    hasPower: () => hasPower,
    async onPower(powered) {
      if (condition === "fakes success") return;
      hasPower = powered;
      wasOff ||= !powered;
    },
    async intercept(_request, serve) {
      requests += 1;
      if (condition === "hangs" || (condition === "silent at first" && requests === 1))
        return new Promise(() => {});
      if (condition === "answers garbage") return { status: 200, text: "ZZZZ" };
      const response = await serve();
      const isMidway = changesNothing(setting) ? requests > 1 : hasPower !== hadPower;
      if (condition === "breaks off midway" && isMidway) throw new Error("connection cut");
      return response;
    },
  });
  if (condition === "unreachable") await server.close();
  return {
    agentDirectories: [],
    parameters: {
      ip: `127.0.0.1:${server.port}`,
      username: LOGIN.user,
      password: secretFor(setting, LOGIN.password),
      ssl_fingerprint: server.fingerprint,
      pcmk_host_list: "node2",
    },
    plug: "node2",
    hasPower: () => hasPower,
    wasOff: () => wasOff,
    close: async () => (condition === "unreachable" ? undefined : server.close()),
  };
}
