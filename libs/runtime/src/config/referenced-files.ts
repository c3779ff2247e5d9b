/** Lists and validates the files that the configuration names. */
import { X509Certificate, createPrivateKey } from "node:crypto";
import { statSync } from "node:fs";
import { reasonOf } from "@quorate/core";
import { type SinkFile, parseWebhookForm, sinkFiles } from "@quorate/setup";
import { badInputText, isBadInput } from "../files/bad-input.ts";
import { readBytesSync } from "../files/read-bytes.ts";
import { createPacketSeal } from "../keys/packet-hmac.ts";
import type { ConfigPath } from "./config-path.ts";
import type { QuorateConfig } from "./config-schema.ts";

export type ServiceName =
  | "membership"
  | "policy-engine"
  | "executor"
  | "fencing-gateway"
  | "notifier"
  | "watchdog"
  | "node";

type FileKind = "cluster key" | SinkFile["kind"];

export interface NamedFile {
  readonly path: ConfigPath;
  readonly file: string;
  readonly kind: FileKind;
  /**
   * True if the service cannot start without the file. If false, a missing file only disables the
   * feature that uses it.
   */
  readonly needed: boolean;
}

/**
 * Returns the files that the service reads. The combined service `node` reads the files of all
 * services.
 */
export function namedFiles(config: QuorateConfig, service: ServiceName): NamedFile[] {
  const { paths, nats, rpc, notifier } = config;
  const files: NamedFile[] = [];
  const isOneOf = (...names: readonly ServiceName[]): boolean =>
    service === "node" || names.includes(service);
  const add = (
    path: ConfigPath,
    file: string | null | undefined,
    kind: FileKind,
    needed = true,
  ) => {
    if (typeof file === "string") files.push({ path, file, kind, needed });
  };
  const logsInWithKey = config.secure && nats.user === "" && service !== "watchdog";
  if (logsInWithKey || isOneOf("membership", "policy-engine")) {
    add(["paths", "keyFile"], paths.keyFile, "cluster key");
  }
  if (isOneOf("membership", "executor", "watchdog")) add(["paths", "bootId"], paths.bootId, "text");
  add(["nats", "passwordFile"], nats.passwordFile, "secret");
  add(["nats", "tls", "caFile"], nats.tls?.caFile, "certificate", false);
  add(["nats", "tls", "certFile"], nats.tls?.certFile, "certificate", false);
  add(["nats", "tls", "keyFile"], nats.tls?.keyFile, "private key", false);
  if (isOneOf("policy-engine") && rpc.listen !== null) {
    add(["rpc", "tls", "caFile"], rpc.tls?.caFile, "certificate");
    add(["rpc", "tls", "certFile"], rpc.tls?.certFile, "certificate");
    add(["rpc", "tls", "keyFile"], rpc.tls?.keyFile, "private key");
  }
  if (isOneOf("notifier")) {
    for (const { path, file, kind } of sinkFiles(notifier.sinks)) {
      add(["notifier", "sinks", ...path], file, kind, false);
    }
  }
  return files;
}

export function isSecret({ kind }: Pick<NamedFile, "kind">): boolean {
  return kind === "cluster key" || kind === "secret" || kind === "private key";
}

export interface FileFlaw {
  /** `wrong` means that the content is invalid for this kind of file. */
  readonly kind: "unreadable" | "empty" | "wrong";
  readonly message: string;
  /** The system error code, such as ENOENT. */
  readonly code?: string;
}

/** Returns null if the file is usable. The message never includes the file's content. */
export function fileFlaw({ file, kind }: Pick<NamedFile, "file" | "kind">): FileFlaw | null {
  let text: string;
  try {
    text = readBytesSync(file).toString();
  } catch (error) {
    if (isBadInput(error)) return { kind: "wrong", message: badInputText(file, error) };
    const { code = "error" } = error as NodeJS.ErrnoException;
    const message = `${file} cannot be read: ${SYSTEM_WORDS[code] ?? code}`;
    return { kind: "unreadable", message, code };
  }
  if (text.trim() === "") return { kind: "empty", message: `${file} is empty; expected a ${kind}` };
  const wrong = contentFlaw(text, kind);
  return wrong === null ? null : { kind: "wrong", message: `${file}: ${wrong}` };
}

const SYSTEM_WORDS: Readonly<Record<string, string>> = {
  ENOENT: "there is no such file",
  EISDIR: "it is a directory",
  EACCES: "no permission",
};

function contentFlaw(text: string, kind: FileKind): string | null {
  switch (kind) {
    case "cluster key":
      return thrownBy(() => createPacketSeal(text.replace(/\r?\n$/, "")));
    case "certificate":
      return thrownBy(() => new X509Certificate(text)) === null ? null : "is not a PEM certificate";
    case "private key":
      return thrownBy(() => createPrivateKey(text)) === null ? null : "is not a PEM private key";
    case "webhook form":
      return thrownBy(() => parseWebhookForm(text));
    case "secret":
    case "text":
      return null;
  }
}

function thrownBy(work: () => unknown): string | null {
  try {
    work();
    return null;
  } catch (error) {
    return reasonOf(error);
  }
}

const OTHERS_MAY_READ = 0o004;

/** Returns a warning if the file is world-readable, otherwise null. */
export function exposure({ file }: Pick<NamedFile, "file">): string | null {
  if ((statSync(file).mode & OTHERS_MAY_READ) === 0) return null;
  const advice = `make it private with: chmod o-rwx ${file}`;
  return `every user of this machine can read ${file}; ${advice}`;
}
