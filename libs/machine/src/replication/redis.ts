/** Reads the role and the offset of a local Redis, with the socket and password of its agent. */
import { join } from "node:path";
import type { CopyReading } from "@quorate/health";
import type { Inspector } from "../read-only-command-runner.ts";
import {
  CLIENT_ENV,
  NO_LINK,
  type Parameters,
  asUser,
  existingOr,
  fieldsOf,
  isNumber,
  unanswered,
} from "./client-program.ts";

const CONFIG_BYTES_MAX = 1_048_576;
const PASSWORD = /^[ \t]*requirepass[ \t]+(["']?)(.*?)\1[ \t]*$/gm;

export async function readRedis({ call }: Inspector, parameters: Parameters): Promise<CopyReading> {
  const { client_bin: client, rundir, socket_name: name } = parameters;
  const socket = join(rundir || "/var/run/redis", name || "redis.sock");
  const config =
    parameters["config"] || (await existingOr("/etc/redis.conf", "/etc/redis/redis.conf"));
  // The account may own the file, and make it a link
  const reader = asUser(parameters["user"] || "redis", "head", [
    "-c",
    `${CONFIG_BYTES_MAX}`,
    "--",
    config,
  ]);
  const { stdout: text } = await call(...reader, {
    env: CLIENT_ENV,
    outputLimit: CONFIG_BYTES_MAX,
  });
  const password = [...text.matchAll(PASSWORD)].at(-1)?.[2];
  const env = { ...CLIENT_ENV, ...(password && { REDISCLI_AUTH: password }) };
  const args = ["-s", socket, "info", "replication"];
  const result = await call(client || "/usr/bin/redis-cli", args, { env });
  const fields = fieldsOf(result.stdout.split("\n"));
  const { role, master_replid: history = "", master_link_status: link } = fields;
  const isPrimary = role === "master";
  const offset = fields[isPrimary ? "master_repl_offset" : "slave_repl_offset"];
  if (result.code === 0 && isNumber(offset)) {
    const position = { [history]: offset };
    return { kind: "read", isPrimary, position, ...(link !== "up" && { linkFault: NO_LINK }) };
  }
  if (/\b(?:NOAUTH|NOPERM|WRONGPASS)\b/.test(result.stdout + result.stderr))
    return { kind: "unchecked", cause: `${config} has no requirepass that Redis accepts` };
  return unanswered("redis-cli", result);
}
