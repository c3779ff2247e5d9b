/** Tries new settings and access rules on an empty server, and has the real one reload them. */
import { totalmem } from "node:os";
import { type Candidate, type Questions, type Reloaded, type Server } from "@quorate/database";
import { bytesText } from "@quorate/health";
import type { Account } from "../account.ts";
import {
  LOG_TO_OUTPUT,
  commandLineOf,
  complaintIn,
  localServer,
  sqlText,
} from "../local-server.ts";
import { writeFile } from "../owned-files.ts";

const PAGE_BYTES = 8_192;
/** Arguments: the scratch directory, bindir, and the real configuration and data directories. */
const PREPARE = `cp -R "$2/." "$0/config"
  "$1/initdb" --no-sync --auth=peer --locale=C --encoding=UTF8 --wal-segsize=1 "$0/data" >/dev/null
  for file in "$3"/*.crt "$3"/*.key "$3"/*.pem; do [ ! -e "$file" ] || ln -s "$file" "$0/data"; done`;

/**
 * `postgres -C` alone would read no access rules, load no library or certificate, and compare no
 * limits. The empty server shares no path, port or archive with the real one.
 */
export async function trySettings(
  owner: Account,
  server: Server,
  files: readonly Candidate[],
): Promise<string | null> {
  const { bindir, dataDirectory, startOptions } = server;
  const real = server.configDirectory!;
  const scratch = (await owner.must(["mktemp", "-d", "/tmp/quorate-trial-XXXXXX"])).trimEnd();
  const [config, data] = [`${scratch}/config`, `${scratch}/data`];
  const control = [`${bindir}/pg_ctl`, "-s", "-D", data];
  try {
    await owner.must(["sh", "-ec", PREPARE, scratch, bindir, real, dataDirectory]);
    for (const { path, text } of files)
      await writeFile(owner, { path: path.replace(real, config), text, umask: "077" });
    const hasRules = files.some(({ path }) => path.endsWith("/pg_hba.conf"));
    const options = [
      commandLineOf({ config_file: `${config}/postgresql.conf` }),
      startOptions.replaceAll(real, config),
      commandLineOf({
        ...LOG_TO_OUTPUT,
        ...(hasRules && { hba_file: `${config}/pg_hba.conf` }),
        data_directory: data,
        external_pid_file: `${scratch}/pid`,
        unix_socket_directories: scratch,
        listen_addresses: "",
        archive_mode: "off",
      }),
    ].join(" ");
    const small = commandLineOf({ shared_buffers: "16MB", huge_pages: "off" });
    const start = [...control, "-l", `${scratch}/log`, "-o", `${options} ${small}`, "-t", "30"];
    if ((await owner.run([...start, "start"])).code !== 0) {
      const log = await owner.must(["tail", "-n", "40", `${scratch}/log`]);
      return complaintIn(log).replaceAll(config, real);
    }
    const tried = localServer(owner, { ...server, pgdata: data, startOptions: options });
    const bytes = Number(await tried.configured("shared_buffers")) * PAGE_BYTES;
    return bytes < totalmem()
      ? null
      : `shared_buffers exceeds the memory, ${bytesText(totalmem())}`;
  } finally {
    await owner.run([...control, "-m", "immediate", "stop"]);
    await owner.run(["rm", "-rf", scratch]);
  }
}

export async function reloadSettings(
  owner: Account,
  { server, file, names }: Parameters<Questions["reload"]>[0],
): Promise<Reloaded> {
  const local = localServer(owner, server);
  if (!(await local.isRunning())) return { isRunning: false, pendingRestart: [], overridden: [] };
  const before = await local.query("select pg_conf_load_time()");
  await local.reload();
  // This session reads the files again between two statements, if it has not done so at its start
  const found = await local.queryJson<Omit<Reloaded, "isRunning">>(`
    select pg_sleep(0.2) where pg_conf_load_time() = ${sqlText(before)} \\g /dev/null
    select json_build_object(
      'pendingRestart', array(select name from pg_settings
        where pending_restart and name !~ '^recovery_target' order by 1),
      'overridden', array(select json_build_object('name', name, 'file', sourcefile)
        from (select distinct on (1) lower(name) as name, sourcefile from pg_file_settings
          order by 1, seqno desc) last
        where name = any (array[${names.map(sqlText).join(", ")}]::text[])
          and sourcefile <> ${sqlText(file)}))`);
  return { isRunning: true, ...found };
}
