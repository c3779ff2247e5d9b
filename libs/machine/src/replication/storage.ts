/**
 * Measures the disks of a database's copy, and lists the data that its agent has set aside. A
 * process of the database's account does so: that account controls the paths, and a disk can hang.
 */
import { type KeptData, type StorageFacts, isLowOnSpace } from "@quorate/health";
import type { Inspector } from "../read-only-command-runner.ts";
import { asUser } from "./client-program.ts";

export interface StoredCopy {
  readonly user: string;
  readonly directory: string;
  /** How much its WAL may still grow. Null if the server has not said so. */
  readonly walGrowthBytes: number | null;
}

/** The results of the previous reading of one copy. `readStorage` updates them. */
export interface StorageMemory {
  walGrowthBytes: number;
  lowPaths: readonly string[];
  kept: readonly Measured[];
}

interface Measured extends KeptData {
  readonly isFinal: boolean;
}

const SCRIPT = String.raw`shopt -s nullglob
data=$(realpath -m -- "$1")
for path in "$data"{.lost-,.rewound-,/quorate-lost-}*; do echo "kept $path"; done
stat -f -c 'disk %a %b %S %n' -- "$data" "$data"/pg_wa[l] "$data"/pg_tblspc/*
echo end`;
const DISK = /^disk (\d+) (\d+) (\d+) (\/.{0,199})$/gm;
const KEPT = /^kept (\/.{0,149}(?:\.lost|\.rewound|\/quorate-lost)-([\w.-]{1,40}))$/gm;
const KEPT_MAX = 50;
const LIST_MS = 2_000;
const MEASURE_MS = 1_000;

export function emptyStorageMemory(): StorageMemory {
  return { walGrowthBytes: 0, lowPaths: [], kept: [] };
}

/** Returns null if the disks do not answer in time. */
export async function readStorage(
  inspector: Inspector,
  { user, directory, walGrowthBytes }: StoredCopy,
  memory: StorageMemory,
): Promise<StorageFacts | null> {
  const command = asUser(user, "bash", ["--norc", "-c", SCRIPT, "bash", directory]);
  const { stdout } = await inspector.call(...command, { timeoutMs: LIST_MS });
  if (!stdout.endsWith("end\n")) return null;
  memory.walGrowthBytes = walGrowthBytes ?? memory.walGrowthBytes;
  const disks = Array.from(stdout.matchAll(DISK), ([, free, size, unit, path = ""]) => ({
    path,
    freeBytes: Number(free) * Number(unit),
    sizeBytes: Number(size) * Number(unit),
    walGrowthBytes: path.endsWith("/pg_wal") ? memory.walGrowthBytes : 0,
  })).filter(({ sizeBytes }) => sizeBytes > 0);
  const low = disks.filter((disk) => isLowOnSpace(disk, memory.lowPaths.includes(disk.path)));
  memory.lowPaths = low.map(({ path }) => path);
  const paths = [...stdout.matchAll(KEPT)]
    .toSorted((a, b) => (a[2]! < b[2]! ? -1 : 1))
    .slice(0, KEPT_MAX)
    .map(([, path]) => path!);
  memory.kept = await withSizes(inspector, { user, paths }, memory.kept);
  const shares = disks.map(({ freeBytes, sizeBytes }) => freeBytes / sizeBytes);
  return {
    freePercent: shares.length === 0 ? null : Math.floor(100 * Math.min(...shares)),
    lowPath: memory.lowPaths[0] ?? null,
    kept: memory.kept.map(({ path, bytes }) => ({ path, bytes })),
  };
}

/**
 * Kept data does not change once it is complete. So a path is measured until two results in a row
 * are equal, which two timeouts are too.
 */
async function withSizes(
  { call }: Inspector,
  { user, paths }: { readonly user: string; readonly paths: readonly string[] },
  known: readonly Measured[],
): Promise<readonly Measured[]> {
  const previous = (path: string): Measured | undefined => known.find((one) => one.path === path);
  const open = paths.filter((path) => previous(path)?.isFinal !== true);
  if (open.length === 0) return paths.map((path) => previous(path)!);
  const { stdout } = await call(...asUser(user, "du", ["-sk", "--", ...open]), {
    timeoutMs: MEASURE_MS,
  });
  const sizes = new Map(
    Array.from(stdout.matchAll(/^(\d+)\t(.+)$/gm), ([, kib, path]) => [path, Number(kib) * 1024]),
  );
  return paths.map((path) => {
    if (!open.includes(path)) return previous(path)!;
    const bytes = sizes.get(path) ?? null;
    return { path, bytes, isFinal: previous(path)?.bytes === bytes };
  });
}
