/**
 * Connects to the local policy-engine. Uses the main socket if the user may open it. Otherwise uses
 * a second socket that all users may open; there the caller proves its identity by creating a
 * directory, whose owner the server checks.
 */
import { constants } from "node:fs";
import { access, chmod, mkdir, rmdir, stat } from "node:fs/promises";
import { basename, dirname, isAbsolute, join } from "node:path";
import { QuorateError } from "@quorate/core";
import { type RpcProof, createRpcClient, unaryCall } from "@quorate/runtime/rpc";
import { LoginServiceClient } from "@quorate/wire";
import { type QuorateClient, connectClient } from "./client.ts";

const CONTROL_SOCKET = "control.sock";
const ASK_MS = 5_000;
const FOLDER = /^quorate-[0-9a-f]{32}$/;
const FOLDER_MODE = 0o700;

/**
 * Connects as the current OS user. `address` has the same format as in `connectClient`. If no
 * socket can be opened, the error is reported by the client's first call.
 */
export async function connectAsOwnUser(address: string): Promise<QuorateClient> {
  const socket = address.startsWith("unix:")
    ? await publicSocket(address.slice("unix:".length))
    : null;
  if (socket === null) return connectClient({ address });
  const control = `unix:${socket}`;
  let known: Promise<string> | null = null;
  const proof: RpcProof = {
    get: () => (known ??= proveOwner(control, socket)),
    forget: () => {
      known = null;
    },
  };
  await proof.get();
  return connectClient({ address: control, proof });
}

/** Returns the path of the socket for all users, or null if the main socket should be used. */
async function publicSocket(main: string): Promise<string | null> {
  try {
    await access(main, constants.R_OK | constants.W_OK);
    return null;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EACCES") return null;
  }
  const control = join(dirname(main), CONTROL_SOCKET);
  return access(control, constants.R_OK | constants.W_OK).then(
    () => control,
    () => null,
  );
}

async function proveOwner(address: string, socket: string): Promise<string> {
  await requireTrustedOwner(socket);
  const client = createRpcClient(LoginServiceClient, address);
  try {
    const { folder, proof } = await unaryCall(client, "askOwner", {}, ASK_MS);
    if (!isAbsolute(folder) || !FOLDER.test(basename(folder))) {
      throw new QuorateError(
        "QUORATE_WIRE_INVALID",
        `${address} requested a directory with an unexpected name`,
      );
    }
    await mkdir(folder, { mode: FOLDER_MODE });
    try {
      await chmod(folder, FOLDER_MODE); // regardless of the umask
      await unaryCall(client, "proveOwner", { proof }, 2 * ASK_MS);
    } finally {
      await rmdir(folder).catch(() => undefined); // the server may have removed it
    }
    return proof;
  } finally {
    client.close();
  }
}

/**
 * Checks the socket's owner, because a rogue server could relay the caller's proof of identity and
 * act as this user.
 */
async function requireTrustedOwner(socket: string): Promise<void> {
  const { uid } = await stat(socket);
  if (uid === 0 || uid === process.getuid?.()) return;
  const message = `${socket} is owned by neither root nor you, so nothing was sent to it`;
  throw new QuorateError("QUORATE_UNSAFE", message);
}
