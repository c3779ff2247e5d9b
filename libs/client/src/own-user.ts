/**
 * The way to the policy-engine of this machine: its main socket for those who may open it, else the
 * one for all users, where each proves who he is by a folder that he makes.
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

/** `address`: as for `connectClient`. What cannot be opened at all is told by the first call. */
export async function connectAsOwnUser(address: string): Promise<QuorateClient> {
  const socket = address.startsWith("unix:")
    ? await socketForAll(address.slice("unix:".length))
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

/** Null: the main socket is the one to use. */
async function socketForAll(main: string): Promise<string | null> {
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
  await demandTrust(socket);
  const client = createRpcClient(LoginServiceClient, address);
  try {
    const { folder, proof } = await unaryCall(client, "askOwner", {}, ASK_MS);
    if (!isAbsolute(folder) || !FOLDER.test(basename(folder))) {
      throw new QuorateError(
        "QUORATE_WIRE_INVALID",
        `${address} asks for a folder of another name`,
      );
    }
    await mkdir(folder, { mode: FOLDER_MODE });
    try {
      await chmod(folder, FOLDER_MODE); // whatever the mask of the process is
      await unaryCall(client, "proveOwner", { proof }, 2 * ASK_MS);
    } finally {
      await rmdir(folder).catch(() => undefined); // the server may have done it
    }
    return proof;
  } finally {
    client.close();
  }
}

/** Whoever serves the socket could pass the proof on, and speak with the rights of this user. */
async function demandTrust(socket: string): Promise<void> {
  const { uid } = await stat(socket);
  if (uid === 0 || uid === process.getuid?.()) return;
  const message = `${socket} belongs to neither root nor you: nothing is sent there`;
  throw new QuorateError("QUORATE_UNSAFE", message);
}
