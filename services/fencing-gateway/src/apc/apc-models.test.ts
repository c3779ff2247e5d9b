/** Tests the outlet tables of each APC model against net-snmp's snmpd. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DeviceResult, FenceAction } from "@quorate/fencing-gateway";
import { expect, test } from "vitest";
import { freePorts } from "@quorate/fixtures/free-ports";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { startSnmpd } from "@quorate/fixtures/snmpd";
import { createAdapters } from "../adapters.ts";

const MODELS = "1.3.6.1.4.1.318.1.3.4";

interface Model {
  readonly name: string;
  readonly id: string;
  /** OIDs of the control, status and name columns. */
  readonly columns: readonly [control: string, status: string, names?: string];
  readonly rowIndexes: readonly [string, string];
  readonly on: number;
  readonly off: number;
  readonly command: number;
  readonly plug: string;
  readonly switch?: string;
}

const MODELS_KNOWN: readonly Model[] = [
  {
    name: "rPDU",
    id: `${MODELS}.5`,
    columns: ["12.3.3.1.1.4", "12.3.5.1.1.4", "12.3.5.1.1.2"],
    rowIndexes: ["1", "2"],
    on: 1,
    off: 2,
    command: 2,
    plug: "2",
  },
  {
    name: "rPDU2, where 1 is off",
    id: `${MODELS}.6`,
    columns: ["26.9.2.4.1.5", "26.9.2.3.1.5", "26.9.2.3.1.3"],
    rowIndexes: ["1", "2"],
    on: 2,
    off: 1,
    command: 2,
    plug: "2",
  },
  {
    name: "MasterSwitch",
    id: `${MODELS}.1`,
    columns: ["4.4.2.1.3", "4.4.2.1.3", "4.4.2.1.4"],
    rowIndexes: ["1", "2"],
    on: 1,
    off: 2,
    command: 2,
    plug: "2",
  },
  {
    name: "MasterSwitch Plus",
    id: `${MODELS}.4`,
    columns: ["6.5.1.1.5", "6.7.1.1.5", "6.7.1.1.4"],
    rowIndexes: ["1.1.1", "1.1.2"],
    on: 1,
    off: 2,
    command: 3,
    plug: "1:2",
  },
  {
    name: "MasterSwitch Plus, with the parameter switch",
    id: `${MODELS}.4`,
    columns: ["6.5.1.1.5", "6.7.1.1.5", "6.7.1.1.4"],
    rowIndexes: ["1.1.1", "2.1.2"],
    on: 1,
    off: 2,
    command: 3,
    plug: "2",
    switch: "2",
  },
  {
    name: "Easy PDU, whose outlets have no names",
    id: `${MODELS}.9`,
    columns: ["30.6.2.1.4", "30.6.1.1.4"],
    rowIndexes: ["1", "2"],
    on: 2,
    off: 1,
    command: 2,
    plug: "2",
  },
];

const USER = { name: "apc", auth: "authauthauth", priv: "privprivpriv" };
const V3 = { snmp_version: "3", username: "apc", password: USER.auth, snmp_auth_prot: "SHA" };
const WAYS: readonly Record<string, string>[] = [
  { snmp_version: "1", community: "private" },
  { snmp_version: "2c", community: "private" },
  { ...V3, snmp_priv_passwd: USER.priv },
];

const program = await findDebianProgram({ package: "snmpd", name: "snmpd" });

// Skipped without programs from Debian's archive
test.runIf(program).each(MODELS_KNOWN)("$name", async (model) => {
  const [control, status, names] = model.columns;
  const [first, second] = model.rowIndexes;
  const dir = mkdtempSync(join(tmpdir(), "quorate-snmpd-"));
  const [port = 0] = await freePorts(1);
  const rows = {
    [`${control}.${first}`]: 1,
    [`${control}.${second}`]: 1,
    [`${status}.${first}`]: model.on,
    [`${status}.${second}`]: model.on,
    ...(names && { [`${names}.${first}`]: "node1", [`${names}.${second}`]: "node2" }),
  };
  const agent = await startSnmpd({
    program: program!,
    dir,
    port,
    sysObjectId: model.id,
    rows,
    user: USER,
  });
  const adapter = createAdapters({ agentDirectories: [] });
  const ask = (action: FenceAction, plug: string | null, way = WAYS[0]): Promise<DeviceResult> => {
    const parameters = {
      ip: "127.0.0.1",
      udpport: String(port),
      switch: model.switch ?? "",
      ...way,
    };
    const device = { id: "pdu", agent: "apc-pdu-snmp", parameters };
    return adapter.run({
      device,
      action,
      actionName: action,
      target: null,
      plug,
      timeoutMs: 20_000,
      ...(action === "status" ? { checksPermission: true } : {}),
    });
  };
  try {
    for (const way of WAYS) {
      expect(await ask("status", model.plug, way)).toMatchObject({
        powered: true,
        maySwitch: true,
      });
    }
    for (const snmp_version of ["1", "2c"]) {
      const reading = await ask("status", model.plug, { snmp_version, community: "public" });
      expect(reading).toMatchObject({ powered: true, maySwitch: false });
      expect(reading.detail).toContain('access type "Write+"');
    }
    expect(agent.value(`${control}.${second}`), "a check sends no command").toBe("1");
    expect(await ask("off", model.plug)).toMatchObject({ kind: "done" });
    expect(agent.value(`${control}.${second}`)).toBe(String(model.command));
    expect(agent.value(`${control}.${first}`), "and no other").toBe("1");
    const byName = names === undefined ? { kind: "failed" } : { powered: true };
    expect(await ask("status", "node1"), "by its name").toMatchObject(byName);
    expect(await ask("status", "node3")).toMatchObject({ kind: "failed" });
    const list = await ask("list", null);
    const plug = model.switch === undefined ? model.plug : `${model.switch}:${model.plug}`;
    expect(list).toMatchObject({
      list: expect.arrayContaining([{ plug, alias: names ? "node2" : "" }]),
    });
  } finally {
    await adapter.close();
    await agent.close();
    rmSync(dir, { recursive: true, force: true });
  }
});
