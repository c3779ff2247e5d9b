/** Calls functions of the C library through the optional package koffi. */
import { createRequire } from "node:module";

export type CFunction = (...args: (bigint | number | string | Int32Array)[]) => number;

export interface Libc {
  /** @throws Error if the library has no such function. */
  func(prototype: string): CFunction;
  errno(): number;
}

/** Declared here, because koffi may not be installed. */
interface Koffi {
  load(library: null): Pick<Libc, "func">;
  errno(): number;
}

/** @throws Error if koffi is not installed. */
export function loadLibc(): Libc {
  const koffi = createRequire(import.meta.url)("koffi") as Koffi;
  const library = koffi.load(null);
  return { func: (prototype) => library.func(prototype), errno: () => koffi.errno() };
}
