/**
 * The ports through which a simulated node writes shared files, with the checks of each write. The
 * content of a file is its own fingerprint.
 */
import { Prng, type Result, err, isQuorateError, ok } from "@quorate/core";
import {
  type FilePorts,
  NO_FILE,
  type OnResult,
  type PolicyLoop,
  type SharedFile,
  overrideFor,
} from "@quorate/policy-engine";
import { Violation } from "../checks/violation.ts";
import type { Environment } from "../environment.ts";
import type { Machine } from "../machine.ts";
import type { Process } from "./process.ts";

interface Parts {
  readonly node: Machine;
  readonly world: Environment;
  readonly process: Process;
}

export function filePorts({ node, world, process }: Parts, loop: PolicyLoop): FilePorts {
  const { disk } = node;
  const { files } = disk;
  let prng: Prng | undefined;
  const contentOf = (path: string): string => files.contents.get(path) ?? NO_FILE;

  /** A crash may come before the step, or between the step and its answer. */
  function step<T>(act: () => Result<T, string>, onDone: OnResult<T>): void {
    const later = (next: () => void): void => {
      prng ??= new Prng(world.nextNumber());
      const delayMs = prng.below(8) === 0 ? prng.below(600) : 1 + prng.below(20);
      process.after(delayMs, () => disk.whenResponsive(() => process.do(next)));
    };
    later(() => {
      const result = act();
      later(() => onDone(result));
    });
  }

  function write<T>(act: () => T, onDone: OnResult<T>): void {
    step(() => (disk.writeFailure === null ? ok(act()) : err(disk.writeFailure.message)), onDone);
  }

  function replace(file: SharedFile, found: string): boolean {
    const { path, version, content } = file;
    if (contentOf(path) !== found) return false;
    const override = `${path} ${overrideFor(file, node.name)}`;
    const fail = (text: string): never => {
      throw new Violation(`shared files: ${node.name} ${text} in ${path}`);
    };
    if (files.edits.has(found) && !files.kept.has(found)) fail(`has lost the edit ${found}`);
    if (files.edits.has(found) && files.obeyed.has(override))
      fail(`has replaced the edit ${found} without a new restore`);
    if (version < (files.versions.get(path) ?? 0)) fail(`has gone back to ${content}`);
    files.contents.set(path, content);
    files.obeyed.add(override);
    files.versions.set(path, version);
    return true;
  }

  return {
    isWitness: () => world.witnesses.includes(node.name),
    catchUp(onDone) {
      const answer = (why: string | undefined): void =>
        process.after(0, () => onDone(why === undefined ? ok(null) : err(why)));
      try {
        const requestId = `files-${world.nextNumber()}`;
        loop.ask({ kind: "read", requestId }, ({ error }) => answer(error?.message));
      } catch (error) {
        if (!isQuorateError(error)) throw error;
        answer(error.message);
      }
    },
    compare({ path, content, onlyWith }, onDone) {
      if (onlyWith && !files.contents.has(onlyWith)) return step(() => ok(null), onDone);
      files.edits.delete(content);
      step(() => ok({ wanted: content, found: contentOf(path) }), onDone);
    },
    keep: ({ path }, found, onDone) =>
      write(() => {
        if (contentOf(path) !== found) return null;
        files.kept.add(found);
        return `kept/${found}`;
      }, onDone),
    replace: (file, found, onDone) => write(() => replace(file, found), onDone),
    readRecords: (onDone) => step(() => ok(files.records), onDone),
    saveRecords: (records, onDone) =>
      write(() => {
        files.records = records;
        return null;
      }, onDone),
    stamps: (paths, onDone) =>
      process.after(1, () => onDone(disk.isStalled ? null : paths.map(contentOf))),
  };
}
