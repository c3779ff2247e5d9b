/**
 * Encodes and decodes commands, the payload of log entries. Every replica must decode the same
 * bytes identically, so decoding is strict: an unknown value is an error, and the replica stops
 * applying entries rather than diverge.
 */
import type { Command } from "@quorate/replica";
import { FEATURE_LEVEL } from "@quorate/core";
import { CommandEnvelopeProto, type CommandProto } from "../gen/quorate/policy/v1/command.ts";
import {
  fenceConfirmedFromProto,
  fenceConfirmedToProto,
  fenceEndedFromProto,
  fenceEndedToProto,
  fenceStartedFromProto,
  fenceStartedToProto,
} from "./command-fencing.ts";
import { drillFromProto, drillToProto } from "./command-drill.ts";
import { documentFromProto, documentToProto } from "./command-replicated-document.ts";
import { lettersFromProto, lettersToProto } from "./command-dead-letters.ts";
import { membersFromProto, membersToProto } from "./command-members.ts";
import { plugsFromProto, plugsToProto } from "./command-plugs.ts";
import { rollingFromProto, rollingToProto } from "./command-rolling.ts";
import {
  joinedFromProto,
  joinedToProto,
  resultsFromProto,
  resultsToProto,
  viewFromProto,
  viewToProto,
} from "./command-node.ts";
import {
  alarmFromProto,
  alarmToProto,
  attributeFromProto,
  attributeToProto,
  cibFromProto,
  cibPatchFromProto,
  cibPatchToProto,
  cibToProto,
  cleanupFromProto,
  cleanupToProto,
  cursorFromProto,
  cursorToProto,
  featureLevelFromProto,
  featureLevelToProto,
} from "./command-request.ts";
import {
  transitionEndedFromProto,
  transitionEndedToProto,
  transitionStartedFromProto,
  transitionStartedToProto,
} from "./command-transition.ts";
import {
  count32,
  countFromOne,
  decodeWire,
  encodeWire,
  fieldsOf,
  invalid,
  milliseconds,
  present,
} from "../wire-field.ts";
import { pooledCopy } from "./entry-pool.ts";

/** The envelope of a command that needs no more than the log before it. */
const ANY_RELEASE = 1;

/** A command with the feature level needed to apply it. */
export interface CommandEnvelope {
  readonly featureLevel: number;
  readonly command: Command;
}

const at = fieldsOf("Command");
const inEnvelope = fieldsOf("CommandEnvelope");

/** Encodes a log entry's payload. `featureLevel` is the lowest level that can apply it. */
export function encodeCommand(
  command: Command,
  featureLevel: number = requiredLevel(command),
): Uint8Array {
  const level = countFromOne(
    count32(featureLevel, inEnvelope("feature_level")),
    inEnvelope("feature_level"),
  );
  const bytes = encodeWire("CommandEnvelope", CommandEnvelopeProto, {
    featureLevel: level,
    command: commandToProto(command),
  });
  return pooledCopy(bytes);
}

/**
 * The entry that raises the level needs that level. So an older release stops there, instead of
 * applying the later entries by its own rules.
 */
function requiredLevel(command: Command): number {
  return command.kind === "featureLevel" ? command.level : ANY_RELEASE;
}

/**
 * Decodes a log entry's payload. The caller must skip empty entries, such as a new leader's first
 * entry, which hold no command.
 */
export function decodeCommand(bytes: Uint8Array): Command {
  return decodeCommandEnvelope(bytes).command;
}

function decodeCommandEnvelope(bytes: Uint8Array): CommandEnvelope {
  const { featureLevel, command } = decodeWire("CommandEnvelope", CommandEnvelopeProto, bytes);
  if (countFromOne(featureLevel, inEnvelope("feature_level")) > FEATURE_LEVEL) {
    throw invalid(
      inEnvelope("feature_level"),
      `is ${featureLevel}, but this version supports up to ${FEATURE_LEVEL}: upgrade Quorate`,
    );
  }
  return { featureLevel, command: commandFromProto(command) };
}

export function commandToProto(command: Command): CommandProto {
  return {
    atMs: command.kind === "cursor" ? 0 : milliseconds(command.atMs, at("at_ms")),
    kind: kindToProto(command),
  };
}

function kindToProto(command: Command): NonNullable<CommandProto["kind"]> {
  switch (command.kind) {
    case "view":
      return { $case: "view", value: viewToProto(command) };
    case "joined":
      return { $case: "joined", value: joinedToProto(command) };
    case "results":
      return { $case: "results", value: resultsToProto(command) };
    case "cib":
      return { $case: "cib", value: cibToProto(command) };
    case "cibPatch":
      return { $case: "cibPatch", value: cibPatchToProto(command) };
    case "fenceStarted":
      return { $case: "fenceStarted", value: fenceStartedToProto(command) };
    case "fenceEnded":
      return { $case: "fenceEnded", value: fenceEndedToProto(command) };
    case "fenceConfirmed":
      return { $case: "fenceConfirmed", value: fenceConfirmedToProto(command) };
    case "drill":
      return { $case: "drill", value: drillToProto(command) };
    case "plugs":
      return { $case: "plugs", value: plugsToProto(command) };
    case "transitionStarted":
      return { $case: "transitionStarted", value: transitionStartedToProto(command) };
    case "transitionEnded":
      return { $case: "transitionEnded", value: transitionEndedToProto(command) };
    case "cleanup":
      return { $case: "cleanup", value: cleanupToProto(command) };
    case "attribute":
      return { $case: "attribute", value: attributeToProto(command) };
    case "alarm":
      return { $case: "alarm", value: alarmToProto(command) };
    case "members":
      return { $case: "members", value: membersToProto(command) };
    case "featureLevel":
      return { $case: "featureLevel", value: featureLevelToProto(command) };
    case "document":
      return { $case: "document", value: documentToProto(command) };
    case "rolling":
      return { $case: "rolling", value: rollingToProto(command) };
    case "letters":
      return { $case: "letters", value: lettersToProto(command) };
    case "cursor":
      return { $case: "cursor", value: cursorToProto(command) };
  }
}

function commandFromProto(proto: CommandProto | null | undefined): Command {
  const { atMs, kind } = present(proto, at(""));
  const known = present(kind, at("kind"));
  switch (known.$case) {
    case "view":
      return viewFromProto(known.value, atMs);
    case "joined":
      return joinedFromProto(known.value, atMs);
    case "results":
      return resultsFromProto(known.value, atMs);
    case "cib":
      return cibFromProto(known.value, atMs);
    case "cibPatch":
      return cibPatchFromProto(known.value, atMs);
    case "fenceStarted":
      return fenceStartedFromProto(known.value, atMs);
    case "fenceEnded":
      return fenceEndedFromProto(known.value, atMs);
    case "fenceConfirmed":
      return fenceConfirmedFromProto(known.value, atMs);
    case "drill":
      return drillFromProto(known.value, atMs);
    case "plugs":
      return plugsFromProto(known.value, atMs);
    case "transitionStarted":
      return transitionStartedFromProto(known.value, atMs);
    case "transitionEnded":
      return transitionEndedFromProto(known.value, atMs);
    case "cleanup":
      return cleanupFromProto(known.value, atMs);
    case "attribute":
      return attributeFromProto(known.value, atMs);
    case "alarm":
      return alarmFromProto(known.value, atMs);
    case "members":
      return membersFromProto(known.value, atMs);
    case "featureLevel":
      return featureLevelFromProto(known.value, atMs);
    case "document":
      return documentFromProto(known.value, atMs);
    case "rolling":
      return rollingFromProto(known.value, atMs);
    case "letters":
      return lettersFromProto(known.value, atMs);
    case "cursor":
      return cursorFromProto(known.value);
  }
}
