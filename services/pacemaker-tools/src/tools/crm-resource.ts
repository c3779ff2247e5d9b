/** `crm_resource`: locates, configures and moves resources. The subcommands are in resource/. */
import { CommandFailure, EXIT } from "@quorate/cli";
import { OUTPUT_FLAGS, generalFlags } from "../common-flags.ts";
import { cleanUp, refresh } from "../resource/cleanup.ts";
import type { ResourceGiven } from "../resource/parsed-flags.ts";
import { listIds, listOperations, listResources, locate } from "../resource/list.ts";
import { ban, clear, move } from "../resource/move.ts";
import { deleteParameter, getParameter, setParameter } from "../resource/parameter.ts";
import { explain, printXml, removeResource } from "../resource/query-delete-explain-resource.ts";
import { waitUntilSettled } from "../resource/wait.ts";
import {
  type CrmTool,
  type GivenFlags,
  type ToolContext,
  differs,
  refused,
  works,
} from "../tool.ts";

const AGENTS = "look in /usr/lib/ocf/resource.d, and call the agent with `meta-data`";
const ADVANCED = "ids are generated automatically; use cibadmin to change an element by id";
const BYPASS = "set is-managed=false with -p and -m, and call the agent yourself";
const COLOCATED =
  "cibadmin -Q -o constraints lists constraints, and `quorate why RESOURCE` explains their effect";

const RESOURCE_FLAGS = {
  list: differs(
    "-L, --list",
    "list all resources with their states (default)",
    "it shows the nodes too",
  ),
  listRaw: works("-l, --list-raw", "list the ids of all primitive instances"),
  operations: works("-O, --list-operations", "list operations on online nodes"),
  allOperations: works("-o, --list-all-operations", "list operations on all nodes"),
  queryXml: differs(
    "-q, --query-xml",
    "print the XML of a resource",
    "text only; templates are not expanded",
  ),
  queryXmlRaw: differs("-w, --query-xml-raw", "the same as --query-xml", "text only"),
  get: works("-g, --get-parameter=NAME", "print a parameter, or with -m a meta attribute"),
  locate: works("-W, --locate", "list the nodes on which a resource runs"),
  why: differs(
    "-Y, --why",
    "explain a resource's placement",
    "it prints the output of `quorate why`, and needs -r",
  ),
  cleanup: works("-C, --cleanup", "clear the failures of one resource, or of all"),
  refresh: works(
    "-R, --refresh",
    "clear the history and probe the resource again",
    "-P, --reprobe",
  ),
  set: differs(
    "-p, --set-parameter=NAME",
    "set a parameter, or with -m a meta attribute",
    "target-role, is-managed and old spellings such as target_role are meta attributes without -m too",
  ),
  deleteParameter: works(
    "-d, --delete-parameter=NAME",
    "delete a parameter, or with -m a meta attribute",
  ),
  move: works("-M, --move", "move a resource to --node, or off its current node", "--migrate"),
  ban: works("-B, --ban", "ban a resource from --node, or from its current node"),
  clear: works(
    "-U, --clear",
    "remove the constraints of --move and --ban",
    "--un-migrate, --un-move",
  ),
  expired: works("-e, --expired", "with --clear: only expired constraints"),
  lifetime: works(
    "-u, --lifetime=DURATION",
    "with -M and -B: expire after this time, such as PT1H or P2D",
  ),
  promoted: works("--promoted", "with -M, -B and -U: only for the promoted role", "--master"),
  delete: works("-D, --delete", "remove a resource from the CIB; needs -t"),
  wait: works("--wait", "wait until the cluster has nothing left to do"),
  resource: works("-r, --resource=ID", "the resource"),
  node: works("-N, --node=NODE", "the node", "-H, --host-uname=NODE"),
  value: works("-v, --parameter-value=VALUE", "the value for -p", "--property-value=VALUE"),
  meta: works("-m, --meta", "use a meta attribute"),
  utilization: works("-z, --utilization", "use a utilization attribute"),
  type: works("-t, --resource-type=ELEMENT", "with -D: primitive, group, clone ..."),
  timeout: works("-T, --timeout=TIME", "with --wait: give up after this time"),
  force: works("-f, --force", "override safety checks"),
  quiet: works("-Q, --quiet", "print only names"),
  constraints: refused("-a, --constraints", "constraints of a resource", COLOCATED),
  stack: refused(
    "-A, --stack",
    "constraints of a resource and of those colocated with it",
    COLOCATED,
  ),
  recursive: refused("--recursive", "follow colocations", COLOCATED),
  fail: refused(
    "-F, --fail",
    "simulate a failure",
    "monitors detect real failures; quorate simulate --op-inject shows what would happen",
  ),
  restart: refused(
    "--restart",
    "stop and start a resource",
    "-p target-role -m -v Stopped, then --wait, then -v Started",
  ),
  digests: refused("--digests", "digests of parameters", "digests are internal to the cluster"),
  forceDemote: refused("--force-demote", "demote locally, bypassing the cluster", BYPASS),
  forceStop: refused("--force-stop", "stop locally, bypassing the cluster", BYPASS),
  forceStart: refused("--force-start", "start locally, bypassing the cluster", BYPASS),
  forcePromote: refused("--force-promote", "promote locally, bypassing the cluster", BYPASS),
  forceCheck: refused("--force-check[=LEVEL]", "check locally, bypassing the cluster", BYPASS),
  standards: refused("--list-standards", "kinds of agents", AGENTS),
  providers: refused("--list-ocf-providers", "providers of agents", AGENTS),
  agents: refused("--list-agents=STD:PROV", "agents", AGENTS),
  alternatives: refused("--list-ocf-alternatives=AGENT", "providers of an agent", AGENTS),
  metadata: refused("--show-metadata=SPEC", "meta-data of an agent", AGENTS),
  validate: refused(
    "--validate[=LEVEL]",
    "let the agent check its parameters",
    "call the agent with `validate-all`; crm_verify checks the CIB",
  ),
  agentClass: refused("--class=CLASS", "for --validate", "see --validate"),
  agent: refused("--agent=AGENT", "for --validate", "see --validate"),
  provider: refused("--provider=PROVIDER", "for --validate", "see --validate"),
  option: refused("--option=PARAM", "for --validate", "see --validate"),
  operation: refused(
    "-n, --operation=OPERATION",
    "with -C: one operation only",
    "-C always clears all failures of the resource; omit this flag",
  ),
  interval: refused(
    "-I, --interval=N",
    "with -C: the interval of the operation",
    "-C always clears all failures of the resource; omit this flag",
  ),
  setName: refused("-s, --set-name=ID", "id of the set", ADVANCED),
  pairId: refused("-i, --nvpair=ID", "id of the nvpair", ADVANCED),
  ...OUTPUT_FLAGS,
  ...generalFlags("-h, --help"),
} as const;

type Work = (given: ResourceGiven, context: ToolContext) => Promise<number>;

const COMMANDS: Readonly<Record<string, Work>> = {
  list: listResources,
  listRaw: listIds,
  operations: (given, context) => listOperations(given, context, "there"),
  allOperations: (given, context) => listOperations(given, context, "all"),
  queryXml: printXml,
  queryXmlRaw: printXml,
  get: getParameter,
  locate,
  why: explain,
  cleanup: cleanUp,
  refresh,
  set: setParameter,
  deleteParameter,
  move,
  ban,
  clear,
  delete: removeResource,
  wait: waitUntilSettled,
};

export const CRM_RESOURCE: CrmTool = {
  name: "crm_resource",
  about: "Shows where resources run, changes their settings, and moves them.",
  flags: RESOURCE_FLAGS,
  run(given: GivenFlags, context) {
    const commands = given.all.filter(({ name }) => Object.hasOwn(COMMANDS, name));
    const names = new Set(commands.map(({ name }) => name));
    if (names.size > 1) {
      const spellings = [...names].map(
        (name) => RESOURCE_FLAGS[name as "list"].spelling.split("=")[0],
      );
      throw new CommandFailure(EXIT.usage, `${spellings.join(" and ")} exclude each other`);
    }
    const [name = "list"] = names;
    if (name !== "set" && given.has("value")) {
      throw new CommandFailure(EXIT.usage, "-v needs -p NAME to name the parameter");
    }
    return COMMANDS[name]!(given, context);
  },
};
