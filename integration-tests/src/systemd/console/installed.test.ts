/** The console on installed machines: real agents, a floating address, and nginx as a TLS proxy. */
import { startRedfishServer } from "@quorate/fixtures/redfish-server";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { launchBrowser, newPage } from "../../console/browser.ts";
import { pageSteps } from "../../console/page-steps.ts";
import { reviewView } from "../../console/review-view.ts";
import { FENCING } from "../../databases/database-cluster.ts";
import { startSystemdCluster } from "../machines/cluster.ts";
import { TEST_ADDRESS } from "../machines/network.ts";
import type { ObservedCluster } from "../machines/observed-cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";

const ADDRESS = "10.77.0.101";
const LAN = "10.77.0.";
const BMC_PORT = 8443;
const wait = { timeout: 90_000, interval: 250 };

let cluster: ObservedCluster;
let bmc: Awaited<ReturnType<typeof startRedfishServer>>;
let browser: Browser;
let page: Page;
const faults: string[] = [];

const { press, follow, region, see, apply } = pageSteps(() => page);
const review = async (name: string) => faults.push(...(await reviewView(page, name)));
const must = (node: string, script: string) => cluster.machine(node).must(script);
const heading = () => page.locator(".page > .heading");
const holderOf = async (id: string, asked = "node1") =>
  (await cluster.status(asked)).resources.find((one) => one.id === id)?.nodes[0];

async function logIn(node: string, base?: string) {
  const { link } = JSON.parse(await must(node, "quorate console login --output-as json"));
  await page.goto(base === undefined ? link : base + new URL(link).hash);
  await see(/^Live from/);
}

async function create(kind: string, agent: string, fields: Record<string, string>) {
  await follow("Overview");
  await follow("New resource");
  await page.getByLabel("Class").selectOption(kind);
  await page.getByLabel("Agent").selectOption(agent);
  for (const [name, value] of Object.entries(fields))
    await page.getByLabel(new RegExp(`^${name}( \\(required\\))?$`)).fill(value);
  await press("Preview");
  await apply();
  await see("Running", heading());
}

describe.runIf(HAS_MACHINES)("the console on installed machines", { timeout: 600_000 }, () => {
  beforeAll(async () => {
    cluster = await startSystemdCluster({ servers: true, dataDisks: false, site: FENCING });
    await cluster.pollingClient.stop();
    for (const node of cluster.machines.keys())
      await must(node, `quorate console enable --name ${ADDRESS}`);
    bmc = await startRedfishServer({
      address: TEST_ADDRESS,
      port: BMC_PORT,
      user: "admin",
      password: "Se cret",
      hasPower: () => true,
      onPower: async () => {},
    });
    browser = await launchBrowser(LAN);
    page = await newPage(browser, faults, LAN);
    await logIn("node1", `https://${cluster.machine("node1").address}:7422/`);
  }, 600_000);
  afterAll(async () => {
    await browser?.close();
    await bmc?.close();
    await cluster?.close();
  });
  afterEach(() => expect(faults.splice(0)).toEqual([]));

  test("a unit, an address and a Redfish device are created in the browser", async () => {
    await create("systemd", "systemd:nginx", { "Resource name": "site" });
    expect(await must((await holderOf("site"))!, "systemctl is-active nginx")).toBe("active\n");
    const address = { "Resource name": "address", ip: ADDRESS, cidr_netmask: "24" };
    await create("ocf", "ocf:heartbeat:IPaddr2", address);
    const holder = (await holderOf("address"))!;
    expect(await must(holder, "ip -br address")).toContain(ADDRESS);
    await follow(holder);
    await see(/^Network 10\.77\.0\.0\/24/);
    await review("node-networks");
    await create("stonith", "stonith:redfish", {
      "Resource name": "bmc",
      ip: TEST_ADDRESS,
      ipport: String(BMC_PORT),
      username: "admin",
      password: "Se cret",
      ssl_fingerprint: bmc.fingerprint,
      pcmk_host_list: "node3",
    });
    await must("node1", "quorate fence rehearse --device bmc; quorate resource delete bmc site");
  });

  test("a database's page shows its copies", async () => {
    await must("node1", "quorate database create shop --address 10.77.0.100/24");
    await follow("Overview");
    await follow("shop-ha");
    const roles = () => region("Copies").locator(".badge").allInnerTexts();
    await expect.poll(roles, wait).toEqual(["Primary", "Standby", "Standby"]);
    await review("database");
  });

  test("the page follows the floating address when its node loses power", async () => {
    const holder = (await holderOf("address"))!;
    await logIn(holder, `https://${ADDRESS}:7422/`);
    await see(`Live from ${holder}`);
    await cluster.machine(holder).powerCut();
    const cutMs = Date.now();
    await see(new RegExp(`^Live from (?!${holder})`));
    process.stdout.write(`the page was live again after ${Date.now() - cutMs} ms\n`);
    await follow("Incidents");
    await see(`${holder} was lost`);
    await follow("Overview");
    await press("Start maintenance");
    await apply();
    await see("Maintenance: nothing is recovered");
  });

  test("it works behind nginx with TLS and a path prefix", async () => {
    const node = (await holderOf(
      "address",
      [...cluster.machines.values()].find((one) => one.isOn())!.name,
    ))!;
    const url = `https://${cluster.machine(node).address}/ha/`;
    await must(
      node,
      `cd /etc/nginx
      openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ha -keyout ha.key -out ha.crt
      echo 'server { listen 443 ssl; ssl_certificate ha.crt; ssl_certificate_key ha.key;
        location /ha/ { proxy_pass http://127.0.0.1:7422/; } }' >conf.d/ha.conf
      systemctl restart nginx
      quorate console enable --no-tls --listen 127.0.0.1:7422 --url ${url}`,
    );
    await logIn(node);
    expect(page.url()).toBe(`${url}#/`);
    await press("End maintenance");
    await apply();
    await page.getByRole("button", { name: "Start maintenance" }).waitFor();
    expect(await page.context().cookies(`${url}api/session`)).toMatchObject([{ secure: true }]);
  });
});
