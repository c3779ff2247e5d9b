import { parseXml } from "@quorate/cib";
import { expect, test } from "vitest";
import { mayIgnoreFailedGain } from "./settings.ts";

const op = (name, onFail) => `<op id="${name}" name="${name}" interval="0" on-fail="${onFail}"/>`;

test.each([
  { operations: op("promote", "ignore"), byDefault: "restart", ignores: true },
  { operations: op("start", "ignore"), byDefault: "restart", ignores: false },
  { operations: op("demote", "ignore"), byDefault: "restart", ignores: false },
  { operations: op("start", "restart"), byDefault: "ignore", ignores: true },
  { operations: op("promote", "restart"), byDefault: "ignore", ignores: false },
])("a failed promotion with $operations, and $byDefault by default", (given) => {
  const { value: configuration } = parseXml(`<configuration><resources>
    <primitive id="db"><operations>${given.operations}</operations></primitive></resources>
    <op_defaults><meta_attributes id="m"><nvpair id="f" name="on-fail" value="${given.byDefault}"/>
    </meta_attributes></op_defaults></configuration>`);
  expect(mayIgnoreFailedGain(configuration, "db", "promote")).toBe(given.ignores);
});
