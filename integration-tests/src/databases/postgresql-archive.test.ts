/** The WAL that a stopped PostgreSQL server has not archived. */
import { afterAll, beforeAll, describe, expect, onTestFailed, test } from "vitest";
import { HAS_MACHINES } from "../systemd/machines/systemd-machines.ts";
import { FAKE_TOOLS, TRIO } from "./postgresql-trio.ts";
import { type ServerSandbox, startServerSandbox } from "./server-sandbox.ts";

const ARCHIVE = String.raw`
export OCF_RESKEY_archive_wait=1
kept=$(dir 7001).unarchived
# archive_with COMMAND: the archive works once /tmp/archive/up exists
archive_with() {
  rm -rf /tmp/archive /tmp/original; install -d -o postgres /tmp/archive /tmp/original
  append archive_mode=on "archive_command='test -e /tmp/archive/up && $1'" wal_keep_size=0
}
COPY='test ! -e /tmp/archive/%f && cp %p /tmp/archive/%f && echo %f >>/tmp/archive/order'
fill() {
  for row in $(seq $2); do write $1 $row; sql 700$1 'select pg_switch_wal()'; done >/dev/null
}
# Completes that many segments on n1, and remembers all files that wait for the archive.
backlog() {
  fill 1 $1; write 1 last
  for file in $(dir 7001)/pg_wal/archive_status/*.ready; do
    cp $(dir 7001)/pg_wal/$(basename $file .ready) /tmp/original
  done
}
within() { for try in $(seq 300); do ! eval "$1" || return 0; sleep 0.1; done; echo "never: $1"; false; }
drain() { touch /tmp/archive/up; within '! grep -qs pending $cib/n1.db-archive'; }
lacking() { for file in $(ls /tmp/original); do cmp -s /tmp/{original,archive}/$file || echo $file; done; }
`;

let sandbox: ServerSandbox;
const must = (script: string): Promise<string> => sandbox.must(script);

async function prepare(command = "$COPY"): Promise<void> {
  onTestFailed(async () => {
    const script = "tail -n 30 /tmp/agent.log $kept/log; ls -R $kept; lacking; grep '' $cib/*";
    process.stdout.write((await sandbox.run(`set +e; ${script}`)).text);
  });
  await must(`prepare 'ANY 1 (n1, n2, n3)'; archive_with "${command}"`);
}

describe.runIf(HAS_MACHINES)("the PostgreSQL agent", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    sandbox = await startServerSandbox(TRIO + ARCHIVE);
    await must(FAKE_TOOLS);
  });
  afterAll(() => sandbox?.remove());

  test("archives what a stop has left, in order, while the server stays stopped", async () => {
    await prepare();
    await must("replicate; backlog 3; stop 1; within 'grep -qs pending $cib/n1.db-archive'");
    await must("echo 1005 >$cib/n2.score; elect; route 2 1; drain");
    expect(await must("lacking")).toBe("");
    const order = await must("grep ^00000002 /tmp/archive/order | grep -v partial");
    const [history, ...segments] = order.split("\n");
    expect([history, segments]).toEqual(["00000002.history", segments.toSorted()]);
  });

  test.each([2, 8])("keeps %i segments of a crashed primary from being recycled", async (count) => {
    await prepare();
    // The power cut has lost the last status file
    await must(`replicate; backlog ${count}; connect 1 2 3; crash 1
      touch $(dir 7001)/postmaster.pid; rm $(ls $(dir 7001)/pg_wal/archive_status/*[0-9A-F].ready | tail -1)
      start 1; echo 1005 >$cib/n2.score; echo 0 >$cib/n1.score; elect; connect 2 1 3
      for round in 1 2 3; do
        fill 2 6; sql 7002 checkpoint; connect 2 1; sql 7001 checkpoint
      done`);
    expect(await must("ls $(dir 7001)/pg_wal | grep -c '^00000002.\\{16\\}$' || true")).toBe("0");
    expect(await must("drain; lacking")).toBe("");
  });

  test("archives no segment that the successor's history lacks", async () => {
    await prepare();
    await must(`replicate; backlog 2; connect 1 2 3; cut_off 2; cut_off 3
      sql 7001 'select pg_walfile_name(pg_current_wal_lsn())' >/tmp/fork
      for row in 1 2; do sql 7001 "select pg_logical_emit_message(false, '', ''), pg_switch_wal()"; done
      stop 1; test -e $kept/$(cat /tmp/fork); within 'grep -qs pending $cib/n1.db-archive'
      echo 1005 >$cib/n2.score; elect; route 2 1; drain`);
    expect(await must("lacking; ls /tmp/archive | grep -x $(cat /tmp/fork) || true")).toBe("");
  });

  test("reports a gap beyond the limit of space, also after a reboot", async () => {
    await prepare();
    const state = "monitor 1; cat $cib/n1.db-archive || true";
    await must("export OCF_RESKEY_archive_space=3; replicate; backlog 5; stop 1; start 1");
    expect(await must("du -sb $kept | cut -f 1").then(Number)).toBeLessThan(3 << 20);
    expect(await must(`rm $cib/n1.db-archive; ${state}`)).toMatch(/^gap:00000002[0-9A-F]{16}$/);
    expect(await must(`rm $kept/gap; ${state}`)).toMatch(/^pending:/);
  });

  test("leaves copies, not links, before the data is replaced", async () => {
    await prepare();
    await must(`replicate; backlog 6; stop 1; agent 1 keep_unarchived_wal
      for file in $(dir 7001)/pg_wal/0*; do : >$file; done`);
    expect(await must("for file in /tmp/original/*; do cmp $file $kept/${file##*/}; done")).toBe(
      "",
    );
  });

  test("returns the files to a primary that has an archive_library", async () => {
    await prepare();
    await must(`append "archive_library='basic_archive'" "archive_command=''" \
      "basic_archive.archive_directory='/tmp/archive'"; chmod 500 /tmp/archive
      replicate; backlog 2; stop 1; start 1; elect; monitor 1; chmod 700 /tmp/archive; drain
      connect 1 2; fill 1 1`);
    // A promotion adds a comment to the history file
    await must(`rm /tmp/original/*.history; within '[ -z "$(lacking)" ]'`);
    expect(await must("ls /tmp/archive")).toContain("00000002.history");
  });

  test.each(["n", "y"])("works with pgBackRest and archive-async=%s", async (isAsync) => {
    await prepare("pgbackrest --stanza=db archive-push %p");
    await must(`printf '%s\\n' [global] {repo1,spool,lock,log}-path=/tmp/archive/ compress-type=none \
        archive-async=${isAsync} [db] pg1-path=$(dir 7001) pg1-port=7001 |
        sed -E 's,^(.*)-path=/tmp/archive/$,&\\1,' >/etc/pgbackrest.conf
      chmod 644 /etc/pgbackrest.conf; install -d -o postgres /tmp/archive/log
      replicate; runuser -u postgres -- pgbackrest --stanza=db stanza-create; backlog 2; stop 1
      within 'grep -qs pending $cib/n1.db-archive'; elect
      route $(favourite) 1; drain`);
    const compare = `for file in /tmp/original/????????????????????????; do
      cmp $file /tmp/archive/repo1/archive/db/*/*/$(basename $file)-*; done`;
    expect(await must(compare)).toBe("");
  });
});
