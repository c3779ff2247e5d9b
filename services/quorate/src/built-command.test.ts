/**
 * Runs the bundled CLI as a process against a real gRPC server. The bundle and the packages that it
 * loads each have their own copy of every shared class. Tests that run from source cannot detect
 * bugs caused by these copies.
 */
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { emptyCib, serializeCib } from "@quorate/cib";
import { QuorateError } from "@quorate/core";
import { type RpcServer, createLogger, rpcHandler, serveRpc } from "@quorate/runtime";
import { CibServiceService, InspectServiceService, PolicyServiceService } from "@quorate/wire";
import { afterAll, beforeAll, expect, test } from "vitest";

const PROGRAM = join(import.meta.dirname, "..", "dist", "quorate.js");
const log = createLogger({ service: "test", node: "test", level: "fatal" });
const version = { adminEpoch: 0, epoch: 0, numUpdates: 0 };

let directory = "";
let server: RpcServer;
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "quorate-built-"));
  writeFileSync(join(directory, "cib.xml"), serializeCib(emptyCib()));
  const failing = (error: QuorateError) => rpcHandler(() => Promise.reject(error), log);
  const cib = {
    query: rpcHandler(({ section }: { readonly section: number }) => {
      if (section > 1) throw new QuorateError("QUORATE_NOT_FOUND", "the CIB has no section alerts");
      return { xml: serializeCib(emptyCib()), version, dc: "n1", haveQuorum: true };
    }, log),
    apply: failing(new QuorateError("QUORATE_CIB_STALE", "the document is older")),
    verify: failing(new QuorateError("QUORATE_OVERLOADED", "full")),
  };
  const notFound = failing(new QuorateError("QUORATE_NOT_FOUND", "no resource nosuch"));
  const policy = {
    status: rpcHandler(() => new Promise<never>(() => {}), log), // never answers
    why: notFound,
    cleanup: rpcHandler(() => Promise.reject(new TypeError("a defect of the server")), log),
  };
  const services = [
    { definition: CibServiceService, implementation: cib },
    { definition: PolicyServiceService, implementation: policy },
    { definition: InspectServiceService, implementation: { explain: notFound } },
  ];
  server = await serveRpc({
    addresses: [`unix:${join(directory, "s")}`],
    services: services as unknown as Parameters<typeof serveRpc>[0]["services"],
    log,
  });
});
afterAll(async () => {
  await server?.close(0);
  rmSync(directory, { recursive: true, force: true });
});

interface Ended {
  readonly exit: number;
  readonly out: string;
  readonly errors: string;
}

function quorate(args: readonly string[]): Promise<Ended> {
  return shell(`"${process.execPath}" "${PROGRAM}" "$@"`, args);
}

/** Runs a shell script with `args` as its "$@". */
function shell(script: string, args: readonly string[]): Promise<Ended> {
  const env = {
    PATH: process.env["PATH"],
    TMPDIR: directory,
    QUORATE_SOCKET: join(directory, "s"),
  };
  return new Promise((resolve) => {
    const child = execFile(
      "sh",
      ["-c", script, "sh", ...args],
      { cwd: directory, env },
      (_, out, errors) => {
        resolve({ exit: child.exitCode ?? -1, out, errors });
      },
    );
  });
}

test.each([
  {
    args: ["cib", "query", "--section", "alerts"],
    exit: 105,
    code: "QUORATE_NOT_FOUND",
    says: "the CIB has no section alerts",
  },
  {
    args: ["cib", "replace", "cib.xml"],
    exit: 1,
    code: "QUORATE_CIB_STALE",
    says: "the document is older",
  },
  { args: ["status"], exit: 124, code: "QUORATE_TIMEOUT", says: "status: no answer within 5 s" },
  {
    args: ["resource", "cleanup", "a"],
    exit: 65,
    code: "QUORATE_WIRE_INVALID",
    says: "cleanup: INTERNAL: internal error",
  },
  {
    args: ["--connect", "unix:/nowhere/s", "status"],
    exit: 102,
    code: "QUORATE_DISCONNECTED",
    says: "status: no connection: connect ENOENT /nowhere/s",
  },
])("$args fails with $code and an explanation", async ({ args, exit, code, says }) => {
  const ended = await quorate(args);
  expect(ended.errors).toMatch(/^quorate: .+\n.{20,}\n\(QUORATE_[A-Z_]+\)\n$/);
  // The message includes the elapsed time, which is longer on a busy machine
  const errors = ended.errors.replace(/within \d+\.\d s\n/, "within 5 s\n");
  expect(errors).toContain(`quorate: ${says}\n`);
  expect(ended.errors).toContain(`(${code})\n`);
  expect([ended.exit, ended.out]).toStrictEqual([exit, ""]);
});

test("acts as a Pacemaker tool when invoked through a symlink of that name", async () => {
  const link = join(directory, "cibadmin");
  symlinkSync(PROGRAM, link);
  const cibadmin = (...args: string[]): Promise<Ended> =>
    shell(`"${process.execPath}" "${link}" "$@"`, args);
  expect(await cibadmin("-Q", "-l")).toStrictEqual({
    exit: 0,
    out: expect.stringMatching(/^<cib .*>\n {2}<configuration>/),
    errors: "",
  });
  const stale = await cibadmin("-R", "-x", "cib.xml");
  expect(stale.errors).toMatch(/^cibadmin: the document is older\n.+\n\(QUORATE_CIB_STALE\)\n$/);
  expect(stale.exit).toBe(103);
});

test("why exits with 105 for a resource that neither the CIB nor the history has", async () => {
  const errors = expect.stringMatching(/^quorate: .*nosuch\n.*list.*\n\(QUORATE_NOT_FOUND\)\n$/);
  expect(await quorate(["why", "nosuch"])).toMatchObject({ exit: 105, errors });
});

test("reports a full disk on standard output in one line", async () => {
  const ended = await shell(`"${process.execPath}" "${PROGRAM}" "$@" >/dev/full`, ["cib", "query"]);
  const why = "ENOSPC: no space left on device, write";
  const errors = `quorate: the output cannot be written: ${why}\n(QUORATE_CANNOT_WRITE)\n`;
  expect(ended).toStrictEqual({ exit: 73, out: "", errors });
});

test("reports an internal error in one line and saves the details to a private file", async () => {
  const sabotage = `data:text/javascript,JSON.stringify=()=>{throw new TypeError("no such thing")}`;
  const ended = await shell(`"${process.execPath}" --import '${sabotage}' "${PROGRAM}" "$@"`, [
    "simulate",
    "-x",
    "cib.xml",
    "--output-as",
    "json",
  ]);
  const file = join(directory, `quorate-error-${process.getuid?.()}.txt`);
  const line =
    "quorate: internal error: no such thing. This is a bug in quorate, not an error in your input. " +
    `The details are in ${file} (QUORATE_DEFECT)\n`;
  expect(ended).toStrictEqual({ exit: 1, out: "", errors: line });
  expect(readFileSync(file, "utf8")).toMatch(/TypeError: no such thing\n +at /);
  expect(statSync(file).mode & 0o777).toBe(0o600);
});
