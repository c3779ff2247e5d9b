/** Finds Debian's gRPC for Python, installed or unpacked from its package into `.cache`. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { reasonOf } from "@quorate/core";
import { unpackDebianPackage } from "@quorate/fixtures/debian-package";
import { installation } from "@quorate/fixtures/installation";

/**
 * Returns the environment variables that Python needs to import gRPC. If gRPC is unavailable,
 * prints the reason to stderr and returns null.
 */
export async function findPythonGrpc(): Promise<Readonly<Record<string, string>> | null> {
  const test = ["-c", "import grpc, google.protobuf"];
  if (spawnSync("/usr/bin/python3", test).status === 0) return {};
  const home = join(installation.cacheDir, "debian", "python3-grpcio");
  try {
    if (!existsSync(home)) {
      await unpackDebianPackage("python3-grpcio", home, { withDependencies: true });
    }
  } catch (error) {
    process.stderr.write(`Skipping tests: no Debian package python3-grpcio: ${reasonOf(error)}\n`);
    return null;
  }
  const machine = process.arch === "arm64" ? "aarch64" : "x86_64";
  return {
    PYTHONPATH: join(home, "usr", "lib", "python3", "dist-packages"),
    LD_LIBRARY_PATH: join(home, "usr", "lib", `${machine}-linux-gnu`),
  };
}
