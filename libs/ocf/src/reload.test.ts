import { expect, test } from "vitest";
import { parseMetaData } from "./meta-data.ts";
import { reloadSupport } from "./reload.ts";

function supportOf(version: string, action: string, more = "") {
  const parsed = parseMetaData(`<resource-agent name="a" version="7"><version>${version}</version>
    <parameters><parameter name="ip" unique="1"/><parameter name="size" reloadable="1"/>
    <parameter name="user"/>${more}</parameters>
    <actions><action name="${action}"/></actions></resource-agent>`);
  if (!parsed.ok) throw new Error(parsed.error.message);
  return reloadSupport(parsed.value);
}

test.each([
  { version: "1.1", action: "reload-agent", restartParameters: ["ip", "user"] },
  { version: "1.0", action: "reload", restartParameters: ["ip"] },
  { version: "", action: "reload", restartParameters: ["ip"] },
])("OCF $version with $action restarts for $restartParameters", ({ version, ...want }) => {
  expect(supportOf(version, want.action)).toEqual(want);
});

test.each([
  { version: "1.1", action: "reload" },
  { version: "1.0", action: "reload-agent" },
  { version: "1.1", action: "start" },
])("OCF $version with $action cannot reload", ({ version, action }) => {
  expect(supportOf(version, action)).toBeNull();
});

test.each(["two words", "x".repeat(3_000)])(
  "names that cannot be stored prevent reloads",
  (name) => {
    expect(supportOf("1.1", "reload-agent", `<parameter name="${name}"/>`)).toBeNull();
  },
);
