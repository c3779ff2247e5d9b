import { expect, test } from "vitest";
import { unencryptedBusWarning } from "./unencrypted-bus-warning.ts";

const tls = { caFile: "/ca.pem" };

test.each([
  { name: "an address of a network", servers: ["nats://10.0.0.1:4222"], isNoted: true },
  {
    name: "one of several",
    servers: ["nats://127.0.0.1:4222", "nats://[fd00::1]:4222"],
    isNoted: true,
  },
  { name: "this machine", servers: ["nats://127.0.0.1:4222", "nats://[::1]:4222"], isNoted: false },
  { name: "tls://", servers: ["tls://10.0.0.1:4222"], isNoted: false },
  { name: "certificates", servers: ["nats://10.0.0.1:4222"], more: { tls }, isNoted: false },
])(
  "warns only if the bus is unencrypted and leaves the machine: $name",
  ({ servers, more, isNoted }) => {
    const nats = { servers, user: "", passwordFile: null, ...more };
    expect(unencryptedBusWarning({ secure: false, nats }) !== null).toBe(isNoted);
    expect(unencryptedBusWarning({ secure: true, nats })).toBeNull();
  },
);
