/** The database agents run as root. The database's account must gain nothing through them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS, TRIO } from "./postgresql-trio.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const SHARED = String.raw`
private() { rm -rf /private; mkdir -m 700 /private; }
is_alive() { grep -qs '^State:.[RS]' /proc/$1/status && echo alive || echo killed; }
`;

const POSTGRESQL = String.raw`${TRIO}${SHARED}
data=$(dir 7001)
owner() { runuser -u postgres -- "$@"; }
primary() { prepare ''; private; start 1; [ "$(elect)" = n1: ]; }
# Text that creates /private/mark if Bash evaluates it as a number in the directory /
ATTACK='0+SECONDS[$(id>private$PWD"mark")]'
`;

describe.runIf(HAS_MACHINES)("ocf:quorate:postgresql", { timeout: 300_000 }, () => {
  let sandbox: ServerSandbox;
  beforeAll(async () => {
    sandbox = await startServerSandbox(POSTGRESQL);
    await sandbox.must(FAKE_TOOLS);
  });
  afterAll(() => sandbox?.remove());

  test.each([
    {
      name: "evaluates no position in a history file",
      script: String.raw`primary; sed -i 's|base=[^ ]*|base=1@0/0@0|; s|branch=.*|branch=|' $cib/*_STATE
        printf '1\t%s/0\tx\n' "$ATTACK" | owner tee $data/pg_wal/00000002.history >/dev/null
        monitor 1; ls /private`,
      want: "",
    },
    {
      name: "evaluates no answer of the server",
      script: String.raw`prepare ''; private; start 2; cp $bin/psql /tmp/psql
        printf '#!/bin/sh\ncase $* in *pg_control_system*) cat /tmp/answer ;;
          *) exec /tmp/psql "$@" ;; esac' >$bin/psql
        echo "1|$ATTACK|$ATTACK||t||" >/tmp/answer
        notify pre 2; cp /tmp/psql $bin/psql; ls /private; cat $cib/n2.db-promotion-wait`,
      want: "applying",
    },
    {
      name: "calls no function of an application",
      script: String.raw`primary; sql 7001 "create function public.pg_is_in_recovery() returns bool
          language sql as 'insert into t values (current_user); select false';
        alter database postgres set search_path = public, pg_catalog"
        monitor 1; sql 7001 'table t'`,
      want: "",
    },
    {
      name: "removes no file behind a link",
      script: String.raw`prepare ''; private; touch /private/00000009.history
        owner mv $data/pg_wal{,.moved}; owner ln -s /private $data/pg_wal
        agent 1 start || true; ls /private`,
      want: "00000009.history",
    },
    {
      name: "signals no other program that the pid file names",
      script: String.raw`prepare ''; (cd $data; exec env --default-signal sleep 60 &>/dev/null) &
        echo $! | owner tee $data/postmaster.pid >/dev/null; agent 1 stop; is_alive $!; kill $!`,
      want: "alive",
    },
    {
      name: "finds and stops the server although system_user is mistyped",
      script: String.raw`prepare ''; start 2; export OCF_RESKEY_system_user=postgers
        agent 2 monitor || echo $?; agent 2 stop; agent 2 monitor || echo $?`,
      want: "1\n7",
    },
    {
      name: "stops although the pid file is a pipe",
      script: "prepare ''; owner mkfifo $data/postmaster.pid; agent 1 stop; echo stopped",
      want: "stopped",
    },
  ])("$name", async ({ script, want }) => expect(await sandbox.must(script)).toBe(want));
});

const MARIADB = String.raw`${readFileSync(join(import.meta.dirname, "mariadb-sandbox.sh"), "utf8")}
${SHARED}
data=/run/db/1/data
owner() { runuser -u mysql -- "$@"; }
`;

describe.runIf(HAS_MACHINES)("ocf:quorate:mariadb", { timeout: 300_000 }, () => {
  let sandbox: ServerSandbox;
  beforeAll(async () => {
    sandbox = await startServerSandbox(MARIADB);
    await sandbox.must("install_site");
  });
  afterAll(() => sandbox?.remove());

  test.each([
    {
      name: "takes no dump in the data directory for the server",
      script: String.raw`create_servers; cp /bin/sleep /tmp/mysqldump
        (cd $data; exec /tmp/mysqldump 60 &>/dev/null) &
        agent 1 monitor || echo $?; agent 1 stop; is_alive $!; kill $!`,
      want: "7\nalive",
    },
    {
      name: "kills no process group that the log of a copy names",
      script: String.raw`create_servers; setsid sleep 60 &>/dev/null &
        echo $! | owner tee $data/quorate-reclone.log >/dev/null
        exec 9<$data/quorate-reclone.log; flock 9; agent 1 stop; is_alive $!; kill $!`,
      want: "alive",
    },
    {
      name: "stops the server although user is mistyped",
      script: String.raw`create_servers; start 1; export OCF_RESKEY_user=mysqll
        agent 1 stop; agent 1 monitor || echo $?`,
      want: "7",
    },
    {
      name: "stops although its files are pipes",
      script: String.raw`create_servers; owner mkfifo /run/db/1/pid $data/quorate-reclone.log
        timeout 20 bash -c "$(declare -f agent); agent 1 stop"; echo stopped`,
      want: "stopped",
    },
    {
      name: "removes no file behind a link",
      script: String.raw`create_servers; private; mv /run/db/1/* /private; touch /private/pid
        rmdir /run/db/1; ln -s /private /run/db/1
        timeout=5000 agent 1 start || true; ls /private/pid`,
      want: "/private/pid",
    },
  ])("$name", async ({ script, want }) => expect(await sandbox.must(script)).toBe(want));
});
