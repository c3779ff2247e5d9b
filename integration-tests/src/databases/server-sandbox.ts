/** Debian's database servers in an agent sandbox, without a cluster. `deploy` is mounted on /opt. */
import { execFile } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { installation } from "@quorate/fixtures/installation";
import type { Run } from "@quorate/machine";
import { startAgentSandbox } from "../agents/agent-sandbox.ts";
import { images, serverLayers } from "../systemd/machines/images.ts";

export interface ServerSandbox {
  /** Runs a bash script that ends at its first error. `text` has both of its outputs. */
  run(
    script: string,
    timeoutMs?: number,
  ): Promise<{ readonly code: number | null; readonly text: string }>;
  /** Like `run`, but throws if the script fails. */
  must(script: string, timeoutMs?: number): Promise<string>;
  /** Runs a program as a service does, with its own environment and timeout. */
  readonly runProgram: Run;
  remove(): Promise<void>;
}

const DEPLOY_DIR = process.env["QUORATE_TEST_DEPLOY"] ?? join(installation.root, "deploy");

/** Shell functions for PostgreSQL servers, which are named by their ports. 5432 is Debian's own. */
export const POSTGRESQL = String.raw`
export PGVERSION=$(ls /usr/lib/postgresql)
bin=/usr/lib/postgresql/$PGVERSION/bin
main=/var/lib/postgresql/$PGVERSION/main
pg() { local program=$1; shift; runuser -u postgres -- $bin/$program "$@"; }
sql() { pg psql -XqAt -p $1 -c "$2"; }
dir() { if [ $1 = 5432 ]; then echo $main; else echo /var/lib/postgresql/$1; fi; }
ctl() { local port=$1; shift; pg pg_ctl -s -D $(dir $port) -l /tmp/$port.log -o "-p $port" "$@"; }
create() {
  pg initdb -N -A trust --wal-segsize=1 $(dir $1) >/dev/null
  printf 'shared_buffers=2MB\nwal_keep_size=32MB\n' >>$(dir $1)/postgresql.conf
}
standby() { pg pg_basebackup -R -c fast -p $2 -D $(dir $1); ctl $1 start; }
`;

/** `functions` precedes every script. */
export async function startServerSandbox(functions: string): Promise<ServerSandbox> {
  const sandbox = await startAgentSandbox();
  const lower = serverLayers(images()!).join(":");
  await sandbox.shell(`mkdir root upper work
    mount -t overlay -o lowerdir=${lower},upperdir=upper,workdir=work overlay root
    for name in dev proc; do mount --rbind /$name root/$name; done
    mount -t tmpfs tmpfs root/dev/shm
    mount --bind -o ro '${DEPLOY_DIR}' root/opt
    cp -r '${await bundleHelper()}' root/usr/lib/database-helper
    ln -s /usr/lib/database-helper/quorate-database root/usr/bin/ # /opt/../bin
    touch root/usr/lib/database-helper/node
    mount --bind -o ro '${process.execPath}' root/usr/lib/database-helper/node
    chroot root install -d -m 1777 /run/postgresql /run/resource-agents /run/redis /run/mysqld`);
  const run: ServerSandbox["run"] = async (script, timeoutMs) => {
    const shell = ["bash", "-ec", `exec 2>&1\n${functions}\n${script}`];
    const { code, stdout } = await sandbox.run(["chroot", "/run/root", ...shell], {}, timeoutMs);
    return { code, text: stdout.trim() };
  };
  return {
    run,
    runProgram: ({ command, args, ...options }) =>
      sandbox.start({ ...options, command: "chroot", args: ["/run/root", command, ...args] }),
    async must(script, timeoutMs) {
      const { code, text } = await run(script, timeoutMs);
      if (code !== 0) throw new Error(`exit code ${code} from: ${script}\n${text}`);
      return text;
    },
    remove: () => sandbox.remove(),
  };
}

/** Returns a directory with `quorate-database`, bundled from the sources as in the package. */
async function bundleHelper(): Promise<string> {
  const dist = mkdtempSync(join(process.env["QUORATE_TEST_DIR"]!, "database-helper-"));
  const directories = JSON.stringify({ projectDir: installation.root, dist });
  const script = `import { writeServiceBundle } from "./scripts/package/bundles.mjs";
    await writeServiceBundle(${directories}, "main", "services/database/src/main.ts");`;
  const options = { cwd: installation.root };
  await promisify(execFile)(process.execPath, ["--input-type=module", "-e", script], options);
  writeFileSync(join(dist, "package.json"), '{ "type": "module" }');
  const launcher = '#!/bin/sh\ncd /usr/lib/database-helper && exec ./node main.js "$@"\n';
  writeFileSync(join(dist, "quorate-database"), launcher, { mode: 0o755 });
  return dist;
}
