/** Tests which password the replication check gives to a database's client. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseCib } from "@quorate/cib";
import { expect, onTestFinished, test } from "vitest";
import { createCopyReader } from "./start-replication-checks.ts";

const cibWith = (client: string) =>
  parseCib(`<cib admin_epoch="0" epoch="1" num_updates="0" validate-with="pacemaker-3.9">
  <configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes><resources>
    <master id="all"><primitive id="db" class="ocf" provider="heartbeat" type="mariadb">
      <instance_attributes id="p">
        <nvpair id="p1" name="client_binary" value="${client}"/>
        <nvpair id="p2" name="replication_passwd" value="secret:db"/>
      </instance_attributes>
    </primitive></master>
  </resources><constraints/></configuration>
  <status><node_state id="1" uname="n1"><lrm id="1"><lrm_resources>
    <lrm_resource id="db" class="ocf" provider="heartbeat" type="mariadb">
      <lrm_rsc_op id="db_last_0" operation="start" interval="0" call-id="1" rc-code="0" op-status="0"/>
    </lrm_resource>
  </lrm_resources></lrm></node_state></status></cib>`).value.cib;

test.each([
  { featureLevel: 10, want: "value-4711" },
  { featureLevel: 9, want: "secret:db" },
])("at level $featureLevel the client gets $want", async ({ featureLevel, want }) => {
  const data = mkdtempSync(join(tmpdir(), "quorate-replication-"));
  onTestFinished(() => rmSync(data, { recursive: true }));
  mkdirSync(join(data, "secrets"));
  writeFileSync(join(data, "secrets", "db"), "value-4711\n", { mode: 0o600 });
  const client = join(data, "client");
  const script = `#!/bin/sh\necho "$MYSQL_PWD" | tee ${data}/got >&2\nexit 1\n`;
  writeFileSync(client, script, { mode: 0o755 });
  const options = {
    config: { node: "n1", paths: { data } },
    clock: { wallMs: () => 0 },
    log: { debug() {}, info() {}, warn() {}, error() {} },
    shutdown: { on: (_name, close) => onTestFinished(close) },
  };
  const readings = await createCopyReader(options, {
    replica: { cib: cibWith(client), featureLevel },
  })();
  expect(readFileSync(join(data, "got"), "utf8")).toBe(`${want}\n`);
  const cause = `${client} exited with 1`;
  expect(readings).toEqual({ db: { kind: "failed", cause, facts: expect.any(Object) } });
  expect(JSON.stringify(readings)).not.toContain(want);
});
