/** Draws `crm` and `crm_resource` command lines for a random CIB. */
import { Prng } from "@quorate/core";
import { type Grammar, expand } from "../pcs-differential/grammar.ts";
import { NODES, idsIn, randomCib } from "./random-cib.ts";

/** With `-F`, crmsh answers its own questions with yes. Quorate does not ask them. */
const GRAMMAR: Grammar = {
  line: "crm_resource <tool> | crm_resource <tool> | crm <shell>",
  tool: `-r <any> -m -p <setmeta> <force> | -r <any> -m -p <setmeta> | -r <any> -m -d <meta> <force>
    | -r <any> -m -g <meta> | -r <any> -p <parameter> -v new | -r <any> -d <parameter>
    | -r <any> -g <parameter> | -r <any> -z <amount> | -r <any> -M <onnode> <moveflag> <force>
    | -r <any> -B <onnode> <moveflag> | -r <any> -U <onnode> <clearflag> | <other>`,
  other: `-U -e <onnode> | -r <top> -U -e <onnode> | -r <primitive> -D -t primitive
    | -r <any> -D -t <kind> | -r <any> -Q -W`,
  resource: `-F resource <switch> <switched> | -F resource <switch> <switched>
    | -F resource <role> <any> <any> | -F resource maintenance <any> <state>
    | resource <promotion> <promoted> | resource meta <any> <metaverb>
    | resource param <any> <parameterverb> | resource <pin> <any> <maybenode> <lifetime> <forced>
    | resource clear <any>`,
  configure: `delete <deleted> | delete <deleted> | delete <named> <deleted>
    | rename <deleted> <new> | modgroup <group> add <primitive> <position>
    | modgroup <group> add <single> | modgroup <group> remove <member>
    | group <new> <single> <single> | clone <new> <top> | set <named>.priority 7`,
  any: "<named> | <named> | <named> | <named> | <top> | <top> | <top> | <odd>",
  odd: "<member> | <member> | <member> | base | front | ping:0 | nothing",
  switched: "<any> | <any> | <any> | <any> | <group> | filers | front",
  promoted: "dbs | db | <any>",
  deleted: "<named> | <named> | <top> | <group> | base | front | <constraint>",
  single: "web | mail | dns",
  constraint: "home | beside | after | together | chain",
  new: "fresh | fresh | fresh | fresh | web",
  kind: "group | clone",
  switch: "<role> | <role> | manage | unmanage",
  role: "start | stop",
  promotion: "promote | demote",
  state: " | on | off",
  pin: "move | move | ban",
  meta: "target-role | is-managed | maintenance | priority",
  setmeta: `target-role -v Stopped | target-role -v Started | is-managed -v false
    | maintenance -v true | priority -v 7`,
  metaverb: "set target-role Stopped | set priority 7 | delete <meta> | show <meta>",
  parameter: "fake | op_sleep",
  parameterverb: "set <parameter> new | delete <parameter> | show <parameter>",
  amount: "-p cpu -v 4 | -d cpu | -g cpu",
  position: " | before <member> | after <member>",
  node: [...NODES, ...NODES, ...NODES, "fir"].join("|"),
  maybenode: " | <node> | <node> | <node>",
  onnode: " | -N <node> | -N <node>",
  moveflag: " | | -u PT1H | --promoted",
  clearflag: " | | -f | --promoted | -e",
  force: " | | | -f",
  lifetime: " | | PT1H",
  forced: " | | force",
};

export function randomLines(seed: number, count: number): string[] {
  const { root, isRunning } = randomCib(seed);
  const ids = (...kinds: readonly string[]): string => idsIn([root], kinds).join("|");
  const all = idsIn([root], ["primitive"]);
  const grammar = {
    ...GRAMMAR,
    shell: isRunning ? "<resource>" : "<resource> | configure <configure> | configure <configure>",
    named: ids("primitive", "group", "clone"),
    primitive: all.join("|"),
    member: all.filter((id) => !/^(?:web|mail|dns|ping|db)$/.test(id)).join("|"),
    group: ids("group"),
    top: "web | mail | dns | store | pings | filers | dbs",
  };
  const random = new Prng(seed + 1_000_000);
  const lines = Array.from({ length: count }, () => expand("<line>", grammar, random));
  return [...new Set(lines.map((line) => line.trim().replaceAll(/\s+/g, " ")))];
}
