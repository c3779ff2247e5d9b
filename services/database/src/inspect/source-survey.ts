/** Describes a running server that is to be copied. */
import { resolve } from "node:path";
import { SURVEYED_SETTINGS, type Server, type SourceSurvey, isSharedName } from "@quorate/database";
import { localServer, sqlText } from "../local-server.ts";
import type { Accounts } from "../owned-files.ts";

const SURVEY = `select json_build_object(
  'isInRecovery', pg_is_in_recovery(),
  'bytes', (select sum(pg_database_size(oid)) from pg_database),
  'settings', (select json_object_agg(name, json_build_object(
      'value', case when name = 'primary_conninfo' then '' else setting end,
      'file', coalesce(sourcefile, '')))
    from pg_settings where name in (${SURVEYED_SETTINGS.map(sqlText).join(", ")})),
  'locales', array(select datcollate::text from pg_database
    union select datctype::text from pg_database
    union select setting from pg_settings where name ~ '^lc_'),
  'namedFiles', array(select sourcefile from pg_file_settings where sourcefile is not null
    union select setting from pg_settings where setting <> ''
      and (name = 'ident_file' or name ~ '^ssl_.*_file$' and current_setting('ssl') = 'on')))`;

/** An unlogged table has an empty init fork. That of an index or a sequence has pages. */
const UNLOGGED_ROWS = `find "$0/base" -ignore_readdir_race -name '*_init' -empty |
  while read -r fork; do [ ! -s "\${fork%_init}" ] || echo; done`;

export async function surveySource({ owner }: Accounts, server: Server): Promise<SourceSurvey> {
  const local = localServer(owner, server);
  const { dataDirectory, configDirectory } = server;
  const foreign = ["-maxdepth", "2", "!", "-type", "d", "(", "-type", "l", "-o", "!", "-user"];
  const [found, control, names, unlogged] = await Promise.all([
    local.queryJson<Omit<SourceSurvey, "system" | "foreignFiles" | "hasUnloggedRows">>(SURVEY),
    local.readControl(dataDirectory),
    owner.must(["find", configDirectory!, ...foreign, owner.name, ")", "-printf", "%P\\n"]),
    owner.must(["sh", "-ec", UNLOGGED_ROWS, dataDirectory]),
  ]);
  if (control === null) throw new Error(`${dataDirectory} has no readable control file`);
  const foreignNames = names.split("\n").filter(isSharedName);
  return {
    ...found,
    system: control.system,
    hasUnloggedRows: unlogged !== "",
    namedFiles: found.namedFiles.map((path) => resolve(dataDirectory, path)),
    foreignFiles: foreignNames.map((name) => `${configDirectory}/${name}`),
  };
}
