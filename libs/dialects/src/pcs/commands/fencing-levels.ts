/** `pcs stonith level ...`. */
import { isSameNode } from "@quorate/core";
import { type DraftElement, configuredName, refuse } from "@quorate/operations";
import { type Call, type Commands, type Plan, print } from "../call.ts";
import { nodeNames, subjectOf } from "../resources.ts";
import { isPair, readKnownPairs, splitClauses } from "../words.ts";

const SECTION = "fencing-topology";

export const LEVEL_COMMANDS: Commands = {
  "stonith level add": {
    usage: "LEVEL NODE|regexp%PATTERN|attrib%NAME=VALUE DEVICE ... [id=ID] [--force]",
    count: [3],
    run: add,
  },
  "stonith level delete|remove": {
    usage: "LEVEL [target TARGET] [stonith DEVICE ...]",
    count: [1],
    run: (call) => remove(call, checkedLevel(call.words[0] ?? ""), call.words.slice(1)),
  },
  "stonith level clear": {
    usage: "[target TARGET | stonith DEVICE ...]",
    run(call) {
      if (call.words.includes("target") && call.words.includes("stonith")) call.usage();
      return remove(call, undefined, call.words);
    },
  },
  "stonith level verify": {
    usage: "",
    count: [0, 0],
    run(call) {
      const [problem] = call.draft.items(SECTION).flatMap((level) => problemsOf(call, level));
      return problem === undefined ? print() : refuse("invalid", problem);
    },
  },
};

function add(call: Call): Plan {
  const { draft } = call;
  const [number = "", targetWord = "", ...words] = call.words;
  const end = words.findIndex(isPair);
  const devices = end < 0 ? words : words.slice(0, end);
  const given = readKnownPairs(words.slice(devices.length), ["id"]).get("id");
  if (devices.length === 0 || devices.some((one) => one.includes(","))) call.usage();
  const target = readTarget(call, targetWord);
  const attributes = { ...target, index: checkedLevel(number), devices: devices.join(",") };
  const twin = draft.items(SECTION).find((one) => matches(one, attributes));
  if (twin !== undefined) refuse("exists", `that fencing level already exists: ${twin.id}`);
  const id = draft.idFor(`fl-${Object.values(target)[0]}-${number}`, given);
  const level = draft.section(SECTION).add("fencing-level", { id, ...attributes });
  for (const problem of problemsOf(call, level)) call.unlessForced(problem);
  return call.edit();
}

function problemsOf(call: Call, level: DraftElement): readonly string[] {
  const devices = (level.get("devices") ?? "").split(",");
  const missing = devices.filter((id) => call.draft.find(id) === undefined);
  for (const id of devices.filter((one) => !missing.includes(one))) subjectOf(call, id);
  const node = level.get("target");
  return [
    ...missing.map((id) => `there is no fence device ${id}`),
    ...(node === undefined || nodeNames(call).includes(node) ? [] : [`there is no node ${node}`]),
  ];
}

function remove(call: Call, index: string | undefined, words: readonly string[]): Plan {
  const clauses = splitClauses(words, ["target", "stonith"]);
  const [target, devices] = [clauses.once("target"), clauses.once("stonith")];
  if (clauses.head.length > 0 || (target?.length ?? 1) !== 1 || devices?.length === 0) call.usage();
  if (devices?.some((one) => one.includes(",")) === true) call.usage();
  const wanted = {
    index,
    devices: devices?.join(","),
    ...(target && readTarget(call, target[0] ?? "")),
  };
  const levels = call.draft.items(SECTION).filter((level) => matches(level, wanted));
  if (levels.length === 0 && call.words.length > 0)
    refuse("notFound", "no fencing level matches; see `pcs stonith level config`");
  for (const level of levels) level.remove();
  return call.edit();
}

function matches(
  level: DraftElement,
  wanted: Readonly<Record<string, string | undefined>>,
): boolean {
  return Object.entries(wanted).every(([key, value]) =>
    key === "target"
      ? isSameNode(value ?? "", level.get(key) ?? "")
      : (value ?? level.get(key)) === level.get(key),
  );
}

function checkedLevel(text: string): string {
  return /^[1-9]$/.test(text)
    ? text
    : refuse("usage", `expected a level of 1 to 9, found "${text}"`);
}

function readTarget(call: Call, word: string): Readonly<Record<string, string>> {
  const [, kind = "", value = word] = /^([^%]*)%(.*)$/s.exec(word) ?? [];
  const [, name, wanted] = /^([^=]+)=(.+)$/s.exec(value) ?? [];
  if (kind === "" || kind === "node") return { target: configuredName(call.draft, value) };
  if (kind === "regexp") return { "target-pattern": value };
  if (kind === "attrib" && name !== undefined && wanted !== undefined)
    return { "target-attribute": name, "target-value": wanted };
  return refuse("usage", `expected NODE, regexp%PATTERN or attrib%NAME=VALUE, found "${word}"`);
}
