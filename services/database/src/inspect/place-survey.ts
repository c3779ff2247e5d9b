/** Describes the directories of a server on this node, and their disk. */
import { dirname } from "node:path";
import { LOCAL, type PlaceSurvey, SHARED, type Server } from "@quorate/database";
import { localServer } from "../local-server.ts";
import { type Accounts, isOnlyRoots, nearestExisting, ownedFiles } from "../owned-files.ts";

const INCLUDES_CONF_D = /^\s*include_dir\s*=?\s*'(?:\S*\/)?conf\.d\/?'/m;
/** Prints why the data directory cannot be exchanged for another by a rename. */
const FIXED_LAYOUT = `if [ -L "$0" ]; then echo is a symbolic link
  elif mountpoint -q "$0"; then echo is a mount point
  elif [ -L "$0/pg_wal" ] || mountpoint -q "$0/pg_wal"; then echo has its pg_wal elsewhere
  elif [ -n "$(ls -A "$0/pg_tblspc" 2>/dev/null)" ]; then echo has tablespaces; fi`;

export async function surveyPlace(
  accounts: Accounts,
  server: Server,
  needed: readonly string[],
): Promise<PlaceSurvey> {
  const { owner } = accounts;
  const files = ownedFiles(accounts);
  const { dataDirectory } = server;
  const configDirectory = server.configDirectory ?? dataDirectory;
  const nearest = await nearestExisting(owner, dataDirectory);
  const unreadable = 'for file; do [ -r "$file" ] || echo "$file"; done';
  const [data, control, config, main, unfinished, layoutFault, free, disk, recorded, missing] =
    await Promise.all([
      files.list(dataDirectory),
      localServer(owner, server).readControl(dataDirectory),
      files.list(configDirectory),
      files.read(`${configDirectory}/${SHARED.main}`),
      files.list(`${dataDirectory}.new`),
      layoutFaultOf(accounts, dataDirectory),
      owner.must(["df", "-B1", "--output=avail", nearest]),
      files.diskOf(dataDirectory),
      files.read(`${configDirectory}/${LOCAL.disk}`),
      owner.must(["sh", "-c", unreadable, "sh", ...needed]),
    ]);
  return {
    data,
    system: control?.system ?? null,
    config,
    includesConfD: INCLUDES_CONF_D.test(main ?? ""),
    hasUnfinishedCopy: unfinished !== null,
    layoutFault,
    freeBytes: Number(free.trim().split("\n").at(-1)),
    disk,
    recordedDisk: recorded?.trimEnd() ?? null,
    missingFiles: missing.split("\n").filter((path) => path !== ""),
  };
}

async function layoutFaultOf({ root, owner }: Accounts, data: string): Promise<string | null> {
  const fixed = (await owner.must(["sh", "-c", FIXED_LAYOUT, data])).trim();
  if (fixed !== "") return `${data} ${fixed}, so that a fresh copy could not replace it`;
  const mountPoints = async (table: string): Promise<readonly string[]> =>
    (await root.run(["findmnt", table, "--noheadings", "--list", "-o", "TARGET"])).stdout.split(
      "\n",
    );
  const [wanted, mounted] = await Promise.all([mountPoints("--fstab"), mountPoints("--kernel")]);
  const absent = wanted.find(
    (path) => path !== "" && `${data}/`.startsWith(`${path}/`) && !mounted.includes(path),
  );
  if (absent !== undefined) return `${absent} is in /etc/fstab, but is not mounted. Mount it`;
  const parent = dirname(data);
  const nearest = await nearestExisting(owner, parent);
  const isWritable = (await owner.run(["test", "-w", nearest])).code === 0;
  if (isWritable || (await isOnlyRoots(parent))) return null;
  return `${parent} must exist, and be writable by ${owner.name}, or only by root`;
}
