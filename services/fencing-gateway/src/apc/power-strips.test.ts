/** The SSH drivers against the layouts, prompts and accounts of several models. */
import type { DeviceResult, DeviceRun, FenceAction } from "@quorate/fencing-gateway";
import { describe, expect, onTestFinished, test } from "vitest";
import { type MenuServerOptions, startMenuServer } from "@quorate/fixtures/pdu-ssh-server";
import { createAdapters } from "../adapters.ts";

const CHECK = { checksPermission: true } as const;

interface Strip extends Partial<MenuServerOptions> {
  readonly kind: MenuServerOptions["kind"];
  readonly names?: readonly string[];
  readonly off?: readonly string[];
  readonly locked?: string;
  readonly parameters?: Readonly<Record<string, string>>;
}

async function setUp({ names = ["a", "b", "c", "d"], locked, parameters, ...strip }: Strip) {
  const off = new Set(strip.off);
  const login = { username: "admin", password: "topsecret" };
  const server = await startMenuServer({
    user: login.username,
    password: login.password,
    faultOf: () => "none",
    outlets: () =>
      names.map((name, at) => {
        const number = String(at + 1);
        return { number, name, isOn: !off.has(number), isLocked: number === locked };
      }),
    turn: (number, on) => {
      if (on) off.delete(number);
      else off.add(number);
    },
    ...strip,
  });
  const adapters = createAdapters({ agentDirectories: [] });
  onTestFinished(async () => {
    await adapters.close();
    await server.close();
  });
  const device = {
    id: "strip",
    agent: strip.kind.startsWith("baytech") ? "baytech-rpc" : "apc-pdu-ssh",
    parameters: { ip: "127.0.0.1", ipport: String(server.port), ...login, ...parameters },
  };
  const run = (
    action: FenceAction,
    plug: string | null,
    more: Partial<DeviceRun> = {},
  ): Promise<DeviceResult> =>
    adapters.run({
      device,
      action,
      actionName: action,
      target: "n",
      plug,
      timeoutMs: 20_000,
      ...more,
    });
  return { run, off: (): readonly string[] => [...off].toSorted() };
}

test.each<Strip & { name: string }>([
  { name: "an RPC-28, with two outlets on each line", kind: "baytech" },
  { name: "an RPC-28 that waits for an empty line", kind: "baytech", needsEmptyLine: true },
  { name: "an RPC-3", kind: "baytech-rpc3", names: ["error", "b 2", "c", "d"] },
  { name: "an RPC-3 NC", kind: "baytech-rpc3-nc" },
  { name: "a second strip", kind: "baytech", unit: 2, parameters: { switch: "2" } },
  {
    name: "a strip's own prompt",
    kind: "baytech",
    prompt: "A7#",
    parameters: { cmd_prompt: "A7#" },
  },
  { name: "an APC account that may only switch", kind: "apc", account: "outlet" },
  { name: "an APC menu with unnamed outlets", kind: "apc", names: ["", "", "", "3"] },
  { name: "a second MasterSwitch Plus", kind: "apc", unit: 2, parameters: { switch: "2" } },
  { name: "a second APC in a chain", kind: "apc-cli", unit: 2, parameters: { switch: "2" } },
  { name: "a prompt with the user's name", kind: "apc-cli", prompt: "admin@apc>" },
  {
    name: "cmd_prompt",
    kind: "apc-cli",
    prompt: "pdu 7# ",
    parameters: { cmd_prompt: "\\npdu 7#" },
  },
  {
    name: "an APC outlet db:off-site",
    kind: "apc-cli",
    names: ["db:off-site", "b", "c", "x: Off"],
  },
  { name: "a Baytech outlet db:off-site", kind: "baytech", names: ["db:off-site", "b", "c", "d"] },
])("each outlet has its own state and command: $name", async (strip) => {
  const { run, off } = await setUp({ ...strip, off: ["2"] });
  expect(await run("status", "1"), "beside one that is off").toMatchObject({ powered: true });
  expect(await run("status", "2")).toMatchObject({ powered: false });
  expect(await run("off", "3")).toMatchObject({ kind: "done" });
  expect(off()).toEqual(["2", "3"]);
  expect(await run("status", "3"), "beside one that is on").toMatchObject({ powered: false });
  expect(await run("status", "4")).toMatchObject({ powered: true });
  expect(await run("on", "2,3")).toMatchObject({ kind: "done" });
  expect(off()).toEqual([]);
  expect(await run("list", null)).toMatchObject({ targets: ["1", "2", "3", "4"] });
});

test("a refused command is reported, and the other supply is still switched", async () => {
  const { run, off } = await setUp({ kind: "baytech", locked: "1" });
  expect(await run("off", "1,4")).toEqual({
    kind: "unverified",
    detail: 'outlet 1: the device answered "The outlet is locked"',
  });
  expect(off()).toEqual(["4"]);
});

test("a Baytech strip that is slow to answer each line is switched and read", async () => {
  const { run, off } = await setUp({ kind: "baytech", lineMs: 550 });
  expect(await run("off", "3")).toMatchObject({ kind: "done" });
  expect(off()).toEqual(["3"]);
  expect(await run("status", "3")).toMatchObject({ powered: false });
});

test("switch:outlet never selects an outlet by a name that is a number", async () => {
  const { run, off } = await setUp({ kind: "apc-cli", names: ["a", "7"] });
  expect(await run("off", "1:7")).toMatchObject({ kind: "failed" });
  expect(off()).toEqual([]);
  expect(await run("off", "7")).toMatchObject({ kind: "done" });
  expect(off()).toEqual(["2"]);
});

describe.each(["apc", "apc-cli", "baytech"] as const)("%s", (kind) => {
  test("switch:outlet selects the unit", async () => {
    const { run, off } = await setUp({ kind, unit: 2 });
    expect(await run("status", "1:1")).toMatchObject({ powered: false });
    expect(await run("status", "2:1")).toMatchObject({ powered: true });
    expect(await run("off", "2:1")).toMatchObject({ kind: "done" });
    expect(await run("off", "1:2,2:2")).toMatchObject({ kind: "failed" });
    expect(off()).toEqual(["1"]);
  });

  test.each(["2", "two"])("switch=%s never reaches the first unit", async (unit) => {
    const { run, off } = await setUp({ kind, off: ["3"], parameters: { switch: unit } });
    expect((await run("status", "3")).kind).not.toBe("done");
    expect(await run("off", "1")).toMatchObject({ kind: "failed" });
    expect(off()).toEqual(["3"]);
  });

  test("an outlet that is listed twice has no state", async () => {
    const outlets = () => [true, false].map((isOn) => ({ number: "1", name: "a", isOn }));
    const { run } = await setUp({ kind, outlets });
    const detail = "the device lists outlet 1 twice";
    expect(await run("status", "1")).toEqual({ kind: "unknown", detail });
  });
});

test.each<Strip & { maySwitch?: boolean }>([
  { kind: "apc", maySwitch: true },
  { kind: "apc", account: "outlet", maySwitch: true },
  { kind: "apc", account: "read-only", maySwitch: false },
  { kind: "apc-cli", maySwitch: true },
  { kind: "apc-cli", account: "outlet", maySwitch: true },
  { kind: "apc-cli", account: "read-only", maySwitch: false },
  { kind: "baytech" },
])("a check of $kind with the account $account: may switch $maySwitch", async (strip) => {
  const { run, off } = await setUp(strip);
  const result = await run("status", "1,2", CHECK);
  expect(result).toMatchObject({ kind: "done", powered: true });
  expect("maySwitch" in result ? result.maySwitch : undefined).toBe(strip.maySwitch);
  expect(await run("status", "1")).not.toHaveProperty("maySwitch");
  expect(off()).toEqual([]);
});

test("the reading survives a test of the permission that fails", async () => {
  const faultOf = (session: number) => (session === 2 ? "hangUp" : "none");
  const { run } = await setUp({ kind: "apc", faultOf });
  const reading = { kind: "done", powered: true, targets: [], detail: "on" };
  expect(await run("status", "1", CHECK)).toEqual(reading);
});
