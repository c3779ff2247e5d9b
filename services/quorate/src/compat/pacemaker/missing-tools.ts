/**
 * Pacemaker and Heartbeat 2 tools that the `quorate` command does not provide, each with an
 * alternative.
 */
export const MISSING_TOOLS: Readonly<Record<string, string>> = {
  attrd_updater: "it is a separate program: deploy/ocf/tools/attrd_updater",
  cibsecret: "use `quorate secret set NAME`, and give the parameter the value secret:NAME",
  crm_error: "docs/reference/errors.md explains the exit codes",
  crm_master: "it is a separate program: deploy/ocf/tools/crm_master",
  crm_report: "quorate report writes one archive of the log, the events and the configuration",
  crm_uuid: "crm_node -i prints the id of this node",
  iso8601: "date -d parses ISO 8601 dates",
  ptest: "use its successor, crm_simulate",
};
