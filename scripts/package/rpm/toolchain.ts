/** The compiler and the libraries of RHEL 8, as conda-forge packages them: GCC 8.5, glibc 2.28. */
import { join } from "node:path";
import { condaEnvironment } from "../conda-environment.ts";

const PACKAGES = ["sysroot_linux-64=2.28", "gxx_impl_linux-64=8.5"];
const TARGET = "x86_64-conda-linux-gnu";

export interface Toolchain {
  readonly cc: string;
  readonly cxx: string;
  /** The directory with glibc 2.28 and its loader. */
  readonly glibc: string;
  /** The directory with the libstdc++, libgcc and libatomic of GCC 8.5. */
  readonly gccLibraries: string;
}

/** Returns the toolchain's paths, and installs it in the cache on first use. */
export function rhel8Toolchain(): Toolchain {
  const prefix = condaEnvironment("rpm/toolchain", PACKAGES);
  return {
    cc: join(prefix, "bin", `${TARGET}-gcc`),
    cxx: join(prefix, "bin", `${TARGET}-g++`),
    glibc: join(prefix, TARGET, "sysroot", "lib64"),
    gccLibraries: join(prefix, TARGET, "lib"),
  };
}
