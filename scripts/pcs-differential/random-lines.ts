/** Draws pcs command lines for the CIB `testdata/site.xml`, and garbles about half of them. */
import { Prng } from "@quorate/core";
import { type Grammar, expand } from "./grammar.ts";

/** `~` is a space within a word. */
const GRAMMAR: Grammar = {
  line: `resource create <new> <agent> <part> <part> <place> <createflag>
    | resource create <new> <agent> <place> <part> <createflag>
    | resource create <new> <agent> <part> <futureplace> --future
    | stonith create <new> fence_watchdog <fenceparam> <part>
    | resource update <resource> <param> <part> | resource update <resource> <part> <part>
    | stonith update <device> <fenceparam> <part> | resource meta <resource> <meta> <meta>
    | resource op add <primitive> <op> | resource op <remove> <primitive> <action> <opoption>
    | resource <switch> <target> | resource <switch> <target> <target>
    | resource <remove> <resource> | resource <remove> <resource> <resource>
    | stonith <remove> <device> | resource group add <group> <primitive> <position>
    | resource group add <group> <primitive> <primitive> <position>
    | resource group <remove> <group> <member> | resource ungroup <group> <member>
    | resource <clone> <resource> <cloneoptions> | resource unclone <resource>
    | resource <pin> <resource> <node> <pinoption> | resource clear <resource> <maybenode>
    | resource utilization <primitive> <amount> <amount>
    | resource <defaults> update <meta> | resource <defaults> set create <setoption> meta <meta>
    | resource <defaults> set create meta <meta> rule <defaultsrule>
    | constraint location <located> <likes> <scored>
    | constraint location <located> <likes> <scored> <scored>
    | constraint location <located> rule <ruleoption> <ruleoption> <rule>
    | constraint location add <new> <located> <node> <score> <discovery>
    | constraint order <step> <resource> then <step> <resource> <orderoption> <orderoption>
    | constraint order <step> <top> then <step> <top> <orderoption>
    | constraint colocation add <role> <top> with <role> <resource> <score> <colocationoption>
    | constraint order set <top> <top> <setflag> <moreset> <ordersetoptions>
    | constraint colocation set <top> <top> <setflag> <moreset> <colocationsetoptions>
    | constraint ticket add south <role> <top> <loss> | constraint <remove> <constraint>
    | constraint order <remove> <top> | constraint colocation <remove> <top> <top>
    | property set <property> <property> | property unset <propertyname>
    | node <mode> <node> <maybenode> | node attribute <node> <nodepair> <nodepair>
    | node utilization <node> <amount> | stonith level add <level> <fenced> <device> <maybedevice>
    | stonith level <remove> <level> <levelfilter> | stonith level clear <levelfilter>
    | tag create <new> <resource> <resource> | tag update front <tagchange> | tag <remove> <tag>
    | alert create path=/bin/true <alertpart> <alertpart>
    | alert update pager <alertpart> <alertpart>
    | alert recipient add pager <recipient> <alertpart>
    | alert recipient update oncall <recipient> <alertpart>`,
  new: "one | two | x.y | new_1 | one | two | web | 1st",
  agent: `ocf:pacemaker:Dummy | ocf:heartbeat:Dummy | ocf:pacemaker:Stateful
    | ocf:pacemaker:Dummy fake=2 | ocf:pacemaker:Stateful state=/run/s | ping host_list=gw`,
  part: " | | op <op> | op <op> <op> | meta <meta> | meta <meta> <meta>",
  op: "<action> <opoption> <opoption> | monitor interval=<time> <opoption>",
  action: "monitor | monitor | start | stop | promote",
  opoption: ` | timeout=<time> | timeout=<time> | interval=<time> | on-fail=restart | role=Promoted
    | on-fail=Block | enabled=false | OCF_CHECK_LEVEL=10 | start-delay=5s | id=mine | timeout=`,
  time: "10s | 10 | 20s | 1min | 0 | 45",
  meta: `priority=1 | priority= | target-role=Stopped | target-role=Started | is-managed=false
    | resource-stickiness=50 | resource-stickiness= | failure-timeout=60s | colour=red`,
  param: " | fake=3 | fake= | state=/run/x | bogus=1",
  fenceparam: " | pcmk_host_list=elm | pcmk_delay_max=5 | pcmk_host_list= | pcmk_host_map=ash:1",
  place: ` | | --group <group> <position> | clone <cloneoptions> | promotable <cloneoptions>`,
  futureplace: `group <group> | group shop after addr | group shop before log | clone
    | clone big meta clone-max=2 | promotable meta notify=true`,
  position: " | | | --before app | --after addr | --after=log",
  createflag: " | | --disabled | --no-default-ops | --force",
  clone: "clone | clone | promotable",
  cloneoptions: " | big | meta clone-max=2 | big meta interleave=true | clone-max=2 notify=true",
  primitive: "web | mail | spare | vip | idle | addr | app | lone | disk | db | hen",
  member: " | addr | app | lone | hen | addr app log | hen cow",
  group: "shop | shop | solo | farm | team",
  top: "web | mail | spare | vip | idle | shop | solo | disk | db-clone | cache-clone | app",
  resource: "<top> | <top> | <primitive> | farm | farm-clone | cache",
  target: "<resource> | <resource> | <tag>",
  tag: "front | back",
  device: "pdu | ipmi",
  maybedevice: " | <device>",
  node: "ash | elm | oak",
  maybenode: " | <node>",
  remove: "delete | remove",
  switch: "enable | disable | manage | unmanage | manage --monitor | unmanage --monitor",
  pin: "ban | move-with-constraint",
  pinoption: " | | lifetime=PT2H | --promoted",
  amount: "cpu=2 | cpu= | ram=512 | ram=much",
  defaults: "defaults | op defaults",
  setoption: " | id=mine | score=5",
  defaultsrule: `resource~::Dummy | resource ocf:pacemaker: | op~monitor~interval=10s | <date>
    | resource~ocf::~and~op~start`,
  located: "<top> | <top> | <resource> | regexp%^w | resource%mail | %spare",
  likes: "prefers | avoids",
  scored: "<node> | <node>=<number>",
  number: "INFINITY | -INFINITY | 100 | -5 | 0 | +7 | 50",
  score: " | <number> | score=<number>",
  discovery: " | | resource-discovery=never | resource-discovery=exclusive",
  ruleoption: ` | | score=<number> | role=Promoted | id=mine | constraint-id=yours | <discovery>
    | score-attribute=pingd`,
  rule: `<test> | <test> | <test> <join> <test> | <test> <join> <test> <join> <test>
    | ( <test> <join> <test> ) <join> <test> | site~eq~south~or~(defined~x~and~y~gt~2)`,
  test: `defined pingd | not_defined pingd | pingd lt 1 | pingd gte integer 2 | #uname ne ash
    | site eq north | kernel gt version 5.1 | <date>`,
  date: `date gt 2030-01-01 | date in_range 2030-01-01 to 2031-01-01 | date-spec hours=9-16
    | date in_range 2030-01-01 to duration months=2 | date-spec weekdays=1-5 months=3`,
  join: "and | or",
  step: " | | start | stop | promote | demote",
  orderoption: ` | | | kind=Optional | kind=Serialize | kind=mandatory | symmetrical=false
    | symmetrical=true | id=mine | require-all=false`,
  role: " | | | Promoted | Started | unpromoted",
  colocationoption: " | | id=mine | node-attribute=site | influence=false",
  setflag: " | | sequential=false | require-all=false | action=start | role=Started",
  moreset: " | set <top> <setflag> | set <top> <top>",
  ordersetoptions: " | setoptions kind=Optional | setoptions id=mine symmetrical=false",
  colocationsetoptions: " | setoptions score=<number> | setoptions id=mine",
  loss: " | loss-policy=fence | loss-policy=stop id=mine",
  constraint: "web-home | web-site | chain | vip-web web-vip | web-site-rule | web | chain-1",
  property: `maintenance-mode=true | stonith-enabled=yes | batch-limit= | no-quorum-policy=freeze
    | stonith-timeout=2min | batch-limit=many | symmetric-cluster=FALSE | cluster-delay=30 | `,
  propertyname: "batch-limit | stonith-enabled batch-limit | maintenance-mode",
  mode: "standby | unstandby | maintenance | unmaintenance",
  nodepair: " | site=south | site= | rack=1",
  level: "1 | 2 | 3",
  fenced: "<node> | regexp%a.* | attrib%rack=1 | node%ash",
  levelfilter: " | target elm | stonith ipmi | target elm stonith pdu ipmi | target ash",
  tagchange: "add <top> | add <top> --before vip | remove web | add mail remove vip | add web",
  alertpart: " | id=mine | description=text | options level=2 | options level= | meta timeout=5s",
  recipient: "value=c@example.com | value=b@example.com | value=c@example.com",
};

const STRAY =
  `--force --force --all --full --simulate --help --wait --disabled --debug --brief --yes
  --promoted --bogus -x -- -5 extra web ash a=b =b meta op then with set clone`.split(/\s+/);

export function randomLines(seed: number, count: number): string[] {
  const random = new Prng(seed);
  const pick = (all: readonly string[]): string => all[random.below(all.length)] ?? "";
  const garbled = (words: readonly string[]): readonly string[] => {
    const at = 2 + random.below(words.length - 2);
    const word = words[at] ?? "";
    const rest = words.toSpliced(at, 1);
    const anywhere = random.below(words.length + 1);
    const variants = [
      words.toSpliced(anywhere, 0, pick(STRAY)),
      [...words, pick(STRAY)],
      words.toSpliced(anywhere, 0, "-f", "FILE"),
      rest.toSpliced(2 + random.below(rest.length - 1), 0, word),
      rest,
      words.toSpliced(at, 0, word),
    ];
    return variants[random.below(2 * variants.length)] ?? words;
  };
  return Array.from({ length: count }, () =>
    garbled(expand("<line>", GRAMMAR, random).trim().split(/\s+/))
      .filter((word) => word !== "")
      .map((word) => (word.includes("~") ? `'${word.replaceAll("~", " ")}'` : word))
      .join(" "),
  );
}
