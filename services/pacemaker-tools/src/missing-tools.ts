/** Tools of Pacemaker and Heartbeat that Quorate does not have, and what to do instead. */
export const MISSING_TOOLS: Readonly<Record<string, string>> = {
  attrd_updater: "it is a program of its own: deploy/ocf/tools/attrd_updater",
  cibsecret: "there are no secrets of the CIB: write the value into it with crm_resource -p",
  crm_error: "docs/errors.md explains the exit codes",
  crm_master: "it is a program of its own: deploy/ocf/tools/crm_master",
  crm_report: "quorate report writes one archive of the log, the events and the configuration",
  crm_rule: "crm_simulate -t DATETIME shows what the cluster would do then",
  crm_uuid: "crm_node -i tells the id of this node",
  iso8601: "date -d reads such dates",
  ptest: "it is crm_simulate today",
};
