/** The ports of a rejoin that read the local copy, the record and the primary. */
import { QuorateError } from "@quorate/core";
import {
  type Copy,
  type Performers,
  type RejoinPorts,
  type Relation,
  lineageOf,
  parseControl,
} from "@quorate/database";
import { sleep } from "@quorate/runtime/timer";
import { LONG, type Machine } from "./machine.ts";

const RELATIONS: readonly Relation[] = ["follows", "diverged", "gap", "foreign"];

export type FactPorts = Pick<
  RejoinPorts,
  | "nowMs"
  | "sleep"
  | "say"
  | "readCopy"
  | "readRecordedSystem"
  | "compare"
  | "readSource"
  | "freeBytes"
  | "dataBytes"
>;

export function factPorts({ data, owner, shell }: Machine): Performers<FactPorts> {
  return {
    nowMs: () => performance.now(),
    sleep,
    say: (line) => void process.stdout.write(`${line}\n`),
    readCopy: async () => copyFrom(await shell.read(["print_copy"])),
    async readRecordedSystem() {
      const system = (await shell.read(["print_recorded_system"]))("system");
      // The record has the identifier as SQL shows it, with a sign
      return /^-?\d+$/.test(system) ? String(BigInt.asUintN(64, BigInt(system))) : null;
    },
    async compare() {
      const answer = (await shell.must(["compare_with_primary"], LONG)).trim();
      return RELATIONS.find((relation) => relation === answer) ?? "unknown";
    },
    async readSource() {
      const value = await shell.read(["print_source"]);
      if (value("theirs") === "") return null;
      return {
        system: value("system"),
        lineage: lineageOf(Number(value("timeline")), value("history")),
        isProven: value("is_proven") === "true",
        generation: Number(value("recorded_generation")),
        node: value("recorded_primary"),
        standbys: wordsOf(value("recorded_standbys")),
      };
    },
    freeBytes: async () => sizeIn(await owner.must(["df", "-B1", "--output=avail", data])),
    // A file that cannot be read makes du fail, but it still prints the sum
    dataBytes: async () => sizeIn((await owner.run(["du", "-s", "-B1", data], LONG)).stdout),
  };
}

function copyFrom(value: (name: string) => string): Copy {
  const is = (name: string): boolean => value(name) === "true";
  const acks = Number(value("acks"));
  const isSynchronous = acks > 0 && ["on", "remote_apply"].includes(value("commit"));
  const servers = wordsOf(value("names"));
  return {
    isRunning: is("is_running"),
    control: parseControl(value("fields")),
    branches: wordsOf(value("branches")),
    hasConninfo: is("has_conninfo"),
    hasCrashedAsPrimary: is("has_crashed_as_primary"),
    isHalfRewound: is("is_half_rewound"),
    isIntact: value("condition") === "intact" && !is("has_stray_wal") && !is("has_recovery_signal"),
    hasLinkedParts: is("has_linked_parts"),
    rule: isSynchronous ? { acks, servers } : null,
  };
}

function wordsOf(list: string): readonly string[] {
  return list.match(/[^ ,]+/g) ?? [];
}

function sizeIn(output: string): number {
  const [, bytes] = /^ *(\d+)\s/m.exec(output) ?? [];
  if (bytes === undefined)
    throw new QuorateError("QUORATE_SPAWN_FAILED", "its size cannot be read");
  return Number(bytes);
}
