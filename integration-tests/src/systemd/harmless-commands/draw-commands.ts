/** Draws administrative commands that must leave a healthy PostgreSQL site running as it is. */
import { Prng } from "@quorate/core";
import { type Grammar, expand } from "../../../../scripts/pcs-differential/grammar.ts";

export interface DrawnCommand {
  /** The node on which the command is typed. */
  readonly node: string;
  /** The words after `quorate`. */
  readonly words: string;
}

const GRAMMAR: Grammar = {
  node: "node1 | node2 | node3",
  resource: "postgresql-ha | postgresql | postgresql-address | web | address | disk | server",
  number: "1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9",
  single: "<probe> | <probe> | <setting>",
  probe: `resource cleanup | resource cleanup <resource> | resource cleanup postgresql-ha
    | resource cleanup <resource> --node <node> | resource cleanup power
    | pcs resource cleanup <resource> | pcs resource refresh | pcs resource refresh <resource>
    | pcs resource refresh <resource> node=<node>
    | crm resource cleanup <resource> | crm resource refresh <resource> <node>
    | crm resource reprobe <node> | crm crm_resource --refresh --resource <resource>`,
  setting: `resource set-meta <resource> migration-threshold 1<number>
    | pcs resource meta <resource> owner=team<number> | pcs node attribute <node> rack=<number>
    | crm node status-attr <node> set load <number> | property set batch-limit=2<number>
    | crm crm_attribute --lifetime reboot --name temperature --update <number>
    | resource enable <resource> | resource clear <resource> | node online <node>
    | crm resource failcount <resource> delete <node>`,
};

/** Pairs of a command that suspends management and the one that resumes it. `$` is the subject. */
const SUSPENSIONS: readonly (readonly [subject: string, begin: string, end: string])[] = [
  ["", "property set maintenance-mode=true", "property set maintenance-mode=false"],
  ["", "crm maintenance on", "pcs property set maintenance-mode=false"],
  ["<node>", "node maintenance $", "node maintenance $ --off"],
  ["<node>", "pcs node maintenance $", "crm node ready $"],
  ["<resource>", "resource set-meta $ maintenance true", "resource set-meta $ maintenance false"],
  ["<resource>", "crm resource maintenance $ on", "crm resource maintenance $ off"],
  ["<resource>", "pcs resource unmanage $", "pcs resource manage $"],
  ["<resource>", "crm resource unmanage $", "crm resource manage $"],
];

/** Suspensions end sooner than they begin, so that most commands meet managed resources. */
const BEGIN_PERCENT = 15;
const END_PERCENT = 40;

/** Every suspension has ended after the last command. */
export function drawCommands({ seed, count }: { seed: number; count: number }): DrawnCommand[] {
  const random = new Prng(seed);
  const draw = (text: string): string => expand(text, GRAMMAR, random);
  const ends: string[] = [];
  const next = (left: number): string => {
    const percent = random.below(100);
    if (left === ends.length || (ends.length > 0 && percent >= 100 - END_PERCENT))
      return ends.splice(random.below(ends.length), 1)[0]!;
    if (percent >= BEGIN_PERCENT || left < ends.length + 2) return draw("<single>");
    const [kind, begin, end] = SUSPENSIONS[random.below(SUSPENSIONS.length)]!;
    const subject = draw(kind);
    ends.push(end.replace("$", subject));
    return begin.replace("$", subject);
  };
  return Array.from({ length: count }, (_, at) => ({
    node: draw("<node>"),
    words: next(count - at),
  }));
}
