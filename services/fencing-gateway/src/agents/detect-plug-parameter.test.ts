import { expect, test } from "vitest";
import { takesPlug } from "./detect-plug-parameter.ts";

const STATUS = { pcmk_host_check: "status" };

test.each([
  { declared: "ip plug", parameters: {}, want: true },
  { declared: "ip", parameters: STATUS, want: false },
  { declared: "ip nodename", parameters: STATUS, want: true },
  { declared: "ip plug", parameters: { ...STATUS, pcmk_host_argument: "none" }, want: false },
  { declared: null, parameters: {}, want: false },
  { declared: null, parameters: STATUS, want: true },
  { declared: null, parameters: { ...STATUS, pcmk_host_list: "node1" }, want: false },
])("the parameters $declared, configured with $parameters", ({ declared, parameters, want }) => {
  const list = declared?.split(" ").map((name) => `<parameter name="${name}"/>`);
  const xml = `<resource-agent name="a"><parameters>${list?.join("")}</parameters></resource-agent>`;
  const device = { id: "d", agent: "fence_own", parameters };
  expect(takesPlug(declared === null ? null : xml, device)).toBe(want);
});
