/**
 * The statements with which PostgreSQL reports its own set-up, and their answers. The answers have
 * passwords, and come from an untrusted account.
 */
import { type Shaped, readShaped } from "@quorate/health";

const SHAPE = {
  /** The lines of the settings files as they are now, in the order in which they apply. */
  lines: [
    {
      name: { orNull: "string" },
      value: { orNull: "string" },
      file: { orNull: "string" },
      line: { orNull: "number" },
      error: { orNull: "string" },
    },
  ],
  settings: [
    {
      name: "string",
      value: { orNull: "string" },
      initial: { orNull: "string" },
      source: "string",
      pending: "boolean",
    },
  ],
  server: {
    libraryDirectory: "string",
    walBytes: "number",
    hasRaisedLimits: "boolean",
    rolesWithPassword: ["string"],
    agent: { user: "string", address: { orNull: "string" } },
    standbys: [{ name: "string", user: "string", address: { orNull: "string" } }],
  },
  /** Null if the file cannot be read. A line without a type has an error. */
  rules: {
    orNull: [
      {
        line: "number",
        type: { orNull: "string" },
        databases: { orNull: ["string"] },
        users: { orNull: ["string"] },
        address: { orNull: "string" },
        netmask: { orNull: "string" },
        method: { orNull: "string" },
        options: { orNull: ["string"] },
      },
    ],
  },
} as const;

export type Catalog = Shaped<typeof SHAPE>;

/**
 * Each prints one line, and fails by itself. Reading pg_file_settings updates `pending_restart` in
 * the session, even before a reload, so it comes first.
 */
export const CATALOG_STATEMENTS: readonly string[] = [
  listOf(
    "lines",
    `select lower(name) as name, setting as value, sourcefile as file, sourceline as line, error
      from pg_file_settings order by seqno`,
  ),
  listOf(
    "settings",
    `select lower(name) as name, setting as value, boot_val as initial, source,
      pending_restart as pending from pg_settings`,
  ),
  `select jsonb_build_object('server', jsonb_build_object(
    'libraryDirectory', (select setting from pg_config where name = 'PKGLIBDIR'),
    'walBytes', (select coalesce(sum(size), 0) from pg_ls_waldir()),
    'hasRaisedLimits', current_setting('quorate.has_raised_limits', true) = 'on',
    'rolesWithPassword', array(select rolname from pg_authid
      where rolpassword is not null and (rolreplication or rolsuper)),
    'agent', jsonb_build_object('user', session_user, 'address', host(inet_client_addr())),
    'standbys', array(select jsonb_build_object('name', application_name, 'user', usename,
      'address', host(client_addr)) from pg_stat_replication
      where state in ('streaming', 'catchup') and usename is not null)))`,
  listOf(
    "rules",
    `select coalesce(line_number, 0) as line, type, database as databases, user_name as users,
      address, netmask, auth_method as method, options from pg_hba_file_rules`,
  ),
];

/** Returns null unless the output has all parts. */
export function parseCatalog(output: string): Catalog | null {
  try {
    const lines = output.split("\n").filter((line) => line.startsWith("{"));
    const parts: object = Object.assign({}, ...lines.map((line) => JSON.parse(line)));
    return "lines" in parts && "settings" in parts ? (readShaped(SHAPE, parts) as Catalog) : null;
  } catch {
    return null;
  }
}

function listOf(name: string, query: string): string {
  return `select jsonb_build_object('${name}', array(select to_jsonb(one) from (${query}) one))`;
}
