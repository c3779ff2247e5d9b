/** Follows docs/recipes/your-own-application.md, and checks what its prose promises. */
import { describe, expect, test } from "vitest";
import { followSection } from "../../databases/guide.ts";
import { machinesOf } from "../../testbed/guide-steps.ts";
import { STEP_MS, WAIT_MS, makePageReader, sectionsOf } from "../docs-page-runner.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import { writeFiles } from "../unit-resources/unit-cluster.ts";
import { nodeOf, useEngineCluster } from "./engine-cluster.ts";

const WAIT = { timeout: WAIT_MS, interval: 500 };
const SHOP = "curl -fsS -m 2 http://10.77.0.120:8080/";
const WIKI = "curl -fsS -m 2 http://10.77.0.121:8081/";
const HEALTHY = "quorate wait healthy --timeout 5min";

// Skipped without root
describe.runIf(HAS_MACHINES)("the recipe for one's own application", { timeout: STEP_MS }, () => {
  const cluster = useEngineCluster("services");
  const on = (node: string, command: string) => cluster().machine(node).must(command, STEP_MS);
  const answer = async (node: string, request: string): Promise<string> =>
    (await cluster().machine(node).run(request)).stdout.trim();

  async function follow(title: string): Promise<void> {
    const { machines } = cluster();
    const sections = sectionsOf("docs/recipes/your-own-application.md");
    const steps = sections.find((one) => one.title === title)?.steps ?? [];
    expect(steps).not.toEqual([]);
    for (const step of steps) {
      if (step.kind === "file") {
        for (const machine of machinesOf(step, machines.values()))
          writeFiles(machine, { [step.path]: step.text });
      } else if (step.kind === "command") {
        await makePageReader(machines).run(step.on, step.command, step.want);
      } else throw new Error(`this page may have no step of the kind ${step.kind}`);
    }
  }

  test.each(["Your own application", "A unit", "A container"])("%s works as typed", follow);

  test.each([
    { resource: "shop", crash: "systemctl kill --signal=KILL shop", request: SHOP },
    { resource: "wiki", crash: "docker kill wiki", request: WIKI },
  ])("a crashed $resource is restarted in place", async ({ resource, crash, request }) => {
    const node = await nodeOf(cluster(), resource);
    const after = cluster().events.mark();
    await on(node, crash);
    const starts = () => cluster().events.find({ type: "resource.started", resource, after });
    await expect.poll(starts, WAIT).toMatchObject([{ node }]);
    await expect.poll(() => answer(node, request), WAIT).toBe(node);
    await on(node, `quorate resource cleanup ${resource} && ${HEALTHY}`);
  });

  test("a reboot moves the container, and nothing fails or is fenced", async () => {
    const node = await nodeOf(cluster(), "wiki");
    const after = cluster().events.mark();
    await cluster().machine(node).reboot();
    await cluster().settled();
    const next = await nodeOf(cluster(), "wiki");
    expect(next).not.toBe(node);
    expect(await answer(next, WIKI)).toBe(next);
    expect(await on(node, "docker ps --all --quiet")).toBe("");
    expect(cluster().events.find({ type: "resource.failed", after })).toEqual([]);
    expect(cluster().fencings()).toEqual([]);
  });

  test("a start without the image stops the container everywhere, until a cleanup", async () => {
    const node = await nodeOf(cluster(), "wiki");
    const spare = node === "node1" ? "node2" : "node1";
    await on(spare, "docker tag wiki:1 kept:1 && docker rmi wiki:1");
    const after = cluster().events.mark();
    await on(spare, `quorate resource move site ${spare} --keep`);
    const failures = () => cluster().events.find({ type: "resource.failed", after });
    await expect.poll(failures, WAIT).toMatchObject([{ resource: "wiki", node: spare }]);
    await on(spare, "quorate resource clear site && quorate crm crm_resource --wait");
    expect(cluster().events.find({ type: "resource.started", resource: "wiki", after })).toEqual(
      [],
    );
    await on(spare, `docker tag kept:1 wiki:1 && quorate resource cleanup wiki && ${HEALTHY}`);
  });

  test("the orders work as typed, on the recipe for PostgreSQL", async () => {
    await followSection("PostgreSQL", cluster().machines, {
      edit: (text) => text.replace("create shop", "create postgresql"),
    });
    await follow("An application that needs a database");
    await on("node1", HEALTHY);
    expect(await nodeOf(cluster(), "postgresql-address")).toBe("node1");
  });

  test("a failover of the database restarts only the application that must wait", async () => {
    const after = cluster().events.mark();
    await on("node1", `quorate resource move postgresql-ha node2 && ${HEALTHY}`);
    const steps = () =>
      cluster()
        .events.find({ after })
        .filter(({ resource }) => /^(shop|wiki|postgresql-address)$/.test(resource ?? ""))
        .map(({ type, resource }) => `${resource} ${type}`)
        .filter((step) => /resource\.(started|stopped)$/.test(step));
    await expect
      .poll(steps, WAIT)
      .toEqual([
        "shop resource.stopped",
        "postgresql-address resource.stopped",
        "postgresql-address resource.started",
        "shop resource.started",
      ]);
    expect(await answer("node1", SHOP)).toBe(await nodeOf(cluster(), "shop"));
    expect(cluster().fencings()).toEqual([]);
  });
});
