/**
 * pcs names a temporary file in `CIB_file`, and afterwards reads the result through a descriptor
 * that it has kept open. It would miss every change if the file were replaced by a new one.
 */
import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";

/** True if the process that called this command has the file open. */
export async function isOpenInParent(
  path: string,
  parent: number = process.ppid,
): Promise<boolean> {
  const folder = `/proc/${parent}/fd`;
  const names = await readdir(folder).catch(() => []);
  const [own, ...open] = await Promise.all(
    [path, ...names.map((name) => join(folder, name))].map(identityOf),
  );
  return own !== null && open.some((one) => one === own);
}

function identityOf(path: string): Promise<string | null> {
  return stat(path, { bigint: true }).then(
    ({ dev, ino }) => `${dev}:${ino}`,
    () => null,
  );
}
