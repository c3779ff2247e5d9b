/**
 * Checks the Grafana dashboard without running Grafana, against Grafana's schema types and the
 * documented rules of its dashboard-linter. metrics.test.ts runs the queries.
 */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Dashboard, Panel } from "@grafana/schema";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const PROJECT = join(import.meta.dirname, "..", "..", "..");
const text = readFileSync(join(PROJECT, "deploy", "monitoring", "grafana-quorate.json"), "utf8");

interface Target {
  readonly expr: string;
  readonly datasource: { readonly uid: string };
}

type BoardPanel = Omit<Panel, "targets"> & { readonly targets: readonly Target[] };

const board = JSON.parse(text) as Omit<Dashboard, "panels"> & {
  readonly panels: readonly BoardPanel[];
};
const variables = board.templating?.list ?? [];
const targets = board.panels.flatMap(({ title = "", targets: own }) =>
  own.map(({ expr, datasource }) => ({ title, expr, datasource })),
);

const SCHEMA = "@grafana/schema";
const OPTIONS = `${SCHEMA}/dist/esm/raw/composable`;
/** The schema module with the options of each panel type that the dashboard uses. */
const PANELS: Readonly<Record<string, string>> = {
  stat: `${OPTIONS}/stat/panelcfg/x/StatPanelCfg_types.gen`,
  bargauge: `${OPTIONS}/bargauge/panelcfg/x/BarGaugePanelCfg_types.gen`,
  timeseries: `${OPTIONS}/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen`,
};

/**
 * TypeScript source of a type that replaces enums with their string values, as they appear in JSON.
 */
const AS_JSON = `type AsJson<T> = T extends string ? \`\${T}\`
  : T extends readonly (infer U)[] ? AsJson<U>[]
  : T extends object ? { [K in keyof T]: AsJson<T[K]> } : T;`;

function programWith(content: string): string {
  const { panels } = JSON.parse(content) as typeof board;
  return [
    `import type { Dashboard } from "${SCHEMA}";`,
    ...Object.entries(PANELS).map(([name, place]) => `import type * as ${name} from "${place}";`),
    AS_JSON,
    `export const board: AsJson<Dashboard> = ${content};`,
    ...panels.map(
      ({ id, type, options }) =>
        `export const panel${id}: AsJson<Partial<${type}.Options>> = ${JSON.stringify(options)};`,
    ),
  ].join("\n");
}

describe("Grafana's types", () => {
  let dir = "";

  beforeAll(() => {
    dir = mkdtempSync(join(tmpdir(), "quorate-board-"));
    symlinkSync(join(PROJECT, "node_modules"), join(dir, "node_modules"));
  });

  afterAll(() => rmSync(dir, { recursive: true, force: true }));

  function problemsOf(content: string): string {
    writeFileSync(join(dir, "board.ts"), programWith(content));
    const how = ["--noEmit", "--strict", "--skipLibCheck", "--module", "nodenext"];
    const tsc = join(PROJECT, "node_modules", ".bin", "tsc");
    const { stdout, error } = spawnSync(process.execPath, [tsc, ...how, "board.ts"], {
      cwd: dir,
      encoding: "utf8",
      timeout: 60_000,
    });
    if (error !== undefined) throw error;
    return stdout;
  }

  test("accept the dashboard", { timeout: 120_000 }, () => expect(problemsOf(text)).toBe(""));

  test.each([
    ["colorMode", '"background"', '"backdrop"'],
    ["schemaVersion", "37", '"37"'],
    ["gridPos", '"gridPos"', '"position"'],
  ])("reject a wrong %s", { timeout: 120_000 }, (name, right, wrong) => {
    expect(text).toContain(right);
    expect(problemsOf(text.replace(right, wrong)), name).toMatch(/error TS/);
  });
});

/**
 * Two kinds of rule are skipped: `uneditable-dashboard`, because users import and customise the
 * dashboard, and the rules for the `job` and `instance` variables, because the dashboard shows one
 * whole cluster, which is one Prometheus job.
 */
describe("rules of dashboard-linter", () => {
  test("template-datasource-rule", () => {
    const sources = variables.filter(({ type }) => type === "datasource");
    const told = sources.map(({ name, label, query }) => ({ name, label, query }));
    expect(told).toEqual([{ name: "datasource", label: "Data source", query: "prometheus" }]);
  });

  test("template-on-time-change-reload-rule", () => {
    const queries = variables.filter(({ type }) => type === "query");
    expect(queries.map(({ name, refresh }) => [name, refresh])).toEqual([["cluster", 2]]);
  });

  test("panel-datasource-rule", () => {
    const sources = [...board.panels, ...targets].map(({ datasource }) => datasource?.uid);
    expect(new Set(sources)).toEqual(new Set(["${datasource}"]));
  });

  test("panel-title-description-rule, panel-no-targets-rule", () => {
    const lacking = board.panels.filter(
      ({ title, description, targets: own }) => !title || !description || own.length === 0,
    );
    expect(lacking.map(({ id }) => id)).toEqual([]);
  });

  test("panel-units-rule", () => {
    const known = ["bytes", "cps", "percentunit", "s", "short"];
    const units = board.panels.map(({ fieldConfig }) => fieldConfig?.defaults.unit ?? "none");
    expect([...new Set(units)].toSorted()).toEqual(known);
  });

  test("target-job-rule", () => {
    const selectors = targets.flatMap(({ expr }) => expr.match(/\b(?:quorate|ha)_\w+[^\w]?.{16}/g));
    expect(selectors.length).toBeGreaterThan(targets.length);
    expect(selectors.filter((one) => one?.includes('{job="$cluster"') !== true)).toEqual([]);
  });

  test("target-rate-interval-rule, target-counter-agg-rule", () => {
    const ranges = targets.flatMap(({ expr }) => expr.match(/\[[^\]]+\]/g) ?? []);
    expect(new Set(ranges)).toEqual(new Set(["[$__rate_interval]"]));
    const counters = targets.flatMap(({ expr }) => expr.match(/\w*\(?\w+_total\b/g) ?? []);
    expect(counters.length).toBeGreaterThan(2);
    expect(counters.filter((one) => !/^(?:rate|irate|increase)\(/.test(one))).toEqual([]);
  });
});
