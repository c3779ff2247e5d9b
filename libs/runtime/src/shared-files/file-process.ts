/**
 * The child process of file-access.ts. It is an entry point, and imports only this folder and
 * Node.js's own modules, so that it starts quickly. It is synchronous, because it changes its user.
 */
import { getSystemErrorMap } from "node:util";
import { FILE_OPERATIONS, type FileOperations } from "./file-operations.ts";
import { FileFailure } from "./file-failure.ts";

export interface FileRequest {
  readonly operation: keyof FileOperations;
  readonly argument: unknown;
}

export type FileReply = { readonly value: unknown } | { readonly why: string };

process.title = "quorate-file-io";
process.on("message", (request: FileRequest) => process.send?.(perform(request)));
// Signals for the whole unit must not end this process before its parent
for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"]) process.on(signal, () => {});

function perform({ operation, argument }: FileRequest): FileReply {
  try {
    return { value: FILE_OPERATIONS[operation](argument as never) };
  } catch (error) {
    if (error instanceof FileFailure) return { why: error.message };
    // The message of a system error has a path under /proc, which tells the user nothing
    const { errno = 0, message, account } = error as NodeJS.ErrnoException & { account?: string };
    const text = getSystemErrorMap().get(errno)?.[1] ?? message;
    return { why: account === undefined ? text : `${text} for ${account}, who owns its directory` };
  }
}
