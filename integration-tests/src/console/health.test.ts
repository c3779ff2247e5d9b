/** A real Prometheus with alerts.yml, the console and the commands report the same conditions. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findDebianProgram } from "@quorate/fixtures/debian-programs";
import { freePorts } from "@quorate/fixtures/free-ports";
import { installation } from "@quorate/fixtures/installation";
import { startPrometheus } from "@quorate/fixtures/prometheus";
import { expect, onTestFinished, test } from "vitest";
import { STEP_TIMEOUT_MS, startTestCluster, testAgents } from "../testbed/test-cluster.ts";
import { launchBrowser, newPage } from "./browser.ts";
import { startConsoleProcess } from "./console-process.ts";
import { reviewView } from "./review-view.ts";

const METRICS_PORT = 9664;
/** Covers the delays of a condition and of its alert rule. */
const wait = { timeout: 75_000 + STEP_TIMEOUT_MS, interval: 1_000 };
const AGENT = `#!/bin/sh
state=$HA_RSCTMP/db
case $1 in
  start) echo 0 > $state; $HA_SBIN_DIR/crm_master -l reboot -v 5;;
  promote) echo 8 > $state;;
  demote) echo 0 > $state;;
  stop) rm -f $state;;
  monitor) exit $(cat $state || echo 7);;
  meta-data) echo '<resource-agent name="Database"><version>1.1</version><parameters/><actions>'
    printf '<action name="%s" timeout="20s"/>' start stop promote demote monitor
    echo '</actions></resource-agent>';;
  validate-all) ;;
  *) exit 3;;
esac
`;
const binary = await findDebianProgram({ package: "prometheus", name: "prometheus" });

test.skipIf(binary === null)(
  "a ping rule, an unpromotable standby and a deleted fence device",
  { timeout: 5 * wait.timeout },
  async () => {
    const cluster = await startTestCluster({ nodes: 3, groups: 1, metricsPort: METRICS_PORT });
    onTestFinished(() => cluster.close());
    const { hostAddress, dir, nodes } = cluster.layout;
    const prometheus = startPrometheus({
      binary: binary!,
      dir: join(dir, "prometheus"),
      listen: `${hostAddress}:${(await freePorts(1, hostAddress))[0]}`,
      job: "shop",
      targets: nodes.map(({ address }) => ({ address: `${address}:${METRICS_PORT}` })),
      ruleFiles: [join(installation.root, "deploy", "monitoring", "alerts.yml")],
    });
    onTestFinished(() => prometheus.close());
    const served = await startConsoleProcess(cluster.machine("node1").place.dir, "127.0.0.1");
    onTestFinished(() => served.kill());
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const faults: string[] = [];
    const page = await newPage(browser, faults);
    await page.goto(await served.link());

    const see = (name: string, text: string) =>
      page.getByRole("region", { name }).getByText(text).first().waitFor();
    const firing = async () =>
      (await prometheus.ask('ALERTS{alertname="QuorateProblem", alertstate="firing"}'))
        .map(({ metric }) => `${metric["severity"]} ${metric["kind"]}`)
        .toSorted();
    const quorate = async (line: string, code = 0): Promise<string> => {
      const result = await cluster.cli("node1", ...line.split(" "));
      expect(result.code, result.stdout + result.stderr).toBe(code);
      return result.stdout + result.stderr;
    };

    mkdirSync(join(testAgents(dir), "test"), { recursive: true });
    writeFileSync(join(testAgents(dir), "test", "Database"), AGENT, { mode: 0o755 });
    await quorate("resource create db ocf:test:Database --force");
    await quorate("resource promotable db --force");
    await quorate("wait healthy");
    await quorate("check");
    await quorate("crm crm_attribute -N node3 -l reboot -n master-db --update=-1000");
    await quorate("configure location connected server0 rule -inf: not_defined pingd");
    await expect.poll(firing, wait).toEqual(["critical resource-stopped", "warning redundancy"]);
    await see("Problems", "should be running but is stopped");
    await see("Problems", "db-clone on node3 cannot be promoted");
    expect(await quorate("health", 2)).toMatch(/^Health: CRITICAL - resource-stopped server0/);

    await quorate("health accept redundancy node3 --for 1h");
    await see("Notes", "Accepted");
    faults.push(...(await reviewView(page, "health")));
    await quorate("constraint delete connected");
    await quorate("wait healthy");
    expect(await quorate("status -1")).toMatch(/^Health: OK \(1 accepted condition\)/);

    expect(await quorate("resource delete pdu")).toContain("no fence device");
    await expect.poll(firing, wait).toEqual(["warning no-fencing"]);
    await see("Problems", "RESOURCES ARE NOT MANAGED");
    await quorate("check", 1);
    expect(faults).toEqual([]);
  },
);
