import { expect, test } from "vitest";
import { ownNatsSettings, restartOnlySettings } from "./nats-custom-settings.ts";

test.each([
  { text: "", found: [] },
  { text: "max_connections: 5000\nlogtime = true", found: [] },
  { text: "leafnodes { tls { ca_file: /ca.pem }, listen: '0.0.0.0:7422' }", found: [] },
  { text: 'http: "127.0.0.1:8222" # listen: x\n// tls {}', found: [] },
  {
    text: "debug: true; Accounts { A { users: [] } }\n  listen = 4222",
    found: ["accounts", "listen"],
  },
  { text: 'authorization {\n  token: "}"\n}\ntls{}', found: ["authorization", "tls"] },
])("finds Quorate-managed settings only at the top level: $text", ({ text, found }) => {
  expect(ownNatsSettings(text)).toEqual(found);
});

test.each([
  { text: '# a note\n\nDebug = true\nping_interval: "2s" # slower\n// more', found: [] },
  { text: 'debug: true\n  http: "127.0.0.1:8222"', found: ['http: "127.0.0.1:8222"'] },
  { text: "debug: true; http_port: 8222", found: ["debug: true; http_port: 8222"] },
  { text: "a {\nping_max: 3\n}\nping_max: 4", found: ["a {", "ping_max: 3", "}"] },
  { text: 'a: "{" # [\nping_max: 4', found: ['a: "{" # ['] },
])("only settings known to be reloadable avoid a restart: $text", ({ text, found }) => {
  expect(restartOnlySettings(text)).toEqual(found);
});
