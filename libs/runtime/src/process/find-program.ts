/** Looks a command up as execvp(3) does, without running it. */
import { accessSync, constants, statSync } from "node:fs";
import { resolve } from "node:path";

export type ProgramLookup =
  | { readonly path: string }
  | { readonly path: null; readonly errorCode: string };

/** `searchPath` has the format of PATH. Relative paths start at `cwd`. */
export function findProgram(command: string, searchPath: string, cwd: string = ""): ProgramLookup {
  let errorCode = "ENOENT";
  for (const folder of command.includes("/") ? [""] : searchPath.split(":")) {
    try {
      const path = resolve(cwd, folder, command);
      accessSync(path, constants.X_OK);
      if (statSync(path).isFile()) return { path };
      errorCode = "EACCES";
    } catch (error) {
      if (errorCode !== "EACCES") errorCode = (error as NodeJS.ErrnoException).code ?? errorCode;
    }
  }
  return { path: null, errorCode };
}
