/** All tools, in the order of docs/reference/crm-tools.md. */
import { COROSYNC_CFGTOOL } from "./corosync/corosync-cfgtool.ts";
import { COROSYNC_QUORUMTOOL } from "./corosync/corosync-quorumtool.ts";
import { CIBADMIN } from "./tools/cibadmin.ts";
import { CRM_ATTRIBUTE } from "./tools/crm-attribute.ts";
import { CRM_DIFF } from "./tools/crm-diff.ts";
import { CRM_FAILCOUNT } from "./tools/crm-failcount.ts";
import { CRM_MON } from "./tools/crm-mon.ts";
import { CRM_NODE } from "./tools/crm-node.ts";
import { CRM_RESOURCE } from "./tools/crm-resource.ts";
import { CRM_RULE } from "./tools/crm-rule.ts";
import { CRM_SHADOW } from "./tools/crm-shadow.ts";
import { CRM_SIMULATE } from "./tools/crm-simulate.ts";
import { CRM_STANDBY } from "./tools/crm-standby.ts";
import { CRM_TICKET } from "./tools/crm-ticket.ts";
import { CRM_VERIFY } from "./tools/crm-verify.ts";
import { CRMADMIN } from "./tools/crmadmin.ts";
import { PACEMAKERD } from "./tools/pacemakerd.ts";
import { STONITH_ADMIN } from "./tools/stonith-admin.ts";
import type { CrmTool } from "./tool.ts";

export const TOOLS: readonly CrmTool[] = [
  CRM_MON,
  CIBADMIN,
  CRM_RESOURCE,
  CRM_STANDBY,
  CRM_VERIFY,
  CRM_NODE,
  CRM_ATTRIBUTE,
  CRM_FAILCOUNT,
  STONITH_ADMIN,
  CRMADMIN,
  CRM_SIMULATE,
  CRM_DIFF,
  CRM_SHADOW,
  CRM_TICKET,
  CRM_RULE,
  PACEMAKERD,
  COROSYNC_QUORUMTOOL,
  COROSYNC_CFGTOOL,
];

export function toolNamed(name: string): CrmTool | null {
  return TOOLS.find((tool) => tool.name === name) ?? null;
}
