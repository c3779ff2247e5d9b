/** `crm_resource`: locates, configures and moves resources. The subcommands are in resource/. */
import { listAgents, listProviders, listStandards } from "../agents/list-agents.ts";
import { printMetadata } from "../agents/print-metadata.ts";
import { validateResource } from "../agents/validate.ts";
import { OUTPUT_FLAGS, generalFlags } from "../common-flags.ts";
import { listOptions } from "../options/list-options.ts";
import { type Work, asChange, asText } from "../output.ts";
import { cleanUp, refresh } from "../resource/cleanup.ts";
import { fail } from "../resource/fail.ts";
import { listIds, listOperations, listResources, locate } from "../resource/list.ts";
import { clear, place } from "../resource/move.ts";
import { deleteParameter, getParameter, setParameter } from "../resource/parameter.ts";
import { explain, printXml, removeResource } from "../resource/query-delete-explain-resource.ts";
import { waitUntilSettled } from "../resource/wait.ts";
import { type CrmTool, type GivenFlags, type Usage, differs, refused, works } from "../tool.ts";

const ADVANCED = "ids are generated automatically; use cibadmin to change an element by id";
const BYPASS = "set is-managed=false with -p and -m, and call the agent yourself";
const COLOCATED =
  "`quorate constraint list` lists constraints, and `quorate why RESOURCE` explains their effect";

const RESOURCE_FLAGS = {
  list: works("-L, --list", "list all resources with their states (default)"),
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
    "clear the failures and probe the resource again",
    "-P, --reprobe",
  ),
  set: differs(
    "-p, --set-parameter=NAME",
    "set a parameter, or with -m a meta attribute",
    "target-role, is-managed and old spellings such as target_role are meta attributes without -m too. " +
      "A meta attribute of a clone also replaces the values of the resources within it",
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
  expired: works("-e, --expired", "with --clear: only expired constraints, of -r or of all"),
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
  type: works("-t, --resource-type=ELEMENT", "primitive, group, clone ...; only -D needs it"),
  timeout: works("-T, --timeout=TIME", "with --wait and --validate: give up after this time"),
  force: works("-f, --force", "override safety checks"),
  quiet: works("-Q, --quiet", "print only names"),
  constraints: refused("-a, --constraints", "constraints of a resource", COLOCATED),
  stack: refused(
    "-A, --stack",
    "constraints of a resource and of those colocated with it",
    COLOCATED,
  ),
  recursive: refused("--recursive", "follow colocations", COLOCATED),
  fail: differs(
    "-F, --fail",
    "recover a primitive on --node, or on this node, as if it had failed",
    "the resource must be active there. A change of the DC or of the membership keeps the fail " +
      "count, but forgets a failure that has not been recovered yet",
  ),
  restart: refused("--restart", "stop and start a resource", "use `quorate crm resource restart`"),
  digests: refused("--digests", "digests of parameters", "digests are internal to the cluster"),
  forceDemote: refused("--force-demote", "demote locally, bypassing the cluster", BYPASS),
  forceStop: refused("--force-stop", "stop locally, bypassing the cluster", BYPASS),
  forceStart: refused("--force-start", "start locally, bypassing the cluster", BYPASS),
  forcePromote: refused("--force-promote", "promote locally, bypassing the cluster", BYPASS),
  forceCheck: refused("--force-check[=LEVEL]", "check locally, bypassing the cluster", BYPASS),
  standards: works("--list-standards", "list the classes of agents"),
  providers: works("--list-ocf-providers", "list the providers of OCF agents"),
  agents: works("--list-agents=STD:PROV", "list the agents of a class, or of an OCF provider"),
  alternatives: works("--list-ocf-alternatives=AGENT", "list the providers of an OCF agent"),
  metadata: works("--show-metadata=SPEC", "print the meta-data of an agent"),
  listOptions: differs(
    "--list-options=TYPE",
    "describe the meta attributes (primitive) or common device parameters (fencing)",
    "as in Pacemaker 3, with Quorate's options",
  ),
  all: differs("--all", "with --list-options: list all options", "this is always the case"),
  validate: differs(
    "--validate[=LEVEL]",
    "let an OCF agent check the parameters of -r, or of --option",
    "parameters that depend on a rule are left out",
  ),
  agentClass: works("--class=CLASS", "with --validate: the class of the agent"),
  agent: works("--agent=AGENT", "with --validate: the agent"),
  provider: works("--provider=PROVIDER", "with --validate: the provider of the agent"),
  option: works("--option=PARAM", "with --validate: a parameter, as NAME=VALUE"),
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

const COMMANDS: Readonly<Record<string, Work<GivenFlags>>> = {
  list: listResources,
  listRaw: listIds,
  operations: (given, context) => listOperations(given, context, "there"),
  allOperations: (given, context) => listOperations(given, context, "all"),
  queryXml: asText(printXml),
  queryXmlRaw: asText(printXml),
  get: getParameter,
  locate,
  why: asText(explain),
  cleanup: asChange(cleanUp),
  refresh: asChange(refresh),
  fail: asChange(fail),
  set: setParameter,
  deleteParameter,
  move: asChange(place),
  ban: asChange(place),
  clear: asChange(clear),
  delete: asChange(removeResource),
  wait: asChange(waitUntilSettled),
  standards: listStandards,
  providers: (given, context) => listProviders(null, given, context),
  alternatives: (given, context) => listProviders(given.value("alternatives"), given, context),
  agents: (given, context) => listAgents(given.value("agents") ?? "", given, context),
  metadata: (given, context) => printMetadata(given.value("metadata") ?? "", given, context),
  validate: validateResource,
  listOptions: (given, context) => listOptions(["primitive", "fencing"], given, context),
};

const PARAMETER_COMMANDS = ["get", "set", "deleteParameter"] as const;
const NODE_CHANGES = ["cleanup", "refresh", "fail", "move", "ban", "clear"] as const;

const USAGE: Usage<keyof typeof RESOURCE_FLAGS> = {
  commands: Object.keys(COMMANDS) as (keyof typeof RESOURCE_FLAGS)[],
  byDefault: "list",
  only: {
    expired: ["clear"],
    lifetime: ["move", "ban"],
    promoted: ["move", "ban", "clear"],
    node: [...NODE_CHANGES, "operations", "allOperations", "why"],
    resource: [
      ...PARAMETER_COMMANDS,
      "operations",
      "allOperations",
      "queryXml",
      "queryXmlRaw",
      "locate",
      "why",
      ...NODE_CHANGES,
      "delete",
      "wait",
      "validate",
    ],
    value: ["set"],
    meta: PARAMETER_COMMANDS,
    utilization: PARAMETER_COMMANDS,
    timeout: ["wait", "validate"],
    agentClass: ["validate"],
    agent: ["validate"],
    provider: ["validate"],
    option: ["validate"],
    all: ["listOptions"],
  },
  exclusive: [
    ["meta", "utilization"],
    ["resource", "agent"],
    ["resource", "agentClass"],
    ["resource", "provider"],
  ],
  repeatable: ["option"],
};

export const CRM_RESOURCE: CrmTool = {
  name: "crm_resource",
  about: "Shows where resources run, changes their settings, and moves them.",
  flags: RESOURCE_FLAGS,
  usage: USAGE,
  run(given: GivenFlags, context, command) {
    return COMMANDS[command]!(given, context);
  },
};
