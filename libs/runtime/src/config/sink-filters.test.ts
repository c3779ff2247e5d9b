import { isQuorateError } from "@quorate/core";
import { expect, test } from "vitest";
import { parseConfig } from "./config.ts";

/** Returns the validation errors of a sink with these extra keys. */
function problems(keys: string): string {
  const head = "{ cluster: c, node: a, nodes: [{ name: a, address: 10.0.0.1 }], nats: ";
  const sink = `{ name: ops, kind: webhook, url: "http://x/", ${keys} }`;
  const text = `${head}{ servers: ["nats://127.0.0.1:4222"] }, notifier: { sinks: [${sink}] } }`;
  try {
    parseConfig({ file: "q.yaml", text, env: {} });
    return "";
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return error.message;
  }
}

test.each([
  'quiet: { hours: [ "22:00-07:00" ] }',
  'quiet: { hours: [ "mon-fri 9:00 - 17:30", "sat,SUN 00:00-24:00" ], timeZone: Asia/Tokyo }',
  "severity: warning, nodes: [ node1, 'stor*' ], resources: [ server1 ]",
  "limit: { events: 20, minutes: 10 }, repeats: { events: 1, minutes: 60 }",
])("%s", (keys) => expect(problems(keys)).toBe(""));

test.each([
  { keys: 'quiet: { hours: [ "22-7" ] }', want: /quiet\.hours: .*"22:00-07:00".*got \["22-7"\]/ },
  { keys: 'quiet: { hours: [ "25:00-07:00" ] }', want: /quiet\.hours/ },
  { keys: 'quiet: { hours: [ "so 22:00-07:00" ] }', want: /quiet\.hours/ },
  { keys: 'quiet: { hours: ["1:00-2:00"], timeZone: CEST5 }', want: /timeZone: .*Europe\/Berlin/ },
  { keys: "severity: bad", want: /severity: .*info, warning, error, critical/ },
  { keys: "limit: { events: 0, minutes: 10 }", want: /limit\.events: expected integer 1\.\./ },
  { keys: "limit: { events: 5 }", want: /limit\.minutes: is missing/ },
])("$keys is refused", ({ keys, want }) => expect(problems(keys)).toMatch(want));
