/** Tests the configuration of program and syslog sinks. */
import { isQuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import { parseConfig } from "./config.ts";

/** Returns the validation errors of a sink with these keys. */
function problems(keys: string): string {
  const head = "{ cluster: c, node: a, nodes: [{ name: a, address: 10.0.0.1 }], nats: ";
  const sinks = `notifier: { sinks: [{ name: ops, ${keys} }] }`;
  const text = `${head}{ servers: ["nats://127.0.0.1:4222"] }, ${sinks} }`;
  try {
    parseConfig({ file: "q.yaml", text, env: {} });
    return "";
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return error.message;
  }
}

test.each([
  "kind: program, command: [ /usr/local/bin/tell, --loud, '' ]",
  "kind: program, command: [ /x ], style: pacemaker, recipient: ada@example.org, timeoutMs: 30000",
  "kind: program, command: [ /x ], style: fs-instance-alarm, match: [ 'node.*' ]",
  "kind: syslog",
  "kind: syslog, address: 'udp://logs.example.org', facility: local0",
  "kind: syslog, address: 'tcp://[fd00::5]:601'",
  "kind: syslog, address: /run/systemd/journal/syslog",
])("%s", (keys) => expect(problems(keys)).toBe(""));

test.each([
  { keys: "kind: program", want: /command: is missing; expected list of at least 1 words/ },
  { keys: "kind: program, command: [ tell ]", want: /command: .*absolute path.*got "tell"/ },
  { keys: "kind: program, command: [ /x ], style: perl", want: /json, pacemaker, fs-instance/ },
  { keys: "kind: program, command: [ /x ], recipient: a", want: /recipient: is for style: pace/ },
  { keys: "kind: syslog, address: 'logs:514'", want: /address: expected udp:\/\/HOST:PORT/ },
  { keys: "kind: syslog, address: 'udp://logs:70000'", want: /address: expected udp/ },
  { keys: "kind: syslog, facility: kern", want: /facility: expected one of user, mail/ },
])("$keys is refused", ({ keys, want }) => expect(problems(keys)).toMatch(want));
