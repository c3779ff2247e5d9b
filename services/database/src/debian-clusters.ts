/** Lists, starts and stops the servers that Debian's postgresql-common manages. */
import { existsSync } from "node:fs";
import { type DebianCluster, LOCAL, debianServer } from "@quorate/database";
import { CHECKPOINT_MS, localServer } from "./local-server.ts";
import type { Accounts } from "./owned-files.ts";

/** PostgreSQL numbers all objects that initdb has not made from here on. */
const FIRST_USER_OID = 16_384;
const LISTED = /^(\d+) +([\w.-]+) +(\d+) +(\S+) +(\S+) +(\S+) /;
const USER_OBJECTS = ["pg_authid", "pg_class", "pg_proc", "pg_type", "pg_largeobject_metadata"]
  .map((catalog) => `select from ${catalog} where oid >= ${FIRST_USER_OID}`)
  .join(" union all ");

/** `name` selects one server. */
export async function listClusters(
  accounts: Accounts,
  name?: string,
): Promise<readonly DebianCluster[]> {
  const lines = (await accounts.owner.must(["pg_lsclusters", "--no-header"])).split("\n");
  const clusters = lines.flatMap((line) => {
    const [, version, cluster, port, status = "", owner = "", data = ""] = LISTED.exec(line) ?? [];
    const found = { name: `${version}/${cluster}`, port: Number(port), owner, dataDirectory: data };
    const isWanted = version !== undefined && (name ?? found.name) === found.name;
    return isWanted ? { ...found, isRunning: status.startsWith("online") } : [];
  });
  return Promise.all(
    clusters.map(async (one) => ({
      ...one,
      startMode: await startModeOf(accounts, one.name),
      isEmpty: await isEmpty(accounts, one),
    })),
  );
}

/** A server may run in its unit, or may have been started without systemd. */
export async function controlCluster(
  accounts: Accounts,
  name: string,
  action: "start" | "stop",
): Promise<void> {
  const { root, owner } = accounts;
  const [version = "", cluster = ""] = name.split("/");
  const options = { timeoutMs: CHECKPOINT_MS };
  const unit = `postgresql@${version}-${cluster}.service`;
  if (existsSync("/run/systemd/system")) await root.must(["systemctl", "stop", unit], options);
  if (action === "start") await root.must(["pg_ctlcluster", version, cluster, action], options);
  else if ((await owner.run(["pg_ctlcluster", version, cluster, "status"])).code === 0)
    await owner.must(["pg_ctlcluster", "-m", "fast", version, cluster, action], options);
}

async function startModeOf({ owner }: Accounts, name: string): Promise<string> {
  const file = `${debianServer(name, 0).configDirectory}/${LOCAL.startMode}`;
  const { stdout } = await owner.run(["head", "-c", "4096", file]);
  return /^\s*(auto|manual|disabled)\b/m.exec(stdout)?.[1] ?? "auto";
}

/** Unknown is not empty. Only a running server can tell of objects that have no files. */
async function isEmpty(
  { owner }: Accounts,
  { name, port, dataDirectory, isRunning }: Omit<DebianCluster, "startMode" | "isEmpty">,
): Promise<boolean> {
  const script = `cd "$0"; [ ! -e standby.signal ]; [ ! -e recovery.signal ]
    find base pg_tblspc -mindepth 1 -maxdepth 2 -name '[0-9][0-9][0-9][0-9][0-9]*' -printf '%f\\n'`;
  const { code, stdout } = await owner.run(["sh", "-ec", script, dataDirectory]);
  const isUsers = (file: string): boolean => Number.parseInt(file) >= FIRST_USER_OID;
  if (code !== 0 || stdout.split("\n").some(isUsers)) return false;
  if (!isRunning) return true;
  const server = localServer(owner, debianServer(name, port, dataDirectory));
  return (await server.query(`select exists (${USER_OBJECTS})`).catch(() => "t")) === "f";
}
