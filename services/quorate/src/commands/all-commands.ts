/**
 * Registers all `quorate` commands. Commands that scripts call frequently are also listed in
 * load-commands.ts.
 */
import type { Cli } from "@quorate/cli";
import { addSimulateCommand } from "../compat/pacemaker/simulate/simulate-command.ts";
import type { Command } from "commander";
import { addAgentCommands } from "./agents/agent.ts";
import { addApplyCommand } from "./configuration/apply.ts";
import { addBackupCommands } from "./backup/backup.ts";
import { addBudgetCommand } from "./failover-time/budget.ts";
import { addCheckCommand } from "./status/nagios-check.ts";
import { addCibCommands } from "./configuration/cib.ts";
import { addCompletionCommands } from "./completion/completion.ts";
import { addConfigCommands } from "./configuration/config.ts";
import { addConsoleCommands } from "./console/console.ts";
import { addContextCommands } from "./access/login-and-cluster-contexts.ts";
import { addConfigureCommand } from "./configuration/configure.ts";
import { addConstraintCommands, addPropertyCommands } from "./resources/constraint.ts";
import { addCrashReportsCommands } from "./crash-reports/crash-reports.ts";
import { addCrmCommand } from "../compat/crm-command.ts";
import { addDatabaseCommands } from "./database/database.ts";
import { addDemoCommand } from "./demo/demo.ts";
import { addEventCommands } from "./status/events.ts";
import { addFenceCommands } from "./nodes/fence.ts";
import { addUpgradeCommands } from "./install/upgrade.ts";
import { addFileCommands } from "./files/file.ts";
import { addHealthCommands } from "./status/health.ts";
import { addHistoryCommand } from "./status/history.ts";
import { addImportCommand } from "./import/import.ts";
import { addInitCommands } from "./bootstrap/init.ts";
import { addTokenCommands } from "./bootstrap/token.ts";
import { addInstallCommand } from "./install/install.ts";
import { addNetworkCommands } from "./network/network.ts";
import { addClusterCommands } from "./nodes/cluster.ts";
import { addNodeCommands } from "./nodes/node.ts";
import { addNotifyCommands } from "./notify/notify.ts";
import { addPreflightCommand } from "./nodes/preflight.ts";
import { addPvfs2Commands } from "./pvfs2/pvfs2.ts";
import { addKeysCommand } from "./bootstrap/keys-rotate.ts";
import { addReadinessCommand } from "./failover-time/readiness.ts";
import { addRecoverCommand } from "./backup/recover.ts";
import { addCloneCommand, addGroupCommands } from "./resources/resource-create.ts";
import { addReportCommand } from "./report/report.ts";
import { addResourceCommands } from "./resources/resource.ts";
import { addDrillCommands } from "./rolling/drill.ts";
import { addRollingCommands } from "./rolling/rolling.ts";
import { addSbdCommands } from "./sbd/sbd.ts";
import { addSecretCommands } from "./secrets/secret.ts";
import { addStatusCommand } from "./status/status.ts";
import { addTakeoverCommands } from "./takeover/takeover.ts";
import { addUserCommands } from "./access/user.ts";
import { addWaitCommands } from "./status/wait.ts";
import { addWhyCommand } from "./status/why.ts";

/**
 * Adds all subcommands to `program`. Configure the program's output and error handling first,
 * because each subcommand copies those settings when it is added.
 */
export function addCommands(program: Command, cli: Cli): void {
  addStatusCommand(program, cli);
  addHealthCommands(program, cli);
  addCheckCommand(program, cli);
  addCibCommands(program, cli);
  addConfigureCommand(program, cli);
  addConfigCommands(program, cli);
  addApplyCommand(program, cli);
  addBackupCommands(program, cli);
  addNodeCommands(program, cli);
  addClusterCommands(program, cli);
  addNetworkCommands(program, cli);
  addResourceCommands(program, cli);
  addGroupCommands(program, cli);
  addCloneCommand(program, cli, "clone");
  addConstraintCommands(program, cli);
  addPropertyCommands(program, cli);
  addFenceCommands(program, cli);
  addSbdCommands(program, cli);
  addCrashReportsCommands(program, cli);
  addAgentCommands(program, cli);
  addInitCommands(program, cli);
  addTokenCommands(program, cli);
  addInstallCommand(program, cli);
  addUpgradeCommands(program, cli);
  addRollingCommands(program, cli);
  addDrillCommands(program, cli);
  addFileCommands(program, cli);
  addKeysCommand(program, cli);
  addSecretCommands(program, cli);
  addUserCommands(program, cli);
  addContextCommands(program, cli);
  addConsoleCommands(program, cli);
  addRecoverCommand(program, cli);
  addEventCommands(program, cli);
  addNotifyCommands(program, cli);
  addWaitCommands(program, cli);
  addWhyCommand(program, cli);
  addBudgetCommand(program, cli);
  addReadinessCommand(program, cli);
  addSimulateCommand(program, cli);
  addHistoryCommand(program, cli);
  addReportCommand(program, cli);
  addPreflightCommand(program, cli);
  addDatabaseCommands(program, cli);
  addPvfs2Commands(program, cli);
  addImportCommand(program, cli);
  addTakeoverCommands(program, cli);
  addDemoCommand(program, cli);
  addCrmCommand(program);
  addCompletionCommands(program, cli);
}
