/** Tests units whose definition works against the cluster: restarts, wrappers, starts at boot. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { startSystemdCluster } from "../machines/cluster.ts";
import { HAS_MACHINES } from "../machines/systemd-machines.ts";
import {
  DAEMON,
  LIMIT_MS,
  UNIT_SITE,
  type UnitCluster,
  WAIT,
  initScript,
  service,
  withUnits,
} from "./unit-cluster.ts";

const RUNS = `ExecStart=${DAEMON}`;
const ALWAYS = service("Restart=always", "RestartForceExitStatus=SIGKILL");
const AT_BOOT = "[Install]\nWantedBy=multi-user.target\n";
/** Debian's PostgreSQL gets a warning for its TimeoutStopSec of an hour, and must get no other. */
const OTHER_WARNING = /warning(?!: trial: TimeoutStopSec lets)/;
const GENERATOR = `#!/bin/sh
mkdir -p "$1/multi-user.target.wants"
ln -s /etc/systemd/system/made.service "$1/multi-user.target.wants/"
`;

describe.runIf(HAS_MACHINES)("the definition of a unit", { timeout: LIMIT_MS }, () => {
  let cluster: UnitCluster;
  beforeAll(async () => {
    cluster = await withUnits(await startSystemdCluster({ site: UNIT_SITE, servers: true }));
  }, LIMIT_MS);
  afterEach(() => cluster.reset(), LIMIT_MS);
  afterAll(() => cluster?.close(), LIMIT_MS);

  const property = async (unit: string, name: string): Promise<string> =>
    (await cluster.here.must(`systemctl show -P ${name} ${unit}`)).trim();
  const warningsFor = (agent: string): Promise<string> =>
    cluster.quorate(`resource create trial ${agent} --dry-run --force`);
  const preflight = (): Promise<string> =>
    cluster.here.run("quorate preflight").then(({ stdout }) => stdout.replaceAll(/\s+/g, " "));
  const postgresql = async (): Promise<string> =>
    `postgresql@${(await cluster.here.must("ls /etc/postgresql")).trim()}-main`;

  test("the cluster counts a crash although `systemctl edit` has set Restart=always", async () => {
    await cluster.install({
      "edited.service": service(RUNS),
      "edited.service.d/override.conf": ALWAYS,
    });
    await cluster.create("systemd:edited op monitor interval=2s");
    await expect.poll(() => property("edited", "DropInPaths"), WAIT).toContain("quorate.conf");
    expect(await property("edited", "Restart")).toBe("no");
    await cluster.here.must("systemctl kill -s KILL edited");
    await expect.poll(() => cluster.failures().length, WAIT).toBe(1);
  });

  const stopTimeout = async (): Promise<string | undefined> =>
    /op stop [^\n]*timeout=(\w+)/.exec(await cluster.quorate("configure show app"))?.[1];

  test("a clean stop that takes longer than 100 s gets no node fenced", async () => {
    const slow = service(RUNS, "ExecStop=/bin/sleep 105", "TimeoutStopSec=2min");
    await cluster.install({ "slow.service": slow });
    await cluster.create("systemd:slow");
    await cluster.move(cluster.there);
    expect([cluster.failures(), cluster.fenced()]).toEqual([[], []]);
    await cluster.install({ "slow.service": service(RUNS) });
  });

  test.each([
    ["resource create app systemd:patient --disabled", "310s"],
    ["pcs resource create app service:patient --disabled", "310s"],
    ["configure primitive app systemd:endless meta target-role=Stopped", "540s"],
    ["resource create app systemd:patients.target --disabled", "310s"],
    ["resource create app lsb:plain --disabled", "540s"],
  ])("`%s` gives the stop %s", async (command, timeout) => {
    await cluster.install({
      "patients.target": "[Unit]\nWants=patient.service\n",
      "patient.service": `[Unit]\nPartOf=patients.target\n${service(RUNS, "TimeoutStopSec=150")}`,
      "endless.service": service(RUNS, "TimeoutStopSec=infinity"),
      "/etc/init.d/plain": '#!/bin/sh\n[ "$1" != status ] || exit 3\n',
    });
    expect(await cluster.quorate(command)).not.toMatch(/cannot read|PID file/);
    expect(await stopTimeout()).toBe(timeout);
  });

  test("a stop that may outlast the limit gets a warning", async () => {
    await cluster.install({ "endless.service": service(RUNS, "TimeoutStopSec=infinity") });
    expect(await warningsFor("systemd:endless")).toContain("warning: trial: TimeoutStopSec lets");
  });

  test("a node without the unit says so at the creation, and shortens no timeout", async () => {
    const statement = "primitive app systemd:partial meta target-role=Stopped";
    await cluster.install({ "partial.service": service(RUNS, "TimeoutStopSec=150") });
    await cluster.here.must("rm /etc/systemd/system/partial.service; systemctl daemon-reload");
    const trial = "quorate resource create trial systemd:partial --dry-run --force 2>&1";
    expect(await cluster.here.must(trial)).toContain("cannot read the unit of systemd:partial");
    await cluster.quorate(`configure ${statement}`);
    await cluster.here.must(`echo ${statement} | quorate configure load update -`);
    expect(await stopTimeout()).toBe("310s");
  });

  test("the creation of a launcher warns, and nothing fails", async () => {
    const launcher = service("Type=oneshot", "RemainAfterExit=yes", "ExecStart=/bin/sleep 0");
    await cluster.install({ "launcher.service": launcher });
    expect(await warningsFor("systemd:launcher")).toMatch(/warning: trial: .*\(Type=exec/);
    await cluster.create("systemd:launcher");
    expect(await cluster.quorate("resource update app meta priority=1")).not.toContain("warning");
    expect(cluster.failures()).toEqual([]);
  });

  test.each(["systemd", "lsb"])(
    "%s: an init script without a PID file gets a warning, and the advice works",
    async (standard) => {
      const script = initScript("", "kill $(cat /run/test-daemon.pid)");
      await cluster.install({ "/etc/init.d/vendor": script });
      expect(await warningsFor(`${standard}:vendor`)).toContain("add `# pidfile: PATH`");
      const advised = script.replace("\n", "\n# pidfile: /run/test-daemon.pid\n");
      await cluster.install({ "/etc/init.d/vendor": advised });
      expect(await warningsFor(`${standard}:vendor`)).not.toContain("warning");
      await cluster.create(`${standard}:vendor op monitor interval=2s`);
      await cluster.here.must("kill -KILL $(cat /run/test-daemon.pid)");
      await expect.poll(() => cluster.failures().length, WAIT).toBe(1);
    },
  );

  test("a problem names a drop-in that overrides ours, until it is removed", async () => {
    const file = "/etc/systemd/system/later.service.d/zzzzz.conf";
    const problems = async (): Promise<string> =>
      ((await cluster.status()).problems ?? []).map(({ text }) => text).join("\n");
    await cluster.install({ "later.service": service(RUNS) });
    await cluster.create("systemd:later op monitor interval=1s");
    await expect.poll(() => property("later", "DropInPaths"), WAIT).toContain("quorate.conf");
    await cluster.install({ [file]: ALWAYS });
    await expect.poll(problems, WAIT).toContain(`Remove Restart=always from ${file}`);
    await cluster.everywhere(`rm ${file}; systemctl daemon-reload`);
    await expect.poll(problems, WAIT).not.toContain(file);
  });

  test("a new executor replaces the drop-in of release 0.4.0, and restarts nothing", async () => {
    const directory = "/run/systemd/system/kept.service.d";
    await cluster.install({ "kept.service": service(RUNS) });
    await cluster.create("systemd:kept op monitor interval=1h");
    await expect.poll(() => property("kept", "DropInPaths"), WAIT).toContain("quorate.conf");
    const pid = await property("kept", "MainPID");
    await cluster.here.must(`sleep 3; mv ${directory}/*.conf ${directory}/50-quorate.conf
      systemctl daemon-reload; systemctl restart quorate-executor`);
    await expect
      .poll(() => property("kept", "DropInPaths"), WAIT)
      .toBe(`${directory}/zzzz-quorate.conf`);
    await cluster.settled();
    expect(await property("kept", "MainPID")).toBe(pid);
  });

  test("Debian's postgresql is reported, and its stop waits for the database", async () => {
    const real = await postgresql();
    // The shutdown takes long, as with a large checkpoint
    const slow = service(
      "ExecStop=",
      "ExecStop=/bin/sleep 8",
      "ExecStop=pg_ctlcluster --skip-systemctl-redirect -m fast %i stop",
    );
    await cluster.install({ "postgresql@.service.d/slow.conf": slow });
    const warning = new RegExp(
      `postgresql.service runs no daemon itself.* use systemd:${real} instead`,
    );
    await cluster.create("systemd:postgresql");
    await cluster.here.must("pg_isready");
    await cluster.move(cluster.there);
    expect((await cluster.here.run("pgrep -x postgres")).stdout).toBe("");
    expect(cluster.failures()).toEqual([]);
    expect(await warningsFor("systemd:postgresql")).toMatch(warning);
    expect(await preflight()).toMatch(warning);
    expect(await warningsFor(`systemd:${real}`)).not.toMatch(OTHER_WARNING);
  });

  test("a probe of the wrapper finds a database that runs without it", async () => {
    const real = await postgresql();
    await cluster.there.must(`systemctl start ${real}`);
    await cluster.quorate("resource create app systemd:postgresql --disabled");
    await expect
      .poll(() => cluster.failures()[0] ?? "", WAIT)
      .toContain(`${real}.service is active`);
    await expect
      .poll(async () => (await cluster.there.run("pgrep -x postgres")).code, WAIT)
      .toBe(1);
  });

  test("a target is reported as a wrapper, and its stop waits for its members", async () => {
    await cluster.install({
      "suite.target": "[Unit]\nWants=part.service\n",
      "part.service": `[Unit]\nPartOf=suite.target\n${service(RUNS, "ExecStop=/bin/sleep 5")}`,
    });
    await cluster.create("systemd:suite.target");
    await cluster.move(cluster.there);
    expect((await cluster.here.run("pgrep -x test-daemon")).stdout).toBe("");
    expect(cluster.failures()).toEqual([]);
    expect(await warningsFor("systemd:suite.target")).toContain("use systemd:part instead");
  });

  test.each([
    {
      name: "an alias",
      unit: "nickname",
      files: {
        "/usr/lib/systemd/system/real.service": service(RUNS, AT_BOOT, "Alias=nickname.service"),
      },
      enable: "systemctl enable real",
    },
    {
      name: "a unit file outside systemd's directories",
      unit: "linked",
      files: { "/opt/linked.service": `${service(RUNS)}${AT_BOOT}` },
      enable: "systemctl enable /opt/linked.service",
    },
    {
      name: "a link made by a generator",
      unit: "made",
      files: { "made.service": service(RUNS), "/etc/systemd/system-generators/make": GENERATOR },
      enable: "true",
    },
    {
      name: "a timer",
      unit: "timed",
      files: { "timed.service": service(RUNS), "timed.timer": `[Timer]\nOnBootSec=1y\n${AT_BOOT}` },
      enable: "systemctl enable timed.timer",
    },
    { name: "Debian's PostgreSQL", unit: null, files: {}, enable: "systemctl enable postgresql" },
  ])("refuses a start at boot through $name, and the advice works", async (one) => {
    const unit = one.unit ?? (await postgresql());
    await cluster.install(one.files);
    await cluster.everywhere(one.enable);
    const refusal = await cluster.here.run(`quorate resource create trial systemd:${unit}`);
    expect(refusal.code).toBe(65);
    const advice = /\. On node1[^:]*: (.*)/.exec(refusal.stderr)?.[1];
    expect(advice).toBeDefined();
    await cluster.create(`systemd:${unit}`);
    expect(await preflight()).toContain(advice);
    await cluster.reset();
    await cluster.everywhere(advice ?? "");
    const unexpected = one.unit === null ? OTHER_WARNING : /warning/;
    expect(await warningsFor(`systemd:${unit}`)).not.toMatch(unexpected);
    const atBoot = await cluster.here.must("systemctl list-dependencies --plain default.target");
    expect(atBoot).not.toMatch(/\b(?:real|linked|made|timed|postgresql)\b/);
    await cluster.create(`systemd:${unit}`);
    await expect.poll(() => property(unit, "Before"), WAIT).toContain("quorate-leave.service");
    expect(cluster.failures()).toEqual([]);
  });
});
