/** Tests the validation of a client's CIB change before it becomes a log entry. */
import { type CibOperation, parseCib } from "@quorate/cib";
import type { Engine, RequestCommand } from "@quorate/policy-engine";
import { LOWEST_LEVEL, QuorateError } from "@quorate/core";
import { silentLogger } from "@quorate/runtime";
import { cibOperationToProto } from "@quorate/wire";
import { expect, test } from "vitest";
import { createCibService } from "./cib-service.ts";

type Apply = ReturnType<typeof createCibService>["apply"];

function primitive(id: string, length: number): string {
  const value = "x".repeat(length);
  const pair = `<nvpair id="${id}-p" name="text" value="${value}"/>`;
  const set = `<instance_attributes id="${id}-i">${pair}</instance_attributes>`;
  return `<primitive id="${id}" class="ocf" provider="test" type="Dummy">${set}</primitive>`;
}

/** Returns the error text, or the number of commands submitted to the log. */
async function outcomeOf(resources: string, operation: CibOperation): Promise<string> {
  const parsed =
    parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/>
    <resources>${resources}</resources><constraints/></configuration><status/></cib>`);
  if (!parsed.ok) throw new Error("not a CIB");
  const submitted: RequestCommand[] = [];
  const service = createCibService({
    engine: {
      replica: { cib: parsed.value.cib, featureLevel: LOWEST_LEVEL, lastChange: { atMs: 0 } },
    } as Engine,
    requests: {
      submit: (make) => {
        submitted.push(make("r"));
        return Promise.resolve({ index: 1, error: null, events: [] });
      },
      ask: () => Promise.reject(new Error("nobody reads here")),
    },
    disk: { demandRoom: () => undefined },
    clock: { nowMs: () => 0, wallMs: () => 0 },
    log: silentLogger,
  });
  const request = { operation: cibOperationToProto(operation), by: "test" };
  const refusal = await new Promise<string | null>((resolve) => {
    const call = { request, getPath: () => "apply" } as Parameters<Apply>[0];
    service.apply(call, (error) =>
      resolve(error === null ? null : String((error as { details?: string }).details)),
    );
  });
  return refusal ?? `taken: ${submitted.length}`;
}

const create = (xml: string): CibOperation => ({
  kind: "create",
  section: "resources",
  xml,
  parentId: null,
});

test.each([
  {
    name: "accepts a value that fits in an agent's environment",
    before: "",
    change: create(primitive("a", 100_000)),
    want: /^taken: 1$/,
  },
  {
    name: "rejects a longer value",
    before: "",
    change: create(primitive("a", 140_000)),
    want: /the value of text has 140000 bytes/,
  },
  {
    name: "an oversized value from version 0.1.0 does not block other changes",
    before: primitive("old", 140_000),
    change: create(primitive("a", 10)),
    want: /^taken: 1$/,
  },
])("$name", async ({ before, change, want }) => {
  expect(await outcomeOf(before, change)).toMatch(want);
});

test("accepts a device that needs unfencing", async () => {
  const provides = `<nvpair id="f-p" name="provides" value="unfencing"/>`;
  const meta = `<meta_attributes id="f-m">${provides}</meta_attributes>`;
  const device = `<primitive id="f" class="stonith" type="fence_scsi">${meta}</primitive>`;
  expect(await outcomeOf("", create(device))).toBe("taken: 1");
});

test("accepts a replace although the status changes before and during the request", async () => {
  const documentOf = (updates: number): string =>
    `<cib admin_epoch="0" epoch="1" num_updates="${updates}"><configuration><crm_config/><nodes/>
     <resources/><constraints/></configuration><status/></cib>`;
  const cibOf = (updates: number): Engine["replica"]["cib"] => {
    const parsed = parseCib(documentOf(updates));
    if (!parsed.ok) throw new Error("not a CIB");
    return parsed.value.cib;
  };
  const replica = { cib: cibOf(5), featureLevel: LOWEST_LEVEL, lastChange: { atMs: 0 } };
  const told: string[] = [];
  const service = createCibService({
    engine: { replica } as Engine,
    requests: {
      submit: (make) => {
        const command = make("r");
        if (command.kind !== "cib" || command.operation.kind !== "replace")
          throw new Error("what?");
        told.push(/num_updates="(\d+)"/.exec(command.operation.xml)?.[1] ?? "none");
        if (told.length > 1) return Promise.resolve({ index: 1, error: null, events: [] });
        replica.cib = cibOf(6);
        return Promise.reject(new QuorateError("QUORATE_CIB_STALE", "older"));
      },
      ask: () => Promise.reject(new Error("nobody reads here")),
    },
    disk: { demandRoom: () => undefined },
    clock: { nowMs: () => 0, wallMs: () => 0 },
    log: silentLogger,
  });
  const change = { kind: "replace", section: "all", xml: documentOf(2), force: false } as const;
  const request = { operation: cibOperationToProto(change), by: "test" };
  const error = await new Promise((resolve) => {
    const call = { request, getPath: () => "apply" } as Parameters<Apply>[0];
    service.apply(call, resolve);
  });
  expect([error, told]).toEqual([null, ["5", "6"]]);
});
