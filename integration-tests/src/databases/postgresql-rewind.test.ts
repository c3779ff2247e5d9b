/** The return of a former primary, n1: it follows, is rewound, or is copied. */
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS, TRIO } from "./postgresql-trio.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const LARGE_MB = Number(process.env["QUORATE_TEST_DATABASE_MB"] ?? 2048);
const SCRIPT_MS = 280_000;

const FUNCTIONS = String.raw`${TRIO}
export OCF_RESKEY_rewind=true
data=$(dir 7001)
owner() { runuser -u postgres -- "$@"; }
create_template() {
  create 7000; printf '%s\n' fsync=off wal_log_hints=on >>$(dir 7000)/postgresql.conf
  ctl 7000 start
  sql 7000 'create table t (name text);
    create role copier login replication in role pg_read_all_stats;
    grant pg_checkpoint to copier; grant execute on function pg_ls_dir(text, bool, bool),
    pg_stat_file(text, bool), pg_read_binary_file(text),
    pg_read_binary_file(text, bigint, bigint, bool) to copier'
  ctl 7000 stop; cp $bin/pg_rewind $bin/pg_rewind.real
}
new_site() {
  prepare "$1"; cp $bin/pg_rewind.real $bin/pg_rewind
  for n in 1 2 3; do
    sed -i 's/port=7000/& user=copier/' $(dir 700$n)/postgresql.conf
  done
}
synchronous() { new_site 'ANY 1 (n1, n2, n3)'; replicate; write 1 a; connect 1 2 3; }
# n1 gets two commits that no standby has
diverge() {
  cut_off 2; cut_off 3
  for row in x y; do sql 7001 "set synchronous_commit = local; insert into t values ('$row')"; done
}
# The table u has an acknowledged row, and n1 is cut off
with_small_cache() {
  new_site 'ANY 1 (n1, n2, n3)'; append shared_buffers=1MB max_wal_size=1GB; replicate; write 1 a
  sql 7001 'create table u as select 1'; sql 7001 checkpoint; connect 1 2 3; diverge
}
# n1 deletes that row, and evicts its page with $1 other rows
delete_on_disk() {
  sql 7001 "set synchronous_commit = local; delete from u"; sql 7001 'table u'
  sql 7001 "set synchronous_commit = local; create table x (n int);
    insert into x select generate_series(1, $1)"
}
# Sets the variable "new" to the new primary, which the running servers and node $1 then reach
fail_over() {
  new=$(elect | sed -n 's/^n\(.\):.*/\1/p'); connect $new $(running | grep -vx $new)
  write $new b; route $new $1
}
# Prints how a node has returned, its rows, and the kinds of directories that it has kept
come_back() {
  start_after_job $1; monitor $1
  eventually $1 "select count(*) = 1 from t where name = 'b'"
  eventually $1 "select status = 'streaming' from pg_stat_wal_receiver"
  sed -n 's/^It is not rewound: //p' /tmp/agent.log /run/*700$1.lock.log 2>/dev/null | sort -u
  echo rows: $(sql 700$1 'table t')
  echo kept: $(compgen -G "$(dir 700$1).[lr]*" | sed 's/.*\.//; s/-.*//')
}
# A leftover deletion shows only after the primary has passed the id of its transaction
come_back_with_u() {
  for id in $(seq 10); do sql 700$new 'select pg_current_xact_id()' >/dev/null; done
  come_back 1; sql 7001 'select count(*) from u'
}
# Prints the rows of the data that a full copy has replaced
old_rows() {
  local old=$(echo $(dir 700$1).lost-*); rm -f $old/standby.signal
  echo 'select string_agg(name, $$ $$) from t' | pg postgres --single -D $old postgres 2>&1 |
    sed -n 's/.*string_agg = "\([^"]*\)".*/old: \1/p'
}
# pg_rewind then does its work, but never ends
stall_rewind() {
  printf '#!/bin/sh\n"$0.real" "$@"; echo $$ >/tmp/stalled; exec sleep 200' >$bin/pg_rewind
  rm -f /tmp/stalled
}
await_file() { until [ -e $1 ]; do sleep 0.1; done; }
`;

const LOSSY = "a later promotion is not known to have kept every commit";
const COPIED = "rows: a b\nkept: lost\nold: a x y";

let sandbox: ServerSandbox;
const must = (script: string): Promise<string> => sandbox.must(script, SCRIPT_MS);

describe.runIf(HAS_MACHINES)("a former primary", { timeout: 600_000 }, () => {
  beforeAll(async () => {
    sandbox = await startServerSandbox(FUNCTIONS);
    await must(`create_template\n${FAKE_TOOLS}`);
  });
  beforeEach(() => {
    onTestFailed(async () => {
      const logs = "tail -n 30 /tmp/agent.log /run/*.lock.log; grep '' $cib/*";
      process.stdout.write((await sandbox.run(logs)).text);
    });
  });
  afterAll(() => sandbox?.remove());

  test("follows without a copy if it has crashed at the fork", async () => {
    expect(await must("synchronous; crash 1; fail_over 1; come_back 1")).toBe("rows: a b\nkept:");
  });

  test("does not follow if a damaged record hides its WAL after the fork", async () => {
    const script = String.raw`synchronous; diverge; write_locally 1; crash 1; fail_over 1
      fork=$(tail -n 1 $(dir 700$new)/pg_wal/00000003.history | cut -f 2)
      read file offset < <(sql 700$new "select file_name || ' ' || file_offset
        from pg_walfile_name_offset('$fork')")
      head -c $((8192 - offset % 8192)) /dev/zero |
        dd of=$data/pg_wal/00000002$(cut -c 9- <<<$file) bs=1 seek=$offset conv=notrunc status=none
      OCF_RESKEY_rewind=false come_back 1`;
    expect(await must(script)).toBe("rows: a b\nkept: lost");
  });

  test("is not rewound if a damaged page hides a part of its WAL", async () => {
    const script = `with_small_cache; write_locally 1
      sql 7001 'set synchronous_commit = local; drop table x'
      read file offset < <(sql 7001 "select file_name || ' ' || file_offset
        from pg_walfile_name_offset(pg_current_wal_lsn())")
      delete_on_disk 100000; crash 1; fail_over 1
      dd if=/dev/zero of=$data/pg_wal/$file bs=8192 seek=$((offset / 8192)) count=2 \
        conv=notrunc status=none
      come_back_with_u`;
    expect(await must(script)).toBe(
      "its WAL since the last common checkpoint cannot be read\nrows: a b\nkept: lost\n1",
    );
  });

  test("is not rewound if it was stopped during its crash recovery", async () => {
    const script = `with_small_cache; sql 7001 checkpoint; delete_on_disk 700000; crash 1
      owner touch $data/standby.signal; ctl 7001 start -W
      until pg pg_controldata $data | grep 'in crash recovery' >/dev/null; do sleep 0.02; done
      ctl 7001 stop; pg pg_controldata $data | sed -nE 's/^(.* state|Minimum rec.*): *//p'
      fail_over 1; come_back_with_u`;
    expect(await must(script)).toBe(
      "shut down in recovery\n0/0\nit has crashed as a standby\nrows: a b\nkept: lost\n1",
    );
  });

  test("is not rewound if a wildcard lets any server confirm its commits", async () => {
    const script = `synchronous; configure 1 "synchronous_standby_names='*'"
      diverge; crash 1; fail_over 1; come_back 1; old_rows 1`;
    expect(await must(script)).toBe(
      `a wildcard lets unknown servers confirm its commits\n${COPIED}`,
    );
  });

  test("is rewound within its start, keeps its own files, and can be promoted", async () => {
    const script = String.raw`synchronous; diverge; crash 1; fail_over 1
      mv $data/postgresql.conf /etc/n1.conf; echo "data_directory='$data'" >>/etc/n1.conf
      echo mine | owner tee $data/server.key >/dev/null
      OCF_RESKEY_start_opts='-c config_file=/etc/n1.conf' limit=60 agent 1 start timeout=60000
      echo >$cib/n1.role; cp /etc/n1.conf $data/postgresql.conf
      cat $data/{server.key,quorate.identity} $data.rewound-*/summary; come_back 1`;
    expect((await must(script)).split("\n")).toEqual([
      "mine",
      "rewound",
      "Commits after the fork, which the primary lacks: 2",
      "rows: a b",
      "kept: rewound",
    ]);
    expect(await must("grep -l \"$(printf '\\5')x\" $data.rewound-*/wal/*; ls $cib")).not.toMatch(
      /cleanup|rejoin/,
    );
    const last = `new=$(grep -l Promoted $cib/*.role | tr -cd 23); monitor 1; monitor $new
      cut_off $((5 - new)); write $new c; crash $new; elect`;
    expect(await must(last)).toBe("n1: a b c");
  });

  test("is rewound after it has run as a standby, and after two promotions", async () => {
    const script = `synchronous; diverge; sql 7001 checkpoint; crash 1; elect >/dev/null
      new=$(grep -l Promoted $cib/*.role | tr -cd 23); connect $new $((5 - new))
      start 1; stop 1; agent $new demote; echo >$cib/n$new.role; fail_over 1; come_back 1
      cat $data.rewound-*/summary`;
    expect(await must(script)).toMatch(/^rows: a b\nkept: rewound\n.*: 2$/);
  });

  test("keeps the segments that it has not archived", async () => {
    const script = `new_site 'ANY 1 (n1, n2, n3)'; append archive_mode=on archive_command=false
      replicate; write 1 a; name=$(sql 7001 'select pg_walfile_name(pg_switch_wal())'); write 1 c
      connect 1 2 3; diverge; crash 1; cp $data/pg_wal/$name /tmp/segment; fail_over 1; come_back 1
      cmp /tmp/segment $data.unarchived/$name; ! ls $data/pg_wal/archive_status | grep ready`;
    expect(await must(script)).toBe("rows: a c b\nkept: rewound");
  });

  test.each([
    {
      name: "after accept-loss",
      script: `synchronous; diverge; crash 1 3; echo 1 >$cib/n2.db-accept-loss
        elect >/dev/null; start 3; connect 2 3; write 2 b; route 2 1`,
      want: `${LOSSY}\n${COPIED}`,
    },
    {
      name: "after an asynchronous promotion",
      script: "new_site ''; replicate; write 1 a; connect 1 2 3; diverge; crash 1; fail_over 1",
      want: `${LOSSY}\n${COPIED}`,
    },
    {
      name: "if it became asynchronous after its last monitor",
      script: `synchronous; configure 1 "synchronous_standby_names=''"
        diverge; crash 1; fail_over 1`,
      want: `its settings for synchronous commits differ from the recorded ones\n${COPIED}`,
    },
    {
      name: "without the parameter",
      script: "synchronous; diverge; crash 1; fail_over 1; unset OCF_RESKEY_rewind",
      want: COPIED,
    },
  ])("is copied, and its data is kept, $name", async ({ script, want }) => {
    expect(await must(`${script}; come_back 1; old_rows 1`)).toBe(want);
  });

  test("is copied if another promotion has the same timeline and fork", async () => {
    const script = `synchronous; stop 1; first=$(elect | cut -c 2)
      sql 700$first "set synchronous_commit = local; insert into t values ('x'), ('y')"
      crash $first; start 1; fail_over $first
      for n in $first $new; do tail -n 1 $(dir 700$n)/pg_wal/00000003.history; done | uniq | wc -l
      grep -c 'lossless 3' $(dir 700$new)/pg_wal/00000003.history
      come_back $first; old_rows $first`;
    expect(await must(script)).toBe(
      `1\n1\nthe primary does not descend from its timeline\n${COPIED}`,
    );
  });

  test("never starts after a kill during the rewind, and is copied anew", async () => {
    const kill = `synchronous; diverge; crash 1; fail_over 1; stall_rewind
      set -m; rejoin 1 &>/tmp/rejoin.log & set +m
      await_file /tmp/stalled; await_file $cib/n1.db-rejoin; cat $cib/n1.db-rejoin
      kill -KILL -- -$!; wait $! 2>/dev/null || true
      while [ -e /proc/$(cat /tmp/stalled)/cwd ]; do sleep 0.1; done
      grep -c 'rewind: 100%' /tmp/rejoin.log
      grep -o 'application_name=n1' $data/postgresql.conf || true`;
    expect(await must(kill)).toMatch(/^rewind \d+\n1$/);
    const refused = `mv /tmp/n1/.s.PGSQL.7000 /tmp/route; export REJOIN_WAIT_SECONDS=1
      agent 1 start || echo refused; await_job; agent 1 monitor || echo $?
      ls $cib | grep rejoin || true`;
    expect(await must(refused)).toBe("refused\n7");
    expect(await must("mv /tmp/route /tmp/n1/.s.PGSQL.7000; come_back 1")).toBe(
      "an earlier rewind was interrupted\nrows: a b\nkept: lost rewound",
    );
  });

  test("does not hold up a failover while its start waits", async () => {
    const script = `synchronous; diverge; crash 1; fail_over 1; stall_rewind
      limit=60 agent 1 start timeout=60000 & await_file /tmp/stalled
      crash $new; began=$SECONDS; wait $! || echo $((SECONDS - began))
      kill $(cat /tmp/stalled); await_job`;
    expect(await must(script)).toMatch(/^[0-3]$/);
  });

  test("is replaced with --force although its control file is damaged", async () => {
    const script = `synchronous; crash 1; fail_over 1
      head -c 8192 /dev/urandom >$data/global/pg_control
      rejoin 1 --force 2>/dev/null | tail -n 1; come_back 1`;
    expect(await must(script)).toMatch(
      /^The previous data is in \S+\.lost-.*\nrows: a b\nkept: lost$/,
    );
  });

  test(`with ${LARGE_MB} MB copies less than a tenth of its relation files`, async () => {
    // One row fills a page, so the data needs little WAL
    await must(`new_site 'ANY 1 (n1, n2, n3)'; ctl 7001 start
      sql 7001 "set synchronous_commit = local;
        create table big (id int primary key, n int, pad text) with (fillfactor = 10);
        insert into big select id, 0, repeat('x', 450)
          from generate_series(1, ${LARGE_MB * 128}) id"
      sql 7001 'vacuum freeze big'; ctl 7001 stop
      for n in 2 3; do
        mv $(dir 700$n)/postgresql.conf /tmp/conf; rm -r $(dir 700$n); cp -a $data $(dir 700$n)
        mv /tmp/conf $(dir 700$n)/postgresql.conf; owner touch $(dir 700$n)/standby.signal
      done`);
    const answer = await must(`replicate; write 1 a
      sql 7001 'update big set n = 1 where id % 500 = 0'; connect 1 2 3; diverge
      sql 7001 'set synchronous_commit = local; update big set n = 2 where id % 300 = 0'
      crash 1; fail_over 1; sql 700$new 'update big set n = n + 10 where id % 700 = 0'
      began=$EPOCHREALTIME; come_back 1; echo "seconds: $began $EPOCHREALTIME"
      sed -n 's/^Rewound it, and copied/copied:/p' /run/*7001.lock.log
      echo relations: $(du -sm $data/base | cut -f 1)
      for n in 1 $new; do sql 700$n 'select count(*), sum(id::bigint * n) from big'; done |
        uniq | wc -l`);
    const [, began, ended, copiedMb, relationsMb] =
      /seconds: (\S+) (\S+)\ncopied: (\d+) MB\nrelations: (\d+)/.exec(answer)!.map(Number);
    const seconds = (ended! - began!).toFixed(1);
    process.stdout.write(
      `Copied ${copiedMb} MB, WAL included, for ${relationsMb} MB in ${seconds} s\n`,
    );
    expect(answer).toMatch(/^rows: a b\nkept: rewound\n.*\n1$/s);
    expect(relationsMb).toBeGreaterThanOrEqual(LARGE_MB);
    expect(copiedMb).toBeLessThan(relationsMb! / 10);
  });
});
