/** The pcs commands that Quorate does not have, each with what to use instead. */
import type { Commands } from "../call.ts";

const BY_INIT_AND_JOIN =
  "`quorate init` creates a cluster, and `quorate join` adds a machine to it";
const VOTES = "`quorate status` shows the votes; for two nodes, see docs/two-nodes.md";
const NO_DAEMON = "Quorate has no pcsd; `quorate login` controls a cluster from another machine";

export const UNSUPPORTED_COMMANDS: Commands = {
  "cluster setup|auth": BY_INIT_AND_JOIN,
  host: BY_INIT_AND_JOIN,
  "cluster node":
    "add a node by running `quorate join` on it, and remove one with `quorate node remove`",
  "cluster kill":
    "use systemctl to start or stop quorate.target on a node; " +
    "`quorate node stop` takes the node out of the cluster first",
  "cluster enable|disable": "use systemctl to enable or disable quorate.target on each node",
  "cluster destroy": "remove a node permanently with `quorate node remove`",
  "cluster link": "use `quorate network`",
  "cluster config|corosync|sync|reload": "each node's settings are in quorate.yaml",
  "cluster edit": "edit the file of `pcs cluster cib FILE`, and apply it with `cib-push`",
  "cluster cib-upgrade": "the CIB is upgraded whenever it is loaded",
  "config backup": "use `quorate backup FILE`",
  "config restore": "use `quorate restore FILE`",
  "config checkpoint": "use `quorate cib history`, `cib diff` and `cib revert`",
  "quorum|qdevice": VOTES,
  "status corosync|quorum|qdevice": VOTES,
  "pcsd|client": NO_DAEMON,
  "status pcsd": NO_DAEMON,
  "booth|dr": "Quorate manages one cluster, and grants no tickets",
  acl: "manage access with `quorate user add NAME --role ROLE`: see docs/security.md",
  "resource bundle": "Quorate does not run bundles",
  "resource relations": "use `pcs constraint ref` or `quorate why`",
  "resource standards|providers": "use `quorate agent list`",
  "resource debug-start|debug-stop|debug-promote|debug-demote|debug-monitor":
    "unmanage the resource, and call its agent yourself",
  "property defaults|describe": "the properties are those of Pacemaker; see its manual",
  "stonith sbd": "use `quorate sbd`: see docs/fencing.md",
  "stonith history cleanup|update": "all nodes have the same history, and old entries expire",
  "stonith update-scsi-devices": "use `pcs stonith update`",
};
