/** The answers of the database helper on which an adoption depends, from a real server. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { POSTGRESQL, type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

describe.runIf(HAS_MACHINES)("the survey of a server to adopt", { timeout: 120_000 }, () => {
  let sandbox: ServerSandbox;
  let server;
  const ask = async (name, question) => {
    const request = JSON.stringify({ name, question: { server, ...question } });
    const script = `quorate-database inspect <<'END'\n${JSON.stringify({ request })}\nEND`;
    return JSON.parse(await sandbox.must(script, 60_000));
  };

  beforeAll(async () => {
    sandbox = await startServerSandbox(POSTGRESQL);
    const version = await sandbox.must("echo $PGVERSION");
    const [pgdata, configDirectory] = ["/var/lib", "/etc"].map(
      (root) => `${root}/postgresql/${version}/main`,
    );
    server = {
      bindir: `/usr/lib/postgresql/${version}/bin`,
      pgdata,
      dataDirectory: pgdata,
      configDirectory,
      startOptions: `-c config_file=${configDirectory}/postgresql.conf`,
      owner: "postgres",
      socketDirectory: "/var/run/postgresql",
      port: 5432,
    };
    await sandbox.must(`cd /; pg_ctlcluster $PGVERSION main start`, 60_000);
  }, 120_000);
  afterAll(() => sandbox?.remove());

  test("finds an error in the files that only a restart would meet", async () => {
    expect(await ask("trial", { files: [] })).toBeNull();
    const rules = `${server.configDirectory}/pg_hba.conf`;
    await sandbox.must(`echo host all all samenet scram >>${rules}`);
    expect(await ask("trial", { files: [] })).toContain('method "scram"');
    await sandbox.must(`sed -i '$d' ${rules}`);
  });

  test("finds rows in unlogged tables, which a start as a standby deletes", async () => {
    await sandbox.must(`cd /; sql 5432 "create unlogged table cache (key serial primary key)"`);
    expect(await ask("source", {})).toMatchObject({
      hasUnloggedRows: false,
      settings: { synchronous_standby_names: { file: "" } },
    });
    await sandbox.must(`cd /; sql 5432 "insert into cache values (1)"`);
    expect(await ask("source", {})).toMatchObject({ hasUnloggedRows: true });
    const script = `cd /; pg_ctlcluster $PGVERSION main stop; touch $main/standby.signal
      pg_ctlcluster $PGVERSION main start; pg pg_ctl -s -D $main promote
      sql 5432 "select count(*) from cache"`;
    expect(await sandbox.must(script, 60_000)).toBe("0");
  });
});
