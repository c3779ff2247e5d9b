/** The checks of a running PostgreSQL's set-up and storage, against a real primary and standby. */
import { inspectCopies } from "@quorate/health";
import { readCopies } from "@quorate/machine";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { POSTGRESQL, type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

/** The primary 7001 would log in through a socket, and the standby 7002 does so from 127.0.0.1. */
const FUNCTIONS = String.raw`${POSTGRESQL}
conf() { echo "$2" >>$(dir $1)/site.conf; }
rules() { local port=$1; shift; printf '%s\n' "$@" >$(dir $port)/pg_hba.conf; }
reload() { for port in 7001 7002; do ctl $port reload; done; sleep 0.3; }
reset() {
  for port in 7001 7002; do
    rules $port 'local all all trust' 'local replication all trust' \
      'host replication all 127.0.0.1/32 trust'
    : >$(dir $port)/site.conf; : >$(dir $port)/postgresql.auto.conf
  done
  conf 7001 "primary_conninfo = 'application_name=7001'"
  conf 7002 "primary_conninfo = 'host=127.0.0.1 port=7001 application_name=7002'"
}
certificate() {
  runuser -u postgres -- sh -ec 'cd $0; umask 077
    openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout server.key -subj /CN=db |
      openssl x509 -req -signkey server.key -days $1 -out server.crt' $(dir $1) $2 &>/dev/null
}`;
const DIRECTORY = "/var/lib/postgresql";
const ADMITS_AGENT = "'local all all trust'";

let sandbox: ServerSandbox;
let bindir: string;
let memory: Map<string, Map<string, never>>;

async function inspect(stopped: readonly string[] = []) {
  const read = async (node: string) => {
    const parameters = { bindir, pgport: node, pgdata: `${DIRECTORY}/${node}` };
    const isStopped = stopped.includes(node);
    const copy = { primitive: "db", agent: "pgsqlms", parameters, isStopped } as const;
    const options = { memory: memory.getOrInsert(node, new Map()) };
    const { db: reading } = await readCopies(sandbox.runProgram, [copy], options);
    return { resource: "dbs", primitive: "db", node, reading: reading! };
  };
  return inspectCopies([await read("7001"), await read("7002")]);
}

async function faults(stopped?: readonly string[]): Promise<string[]> {
  return (await inspect(stopped)).flatMap((copy) =>
    copy.faults.map(({ kind, cause }) =>
      `${copy.node} ${kind}: ${cause}`.replaceAll(`${DIRECTORY}/`, ""),
    ),
  );
}

describe.runIf(HAS_MACHINES)("the check of a running PostgreSQL", () => {
  beforeAll(async () => {
    sandbox = await startServerSandbox(FUNCTIONS);
    bindir = await sandbox.must("echo $bin");
    await sandbox.must(`mount -t tmpfs -o size=400m tmpfs ${DIRECTORY}; chown postgres ${DIRECTORY}
      create 7001; printf '%s\n' max_wal_size=8MB min_wal_size=2MB "include 'site.conf'" \
        >>$(dir 7001)/postgresql.conf
      runuser -u postgres touch $(dir 7001)/site.conf
      ctl 7001 start; standby 7002 7001; reset; reload`);
  }, 120_000);
  afterAll(() => sandbox?.remove());
  beforeEach(async () => {
    memory = new Map();
    await sandbox.must("reset; reload");
    const standbys = () =>
      sandbox.must("sql 7001 'select application_name, state from pg_stat_replication'");
    await expect.poll(standbys, { timeout: 30_000 }).toBe("7002|streaming");
  });

  test.each([
    { name: "nothing in a sound pair", script: ":", want: [] },
    {
      name: "a wrong unit on all servers",
      script: "conf 7001 'work_mem = 64M'; conf 7002 'work_mem = 64M'; reload",
      want: [7001, 7002].map(
        (port) => `${port} settings: ${port}/site.conf line 2: work_mem has an invalid value`,
      ),
    },
    {
      name: "a syntax error before any reload",
      script: 'conf 7002 "x = \'secret"',
      want: ["7002 settings: 7002/site.conf line 2: syntax error"],
    },
    {
      name: "an unknown setting",
      script: "conf 7002 'wrok_mem = 1'",
      want: ["7002 settings: 7002/site.conf line 2: unknown setting"],
    },
    {
      name: "an invalid value of a setting that waits for a restart already",
      script: `conf 7002 'max_files_per_process = 99'; conf 7002 'shared_buffers = 3MB'; reload
        conf 7002 'shared_buffers = 3M'`,
      want: ["7002 settings: 7002/site.conf line 4: shared_buffers has an invalid value"],
    },
    {
      name: "a missing library",
      script: `conf 7002 "shared_preload_libraries = 'plpgsql, \\$libdir/plpgsql, absent'"`,
      want: ["7002 settings: 7002/site.conf line 2: the library absent is not installed"],
    },
    {
      name: "a server that could not start as a standby",
      script: "conf 7001 'hot_standby = off'",
      want: ["7001 settings: 7001/site.conf line 2: hot_standby must be on"],
    },
    {
      name: "an invalid access rule",
      script: "echo 'host all all all secret' >>$(dir 7002)/pg_hba.conf",
      want: ["7002 settings: 7002/pg_hba.conf line 4 is not a valid rule"],
    },
    {
      name: "a missing file of access rules",
      script: "rm $(dir 7002)/pg_hba.conf",
      want: ["7002 settings: 7002/pg_hba.conf cannot be read"],
    },
    {
      name: "a standby that would not admit the primary",
      script: `rules 7002 ${ADMITS_AGENT} 'host replication all 127.0.0.1/32 trust'`,
      want: [
        "7002 access: 7002/pg_hba.conf has no line for replication as postgres from 7001",
        "7002 differs: pg_hba.conf",
      ],
    },
    {
      name: "a primary that would not admit its standby again",
      script: "sed -i '1i host replication all 127.0.0.0/8 reject' $(dir 7001)/pg_hba.conf",
      want: [
        "7001 access: 7001/pg_hba.conf line 1 rejects " +
          "replication as postgres from 7002 (127.0.0.1)",
      ],
    },
    {
      name: "a rule that would lock the agent out",
      script: "sed -i '1s/trust/md5/' $(dir 7001)/pg_hba.conf $(dir 7002)/pg_hba.conf",
      want: [7001, 7002].map(
        (port) =>
          `${port} access: ${port}/pg_hba.conf line 1 needs a password that is not set for ` +
          "the agent's login as postgres",
      ),
    },
    {
      name: "nothing in a rule that rejects only the floating address",
      script: "sed -i '1i host replication all 192.0.2.1/32 reject' $(dir 7001)/pg_hba.conf",
      want: [],
    },
    {
      name: "a different setting, however it is spelled",
      script: `conf 7001 'work_mem = 8MB'; conf 7002 'work_mem = 8192kB'
        conf 7002 'enable_sort = off'; conf 7002 'enable_hashjoin = on'; reload`,
      want: ["7002 differs: enable_sort"],
    },
    {
      name: "an ALTER SYSTEM on one server, but not the agent's hold",
      script: `sql 7001 "alter system set work_mem = '9MB'"; reload
        sql 7002 "alter system set primary_slot_name = 'quorate_awaits_comparison'"`,
      want: ["7001 override: work_mem"],
    },
    {
      name: "a missing certificate",
      script: "conf 7001 'ssl = on'; conf 7001 \"ssl_cert_file = 'absent'\"",
      want: ["7001 settings: 7001/site.conf line 3: ssl_cert_file 7001/absent cannot be read"],
    },
    {
      name: "an expired certificate",
      script:
        "certificate 7001 400; certificate 7002 0; conf 7001 ssl=on; conf 7002 ssl=on; sleep 1",
      want: [expect.stringMatching(/^7002 certificate: 7002\/server.crt has expired on 2/)],
    },
  ])("finds $name", async ({ script, want }) => {
    await sandbox.must(script);
    expect(await faults()).toEqual(want);
  });

  test("reports a pending restart, which is no fault, and no secret", async () => {
    await sandbox.must(`conf 7001 'max_connections = 90'; conf 7001 "archive_command = 'hunter2'"
      conf 7002 "archive_command = 'hunter2'"; conf 7001 "primary_conninfo = 'password=hunter2'"
      for port in 7001 7002; do echo 'host all all all ldap ldapserver=a ldapbasedn=b' \
        ldapbindpasswd=hunter2 >>$(dir $port)/pg_hba.conf; done; reload`);
    const copies = await inspect();
    expect(copies.map(({ server }) => server?.pendingRestart)).toEqual([["max_connections"], []]);
    expect(copies.flatMap((copy) => copy.faults)).toEqual([]);
    expect(copies[0]!.server!.installedVersion).toBe(copies[0]!.server!.version);
    expect(JSON.stringify(copies)).not.toContain("hunter2");
  });

  test("reports the limits that the agent has raised, but no other option", async () => {
    await sandbox.must(`conf 7002 'port = 1'; ctl 7002 stop
      ctl 7002 start -o '-c max_connections=120 -c max_wal_senders=12' \
        -o '-c quorate.has_raised_limits=on'`);
    const [, standby] = await inspect();
    expect(standby!.server?.pendingRestart).toEqual(["max_connections", "max_wal_senders"]);
    expect(standby!.faults).toEqual([]);
  });

  test("warns of low space until well above the limit, also for a stopped copy", async () => {
    const leave = (mib: number) =>
      sandbox.must(`cd ${DIRECTORY}; rm -f ballast
        fallocate -l $(($(df -m --output=avail . | tail -1) - ${mib}))M ballast`);
    const low = ["7001 space: 7001", "7002 space: 7002"];
    await leave(45);
    expect(await faults(["7002"])).toEqual([]);
    await leave(30);
    expect(await faults(["7002"])).toEqual(low);
    await leave(45);
    expect(await faults(["7002"])).toEqual(low);
    await leave(60);
    expect(await faults(["7002"])).toEqual([]);
    await sandbox.must("conf 7001 'max_wal_size = 100MB'; reload");
    expect(await faults(["7002"])).toEqual(["7001 space: 7001/pg_wal"]);
    await sandbox.must(`rm ${DIRECTORY}/ballast`);
  });

  test("lists the kept data with its size", async () => {
    await sandbox.must(`cd ${DIRECTORY}; mkdir 7002.lost-2-a 7002.rewound-1-b 7002.unarchived
      fallocate -l 2000000 7002.lost-2-a/file`);
    expect(await faults(["7002"])).toEqual([
      "7002 kept: 7002.rewound-1-b (0 bytes), 7002.lost-2-a (2 MB)",
    ]);
  });
});
