/**
 * Hand-maintained facts about callers of Pacemaker's tools, each with a reason. `find-pacemaker-tool-calls.ts`
 * cannot derive these facts from the source code.
 */

export const TOOLS = [
  "attrd_updater",
  "cibadmin",
  "cibsecret",
  "crm_attribute",
  "crm_diff",
  "crm_error",
  "crm_failcount",
  "crm_master",
  "crm_mon",
  "crm_node",
  "crm_report",
  "crm_resource",
  "crm_rule",
  "crm_shadow",
  "crm_simulate",
  "crm_standby",
  "crm_ticket",
  "crm_uuid",
  "crm_verify",
  "crmadmin",
  "iso8601",
  "pacemakerd",
  "ptest",
  "stonith_admin",
] as const;

/** The Debian packages to scan. `NO_PROGRAMS` matches their docs and tests, which are skipped. */
export const PACKAGES = [
  "cluster-glue",
  "crmsh",
  "drbd-utils",
  "fence-agents",
  "monitoring-plugins-contrib",
  "pcs",
  "prometheus-hacluster-exporter",
  "resource-agents",
  "resource-agents-paf",
] as const;
export const NO_PROGRAMS: RegExp =
  /\/share\/(?:doc|man|lintian|crmsh\/tests|resource-agents)\/|\/reports\/messages\.py$|\/usage\.py$|\/crm\.conf$/;

/** Functions and constants that expand to the start of a call, or to options. */
export const ALIASES: Readonly<Record<string, readonly string[]>> = {
  // ocf-shellfuncs chooses between these two commands, depending on the cluster's feature set
  ocf_promotion_score: ["crm_attribute -p", "crm_master -l reboot"],
  crm_mon_no_validation: ["crm_mon"],
  crm_master_reboot: ["crm_master -N node -l reboot"],
  "${OCF_RESKEY_delay}": ["-d 5s"],
  $XMLOPT: ["--output-as=xml", "--as-xml"],
  // mysql-common.sh defines these variables for the mysql and mariadb agents
  $CRM_ATTR: ["crm_attribute -N node"],
  $CRM_ATTR_REPL_INFO: ["crm_attribute --type crm_config --name name -s id"],
  "${CRM_ATTR_REPL_INFO}": ["crm_attribute --type crm_config --name name -s id"],
  // Constants in pcs and pcsd
  CRM_MON: ['"crm_mon"'],
  CIBADMIN: ['"cibadmin"'],
  PACEMAKERD: ['"pacemakerd"'],
  "settings.crm_resource_binary": ['"crm_resource"'],
  ...Object.fromEntries(
    TOOLS.flatMap((tool) => [
      [`__exec("${tool}")`, [`"${tool}"`]],
      [`settings.${tool}`, [`"${tool}"`]],
    ]),
  ),
};

export interface CallerNote {
  /** The file that contains the calls, written as `package/file`. */
  readonly caller: string;
  readonly why: string;
  readonly calls: readonly string[];
}

/** Calls that are assembled in several steps, so that no single source line contains them. */
export const COMPOSED: readonly CallerNote[] = [
  {
    caller: "prometheus-hacluster-exporter/ha_cluster_exporter",
    why: "it is a binary; these calls are from its source",
    calls: ["crm_mon -X --inactive", "cibadmin --query --local"],
  },
  {
    caller: "drbd-utils/crm-fence-peer.9.sh",
    why: "a function passes its arguments on, and the operation is in a variable",
    calls: [
      "cibadmin -Ql",
      "cibadmin -Q -t SECONDS",
      "cibadmin --create -o constraints -X XML",
      "cibadmin --replace -o constraints -X XML",
    ],
  },
  {
    caller: "drbd-utils/crm-fence-peer.sh",
    why: "a function passes its arguments on",
    calls: ["cibadmin -Ql", "cibadmin -Q -t SECONDS"],
  },
  {
    caller: "resource-agents-paf/pgsqlms",
    why: "the node is in a variable together with its option",
    calls: [
      "attrd_updater --private --lifetime reboot --name NAME --query --node NODE",
      "crm_master --lifetime forever --quiet --get-value --node NODE",
      "crm_master --lifetime forever --node NODE --quiet --update SCORE",
    ],
  },
  {
    caller: "resource-agents/azure-events",
    why: "a function supplies the last option",
    calls: [
      "crm_attribute --name NAME --update VALUE --type crm_config",
      "crm_attribute --name NAME --update VALUE --node NODE",
      "crm_attribute --name NAME --delete --type crm_config",
      "crm_attribute --name NAME --delete --node NODE",
      "crm_attribute --name NAME --query --quiet --default VALUE --type crm_config",
      "crm_attribute --name NAME --query --quiet --default VALUE --node NODE",
    ],
  },
  {
    caller: "cluster-glue/hb_report",
    why: "the tool is in a variable",
    calls: ["crm_simulate -D FILE -x FILE"],
  },
  {
    caller: "crmsh/cmd_status.py",
    why: "a table maps each subcommand to an option",
    calls: [
      "crm_mon -1 -r",
      "crm_mon -1 -n",
      "crm_mon -1 -o",
      "crm_mon -1 -t",
      "crm_mon -1 -f",
      "crm_mon -1 -V",
      "crm_mon -1 -Q",
      "crm_mon -1 --as-xml",
      "crm_mon -1 -s",
      "crm_mon -1 -c",
      "crm_mon -1 -D",
      "crm_mon -1 -R",
      "crm_mon -1 -b",
      "crm_mon -1 -ncrft",
      "crm_mon --help",
      "crm_simulate -LjV",
    ],
  },
  {
    caller: "crmsh/cibconfig.py",
    why: "options are added one by one",
    calls: [
      "cibadmin -p -R",
      "cibadmin -p -R --force",
      "cibadmin -p -P",
      "cibadmin -p -P --force",
      "crm_diff --no-version -o FILE -n -",
    ],
  },
  {
    caller: "crmsh/cibstatus.py",
    why: "options are added one by one",
    calls: ["crm_simulate -S -x FILE -VV -s -U", "crm_simulate -R -x FILE -VV -s -U -D FILE"],
  },
  {
    caller: "crmsh/utils.py",
    why: "the tool is a setting, and options are added one by one",
    calls: ["crm_simulate -x - -S -VV", "crm_simulate -x - -S -VV -s -U -D FILE"],
  },
  {
    caller: "crmsh/ui_node.py",
    why: "the tool or the operation is in a variable",
    calls: ["crm_node -p", "crm_node --force -R NODE"],
  },
  {
    caller: "crmsh/ui_resource.py",
    why: "options are added one by one",
    calls: [
      "crm_resource --quiet --move --resource ID --node NODE --lifetime DURATION --force",
      "crm_resource --ban --resource ID --node NODE --lifetime DURATION --force",
      "crm_resource --cleanup",
      "crm_resource --cleanup --resource ID --node NODE --force",
      "crm_resource --refresh",
      "crm_resource --refresh --resource ID --node NODE --force",
      "crm_resource -O -r ID",
      "crm_resource -O -r ID -N NODE",
      "cibsecret set ID NAME VALUE",
      "cibsecret stash ID NAME",
      "cibsecret unstash ID NAME",
      "cibsecret delete ID NAME",
      "cibsecret get ID NAME",
      "cibsecret check ID NAME",
    ],
  },
  {
    caller: "crmsh/ra.py",
    why: "a function passes its arguments on",
    calls: [
      "crm_resource --list-standards",
      "crm_resource --list-ocf-alternatives AGENT",
      "crm_resource --list-agents STD:PROV",
      "crm_resource --show-metadata SPEC",
    ],
  },
  {
    caller: "crmsh/ui_cib.py",
    why: "options are added one by one",
    calls: [
      "crm_shadow -b -c NAME",
      "crm_shadow -b -c NAME --force",
      "crm_shadow -b -e NAME",
      "crm_shadow -b -r NAME",
      "crm_shadow -b -C NAME --force",
      "crm_shadow -b -D NAME --force",
      "crm_shadow -b -d",
    ],
  },
  {
    caller: "crmsh/ui_site.py",
    why: "a table maps each subcommand to options",
    calls: [
      "crm_ticket -t ID -g",
      "crm_ticket --force -t ID -g",
      "crm_ticket -t ID -r",
      "crm_ticket -t ID -D NAME",
      "crm_ticket -t ID -s",
      "crm_ticket -t ID -a",
      "crm_ticket -t ID -G NAME",
    ],
  },
  {
    caller: "pcs/live.py",
    why: "options are added one by one",
    calls: [
      "cibadmin --local --query --scope=SECTION",
      "crm_mon --one-shot --inactive --show-detail --show-node-attributes --failcounts --fence-history=3",
      "crm_mon --help-all",
      "crm_node --name",
      "crm_resource --help-all",
      "crm_resource --wait --timeout=TIME",
      "crm_resource --cleanup --resource ID --node NODE --force",
      "crm_resource --cleanup --resource ID --operation OPERATION --interval N",
      "crm_resource --refresh --resource ID --node NODE --force",
      "crm_resource --move --resource ID --node NODE --master --lifetime DURATION",
      "crm_resource --ban --resource ID --node NODE --master --lifetime DURATION",
      "crm_resource --clear --resource ID --node NODE --master --expired",
      "crm_resource --validate --output-as xml --class CLASS --agent AGENT --provider PROVIDER --option PARAM",
      "crm_verify --live-check",
      "crm_verify -V -V --live-check",
      "crm_verify --xml-file FILE",
      "stonith_admin --help-all",
      "stonith_admin --history NODE --verbose",
      "stonith_admin --history NODE --cleanup",
      "stonith_admin --history NODE --broadcast",
      "stonith_admin --validate --output-as xml --agent AGENT --option PARAM",
    ],
  },
  {
    caller: "pcs/resource.py",
    why: "options are added one by one",
    calls: [
      "crm_mon --one-shot --inactive --include none,resources --resource ID --node NODE",
      "crm_resource --restart --resource ID --node NODE --timeout TIME",
      "crm_resource -r ID --force-start",
      "crm_resource -r ID --force-stop",
      "crm_resource -r ID --force-promote",
      "crm_resource -r ID --force-demote",
      "crm_resource -r ID --force-check --verbose --verbose",
    ],
  },
  {
    caller: "pcs/cluster.py",
    why: "options are added one by one",
    calls: [
      "cibadmin --replace --xml-file FILE --scope=SECTION",
      "crm_report -f TIME -t TIME FILE",
    ],
  },
  {
    caller: "pcs/utils.py",
    why: "options are added one by one",
    calls: ["cibadmin -l -Q --scope=SECTION"],
  },
  {
    caller: "pcs/resource.rb",
    why: "options are added one by one",
    calls: ["crm_mon --one-shot --inactive --output-as=xml"],
  },
];

/** Text that looks like a call but is not one. */
export const NOT_CALLS: readonly CallerNote[] = [
  {
    caller: "drbd-utils/drbd-attr",
    why: "a text for users",
    calls: ["attrd_updater --delay", "attrd_updater --name NAME"],
  },
  { caller: "drbd-utils/drbd", why: "a text for users", calls: ["crm_resource --locate"] },
  { caller: "crmsh/xmlutil.py", why: "a comment", calls: ["cibadmin -Q -o resources"] },
  { caller: "pcs/cluster.py", why: "a comment", calls: ["crm_node -R"] },
  {
    caller: "pcs/live.py",
    why: "searched for in the help text, or the start of a call that COMPOSED lists",
    calls: [
      "crm_resource --digests",
      "crm_resource --validate --output-as xml --class CLASS --agent AGENT",
      "stonith_admin --history",
      "stonith_admin --validate --output-as xml --agent AGENT",
    ],
  },
  {
    caller: "resource-agents/ocf-shellfuncs",
    why: "a function whose callers are found by its name",
    calls: ["crm_attribute -p RESOURCE", "crm_master -l reboot"],
  },
  {
    caller: "resource-agents/mysql-common.sh",
    why: "the beginning of a call, in a variable",
    calls: ["crm_attribute -N NODE", "crm_attribute --type crm_config --name NAME -s ID"],
  },
  {
    caller: "resource-agents/redis",
    why: "a function whose callers are found by its name",
    calls: ["crm_master -N NODE -l reboot"],
  },
  ...["azure-events", "azure-events-az"].map((file) => ({
    caller: `resource-agents/${file}`,
    why: "a function supplies the last option; COMPOSED lists the full calls",
    calls: [
      "crm_attribute --name NAME --delete",
      "crm_attribute --name NAME --query --quiet --default VALUE",
      "crm_attribute --name NAME --update VALUE",
    ],
  })),
  ...["crm-fence-peer.9.sh", "crm-unfence-peer.9.sh"].map((file) => ({
    caller: `drbd-utils/${file}`,
    why: "the operation is in a variable; COMPOSED lists the full calls",
    calls: ["cibadmin -o constraints -X XML"],
  })),
  {
    caller: "crmsh/cibconfig.py",
    why: "the start of a call that COMPOSED lists",
    calls: ["cibadmin -p", "crm_diff --no-version"],
  },
  {
    caller: "crmsh/ui_cib.py",
    why: "the start of a call that COMPOSED lists",
    calls: ["crm_shadow -b"],
  },
  {
    caller: "pcs/resource.py",
    why: "the start of a call that COMPOSED lists",
    calls: ["cibadmin -o resources -D --xpath", "crm_resource -r ID"],
  },
];
