/** The top-level commands as `quorate --help` lists them: by task, the daily ones first. */

export interface Task {
  readonly title: string;
  /** A one-line summary for each command, in the order shown. */
  readonly commands: Readonly<Record<string, string>>;
}

export const TASKS: readonly Task[] = [
  {
    title: "Every day",
    commands: {
      status: "is everything all right? Show nodes, resources and problems",
      health: "what is wrong, and how is it repaired? Accept deliberate states",
      events: "what happened? Show failures, failovers and changes",
      why: "why does a resource run where it does, or not at all?",
      resource: "list, stop, start, move, clean up, create and delete resources",
      node: "list nodes; put one in standby or maintenance; stop or remove it",
      fence: "list, create and test fence devices; fence a node",
    },
  },
  {
    title: "Configure",
    commands: {
      constraint: "say where resources run, in which order, and with which others",
      property: "manage cluster properties",
      agent: "list the installed agents and their parameters",
      file: "share configuration files between the nodes",
      notify: "manage the recipients of alerts, and silence them",
      configure: "show and change the whole configuration in crmsh syntax",
      apply: "make the configuration equal to a file, or check that it is",
      cib: "list and revert configuration changes; read and change the XML",
      secret: "share passwords with all nodes",
      backup: "save the configuration to a file",
      restore: "restore the configuration from a file",
    },
  },
  {
    title: "Prepare for a failure",
    commands: {
      readiness: "would a failover work now?",
      budget: "how long may a failover take?",
      preflight: "are the machines set up correctly?",
      simulate: "what would the cluster do if a node or an operation failed?",
    },
  },
  {
    title: "Investigate and repair",
    commands: {
      history: "inspect and replay the scheduler's past decisions",
      report: "collect logs and configuration for a bug report",
      recover: "continue after a majority of the nodes is lost for good",
    },
  },
  {
    title: "Set up a cluster",
    commands: {
      demo: "watch a failover of five nodes on this machine",
      init: "create a cluster on this machine",
      join: "add this machine to a cluster",
      token: "create, list and revoke join tokens",
      takeover: "take over a running Pacemaker cluster without an outage",
      import: "convert the files of Heartbeat 2 or Corosync",
      "crash-reports": "fail over at once when a node's kernel crashes",
      sbd: "prepare and check shared disks for SBD fencing",
      database: "set up and look after a highly available PostgreSQL",
      pvfs2: "set up, extend and check PVFS2 (OrangeFS)",
    },
  },
  {
    title: "Maintain a cluster",
    commands: {
      cluster: "stop all nodes for a power cut or a move, and start them again",
      drill: "prove the failover by really fencing each node",
      rolling: "patch and reboot the nodes, one at a time",
      install: "install this version on this machine",
      upgrade: "show, perform or finish a rolling upgrade",
      network: "show and change node addresses and heartbeat links",
      keys: "replace the cluster key",
      config: "check this node's quorate.yaml",
    },
  },
  {
    title: "Give and get access",
    commands: {
      user: "manage users and their roles",
      login: "log in to a remote cluster",
      context: "choose among the clusters that you are logged in to",
      console: "enable the web console, and log in to it",
    },
  },
  {
    title: "Scripts and other tools",
    commands: {
      wait: "wait until the cluster, a resource or a node is ready",
      check: "print the status as a Nagios or Icinga plugin",
      alarm: "raise an event of your own",
      pcs: "run a command in pcs syntax",
      crm: "run a command in crmsh syntax, or one of Pacemaker's tools",
      completion: "print the shell completion script",
    },
  },
];

/** Released commands that keep working but are not listed, each with the preferred spelling. */
export const SUPERSEDED: Readonly<Record<string, string>> = {
  group: "resource group",
  clone: "resource clone",
};
