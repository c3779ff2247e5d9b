/**
 * The examples of every command. The help lists subcommands in the order of this table, so the
 * most used ones come first. help.test.ts requires an entry for each command, and parses each
 * example.
 */

export interface Examples {
  /** The arguments of each example; "" for the command by itself. */
  readonly lines: readonly string[];
  /** The closest command of Pacemaker, pcs or crmsh, for the reference. */
  readonly pacemaker?: string;
  /** Commands that answer a narrower or a neighbouring question, each with that question. */
  readonly seeAlso?: Readonly<Record<string, string>>;
}

export const EXAMPLES: Readonly<Record<string, Examples>> = {
  status: {
    lines: ["", "-1 -r", "-1 --summary", "--output-as json"],
    pacemaker: "crm_mon",
    seeAlso: {
      why: "why a resource is not running",
      readiness: "whether a failover would work now",
      preflight: "whether the machines are set up correctly",
      "wait healthy": "wait in a script until everything is all right",
      check: "the status as a Nagios or Icinga plugin",
    },
  },
  events: {
    lines: ["--since 2h", "--resource web", "--follow"],
    seeAlso: {
      "resource log": "a resource's operations, with the agent's output",
      "cib history": "configuration changes, with old and new values",
      "fence history": "fencing attempts",
      "history list": "the scheduler's decisions",
    },
  },
  why: { lines: ["web", "web --node node2"] },

  "resource list": { lines: [""], pacemaker: "pcs resource status" },
  "resource disable": { lines: ["web", "web --dry-run"], pacemaker: "pcs resource disable" },
  "resource manage": { lines: ["web"], pacemaker: "pcs resource manage" },
  "resource unmanage": { lines: ["web"], pacemaker: "pcs resource unmanage" },
  "resource enable": { lines: ["web"], pacemaker: "pcs resource enable" },
  "resource restart": { lines: ["web"], pacemaker: "pcs resource restart" },
  "resource move": {
    lines: ["web node2", "web node2 --lifetime 8h", "web --dry-run"],
    pacemaker: "crm_resource --move",
  },
  "resource rebalance": { lines: ["--dry-run", ""], pacemaker: "pcs resource relocate run" },
  "resource ban": { lines: ["web node2", "web --lifetime 8h"], pacemaker: "pcs resource ban" },
  "resource clear": { lines: ["web"], pacemaker: "crm_resource --clear" },
  "resource cleanup": { lines: ["", "web --node node2"], pacemaker: "crm_resource --cleanup" },
  "resource confirm-stopped": { lines: ["db --node node2"] },
  "resource accept-loss": { lines: ["db --node node2"] },
  "resource accept-disk": { lines: ["data --dry-run", "data"] },
  "resource log": { lines: ["web", "web --failed"] },
  "resource create": {
    lines: [
      "vip IPaddr2 ip=10.0.0.10 cidr_netmask=24 --group site",
      "web systemd:nginx op monitor interval=20s --group site",
      "proxy systemd:haproxy clone",
    ],
    pacemaker: "pcs resource create",
  },
  "resource update": { lines: ["vip ip=10.0.0.11"], pacemaker: "pcs resource update" },
  "resource set-meta": { lines: ["web migration-threshold 3"], pacemaker: "pcs resource meta" },
  "resource delete": { lines: ["web"], pacemaker: "pcs resource delete" },
  "resource group add": { lines: ["site vip web"], pacemaker: "pcs resource group add" },
  "resource group remove": { lines: ["site web"], pacemaker: "pcs resource group remove" },
  "resource op list": { lines: ["web"], pacemaker: "pcs resource config" },
  "resource op add": {
    lines: ["db monitor interval=9s role=Promoted"],
    pacemaker: "pcs resource op add",
  },
  "resource op update": {
    lines: ["web-monitor-10s timeout=1min"],
    pacemaker: "pcs resource update",
  },
  "resource op delete": { lines: ["web-monitor-10s"], pacemaker: "pcs resource op delete" },
  "resource clone": { lines: ["proxy", "proxy clone-max=2"], pacemaker: "pcs resource clone" },
  "resource promotable": { lines: ["db notify=true"], pacemaker: "pcs resource promotable" },

  "node list": { lines: [""], pacemaker: "crm_node --list" },
  "node standby": { lines: ["node1", "node1 --dry-run"], pacemaker: "pcs node standby" },
  "node online": { lines: ["node1"], pacemaker: "pcs node unstandby" },
  "node maintenance": { lines: ["node1", "node1 --off"], pacemaker: "pcs node maintenance" },
  "node stop": { lines: ["node1"], pacemaker: "pcs cluster stop" },
  "node start": { lines: ["node1"], pacemaker: "pcs cluster start" },
  "cluster stop": { lines: [""], pacemaker: "pcs cluster stop --all" },
  "cluster start": { lines: [""], pacemaker: "pcs cluster start --all" },
  "node expect-pause": { lines: ["node2 --for 2min", "node2 --cancel"] },
  "node remove": { lines: ["node5"], pacemaker: "pcs cluster node remove" },
  "node add": { lines: ["node6"], seeAlso: { join: "add a machine with a join token" } },
  "node replace": { lines: ["node3"] },

  "fence list": {
    lines: [""],
    pacemaker: "pcs stonith status",
    seeAlso: {
      "fence rehearse": "whether the devices work",
      "fence plan": "the order in which the devices are tried",
    },
  },
  "fence rehearse": { lines: ["", "--device ipmi1"] },
  "fence accept-key": { lines: ["pdu1 SHA256:7zkxbVYDHcWl2mN0dUq5sJtR8aPfE4gKo1yBvX3hLiw"] },
  "fence history": { lines: ["", "node2"], pacemaker: "stonith_admin --history" },
  "fence plan": { lines: ["", "node2"] },
  "fence node": { lines: ["node2", "node2 --off"], pacemaker: "stonith_admin --reboot" },
  "fence confirm": { lines: ["node2"], pacemaker: "stonith_admin --confirm" },
  "fence create": {
    lines: ["ipmi1 fence_ipmilan ip=10.0.1.1 username=admin password=secret pcmk_host_list=node1"],
    pacemaker: "pcs stonith create",
  },

  "constraint list": { lines: ["", "web"], pacemaker: "pcs constraint config" },
  "constraint location": {
    lines: ["web prefers node1=50", "web avoids node3"],
    pacemaker: "pcs constraint location",
  },
  "constraint order": { lines: ["storage then web"], pacemaker: "pcs constraint order" },
  "constraint colocation": {
    lines: ["web with storage", "web with db -INFINITY"],
    pacemaker: "pcs constraint colocation add",
  },
  "constraint update": { lines: ["location-web-node1-100 score=200"] },
  "constraint delete": { lines: ["location-web-node1-50"], pacemaker: "pcs constraint delete" },
  "property list": { lines: ["", "--all"], pacemaker: "pcs property config" },
  "property set": {
    lines: ["maintenance-mode=true", "stonith-timeout=90s"],
    pacemaker: "pcs property set",
  },
  "agent list": { lines: ["", "ocf:heartbeat", "stonith"], pacemaker: "pcs resource list" },
  "agent describe": { lines: ["IPaddr2", "fence_ipmilan"], pacemaker: "pcs resource describe" },

  "notify list": { lines: [""] },
  "notify silence": { lines: ["admins --for 2h --reason 'new switch'", "admins --end"] },
  "notify add": { lines: ["pager.yaml"] },
  "notify test": { lines: ["", "pager"] },
  "notify remove": { lines: ["pager"] },
  "notify deadletters": { lines: [""] },
  "notify retry": { lines: ["--all"] },

  configure: {
    lines: [
      "show",
      "primitive vip IPaddr2 params ip=10.0.0.1 op monitor 10s",
      "load update site.crm --dry-run",
    ],
    pacemaker: "crm configure",
  },
  "cib history": { lines: ["", "-n 5"] },
  "cib diff": { lines: ["0.12", "0.12 0.14"], pacemaker: "crm_diff" },
  "cib revert": { lines: ["0.12 --dry-run", "0.12"] },
  "cib verify": { lines: ["--live", "cib.xml"], pacemaker: "crm_verify" },
  "cib query": { lines: ["", "--section constraints"], pacemaker: "cibadmin --query" },
  "cib replace": { lines: ["cib.xml --dry-run"], pacemaker: "cibadmin --replace" },
  "cib modify": { lines: ["web.xml --section resources"], pacemaker: "cibadmin --modify" },
  "cib create": { lines: ["web.xml --section resources"], pacemaker: "cibadmin --create" },
  "cib delete": { lines: ["web.xml --section resources"], pacemaker: "cibadmin --delete" },
  backup: { lines: ["cib.xml"], pacemaker: "pcs config backup" },
  apply: {
    lines: ["site.crm --check", "site.crm", "site.crm --prune --allow-restart"],
    pacemaker: "crm configure load push",
  },
  restore: { lines: ["cib.xml --dry-run", "cib.xml"], pacemaker: "pcs config restore" },

  readiness: { lines: ["", "--lose room-a", "--lose node1 node2", "--lose pdu1"] },
  budget: { lines: ["", "site"] },
  preflight: { lines: [""] },
  simulate: {
    lines: ["--live-check --node-fail node2", "-x cib.xml --show-scores"],
    pacemaker: "crm_simulate",
  },

  "history list": { lines: ["", "-n 5"], seeAlso: { events: "what happened in the cluster" } },
  "history show": { lines: ["42"] },
  "history replay": { lines: ["42"], pacemaker: "crm_simulate -x pe-input-42.bz2" },
  "history diff": { lines: ["42", "42 43"] },
  report: { lines: ["", "--since 2h"], pacemaker: "crm_report" },
  recover: { lines: [""] },

  demo: { lines: ["", "--keep --console"] },
  init: { lines: ["", "--cluster shop --address 10.0.0.1"], pacemaker: "pcs cluster setup" },
  join: {
    lines: ["10.0.0.1 --token TOKEN", "10.0.0.1 --token TOKEN --witness"],
    pacemaker: "pcs cluster node add",
  },
  "token create": { lines: ["", "--once"] },
  "token list": { lines: [""] },
  "token revoke": { lines: ["--all"] },
  takeover: { lines: ["check", ""] },
  "takeover check": { lines: [""] },
  "takeover undo": { lines: [""] },
  import: {
    lines: [
      "--ha-cf /etc/ha.d/ha.cf --authkeys /etc/ha.d/authkeys " +
        "--cib /var/lib/heartbeat/crm/cib.xml --output-dir /etc/quorate",
      "--corosync-conf /etc/corosync/corosync.conf --authkey /etc/corosync/authkey " +
        "--cib cib.xml --output-dir /etc/quorate",
      "--ldev-conf /etc/ldev.conf --output-dir /root",
    ],
  },
  "crash-reports enable": { lines: [""] },
  "crash-reports status": { lines: [""] },
  "crash-reports disable": { lines: [""] },
  "sbd list": { lines: [""], pacemaker: "sbd list" },
  "sbd test": { lines: ["node2"], pacemaker: "sbd ping" },
  "sbd create": { lines: ["/dev/disk/by-id/scsi-sbd1"], pacemaker: "sbd create" },
  "pvfs2 apply": { lines: ["cluster.yaml --dry-run", "cluster.yaml"] },
  "pvfs2 check": { lines: ["pvfs2-fs.conf --cib cib.xml"] },
  "pvfs2 generate": { lines: ["--example", "cluster.yaml --output-dir out"] },
  "pvfs2 acknowledge": { lines: ["server1_daemon"] },
  "pvfs2 replace-storage": { lines: ["server1_daemon"] },

  "database create": {
    lines: [
      "shop --address 10.0.0.100/24 --read-address 10.0.0.101",
      "shop --address 10.0.0.100/24 --adopt 15/main --from node1",
    ],
  },
  "database set": { lines: ["shop max_connections=300", "shop --access pg_hba.conf"] },
  "database restart": { lines: ["shop"] },
  "database add-node": { lines: ["shop node4"] },
  "database remove-node": { lines: ["shop node4"] },
  "database recopy": { lines: ["shop node3"] },
  "database restore": { lines: ["shop --from node1"] },
  "database resume": { lines: [""] },
  "database abort": { lines: ["", "--force"] },

  "drill start": { lines: ["--dry-run", "--yes --detach"] },
  "drill status": { lines: ["", "--follow"] },
  "drill pause": { lines: [""] },
  "drill resume": { lines: [""] },
  "drill abort": { lines: [""] },
  "drill results": { lines: [""] },
  "drill clear": { lines: ["node1 node2"] },
  "rolling reboot": { lines: ["--hook apt --dry-run", "--hook apt --if-needed"] },
  "rolling status": { lines: ["", "--follow"] },
  "rolling pause": { lines: [""] },
  "rolling resume": { lines: [""] },
  "rolling abort": { lines: [""] },
  install: { lines: ["", "--back"] },
  "upgrade restart": { lines: ["--dry-run", ""] },
  "upgrade finish": { lines: [""] },
  "network show": { lines: [""] },
  "network set": { lines: ["node2 10.0.0.12"], pacemaker: "pcs cluster link update" },
  "network add-link": {
    lines: ["backup node1=10.1.0.1 node2=10.1.0.2"],
    pacemaker: "pcs cluster link add",
  },
  "network remove-link": { lines: ["backup"], pacemaker: "pcs cluster link delete" },
  "keys rotate": { lines: [""] },
  "file push": {
    lines: ["/etc/nginx/sites-available/shop", "/etc/shop/shop.conf --node node2 --mkdir"],
  },
  "file list": { lines: [""] },
  "file diff": { lines: ["", "/etc/shop/shop.conf --node node2"] },
  "file restore": { lines: ["/etc/shop/shop.conf --node node2"] },
  "file forget": { lines: ["/etc/shop/shop.conf"] },
  "database status": { lines: ["", "shop --output-as json"] },
  "secret set": { lines: ["pdu"] },
  "secret list": { lines: [""] },
  "secret remove": { lines: ["pdu"] },
  "config verify": { lines: ["", "new-quorate.yaml"], pacemaker: "corosync -t" },
  "config prepare": { lines: [""] },

  "user list": { lines: [""] },
  "user add": { lines: ["ops1 --role operator"] },
  "user remove": { lines: ["ops1"] },
  "user whoami": { lines: [""] },
  login: { lines: ["10.0.0.1 --token TOKEN"] },
  "context list": { lines: [""] },
  "context use": { lines: ["shop", "local"] },
  "context export": { lines: ["shop shop-login"] },
  "context remove": { lines: ["shop"] },
  "console login": { lines: [""] },
  "console logout": { lines: [""] },
  "console enable": { lines: [""] },
  "console disable": { lines: [""] },

  "wait healthy": { lines: ["--timeout 5min"], pacemaker: "crm_resource --wait" },
  "wait resource": { lines: ["web --timeout 90s"] },
  "wait node": { lines: ["node2"] },
  "wait reboot": { lines: ["node2 --timeout 10min"] },
  "health accept": { lines: ["standby node3 --for 7d", "fencing-disabled"] },
  "health revoke": { lines: ["standby node3"] },
  check: { lines: ["", "--timeout 5"], pacemaker: "crm_mon -s" },
  alarm: { lines: ["--message 'the backup failed' --resource db"] },
  pcs: { lines: ["resource disable web", "--help"], pacemaker: "pcs" },
  crm: { lines: ["resource stop web", "crm_mon -1"], pacemaker: "crm" },
  completion: { lines: ["bash"] },
};
