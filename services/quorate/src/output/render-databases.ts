/** Formats the answer of `quorate database status`. Pure. */
import { bytesText } from "@quorate/health";
import { labelled, labelledAdvice } from "@quorate/terminal";
import type { DatabaseCopyStatus, DatabaseNote, DatabaseStatus } from "@quorate/wire";
import { alignColumns } from "./align-columns.ts";

const HEADER = ["NODE", "ROLE", "LAG", "FREE", "PENDING"];

export function renderDatabases(databases: readonly DatabaseStatus[], columns: number): string[] {
  return databases.flatMap(({ name, copies, addresses, notes }, at) => [
    ...(at === 0 ? [] : [""]),
    ...(databases.length === 1 ? [] : [`${name}:`]),
    ...alignColumns([HEADER, ...copies.map(rowOf)]),
    ...(addresses.length === 0 ? [] : [""]),
    ...addresses.map(({ purpose, ip, node }) => {
      const label = purpose === "read" ? "Read address" : "Address";
      return `${label} ${ip} ${node === null ? "is stopped" : `is on ${node}`}`;
    }),
    ...(notes.length === 0 ? [] : [""]),
    ...notes.flatMap((note) => renderNote(note, columns)),
  ]);
}

function renderNote({ severity, text, remedy }: DatabaseNote, columns: number): string[] {
  const label = `${severity === "info" ? "note" : severity}: `;
  const advice = remedy === "" ? [] : labelledAdvice(" ".repeat(label.length), remedy, columns);
  return [...labelled(label, text, columns), ...advice];
}

function rowOf(copy: DatabaseCopyStatus): readonly string[] {
  const { node, role, percent, freePercent, pendingRestart, version, installedVersion } = copy;
  const isUpdated = installedVersion !== null && installedVersion !== version;
  return [
    node,
    percent === null ? role : `${role} ${percent} %`,
    lagText(copy),
    freePercent === null ? "-" : `${freePercent} %`,
    pendingRestart.length > 0 || isUpdated ? "restart" : "-",
  ];
}

function lagText({ role, lagBytes }: DatabaseCopyStatus): string {
  if (role !== "standby") return "-";
  return lagBytes === null ? "unknown" : bytesText(lagBytes).replace("bytes", "B");
}
