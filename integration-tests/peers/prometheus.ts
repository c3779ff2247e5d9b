/** Runs a real Prometheus that scrapes a test's targets and answers its queries. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface PrometheusOptions {
  /** The path that `findDebianProgram` returned. */
  readonly binary: string;
  /** The directory for the configuration and the data. */
  readonly dir: string;
  /** For example `127.0.0.1:9090`. */
  readonly listen: string;
  /** The job name for all targets. */
  readonly job: string;
  /** Each target is scraped once a second. */
  readonly targets: readonly ScrapeTarget[];
}

export interface ScrapeTarget {
  readonly address: string;
  /** Target labels. They override scraped labels of the same name. */
  readonly labels?: Readonly<Record<string, string>>;
}

export interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [atSeconds: number, value: string];
}

export interface Prometheus {
  /** Returns no samples while Prometheus is starting. Rejects if the query is invalid. */
  ask(query: string): Promise<readonly Sample[]>;
  close(): Promise<void>;
}

export function startPrometheus(options: PrometheusOptions): Prometheus {
  const { binary, dir, listen, job, targets } = options;
  mkdirSync(dir, { recursive: true });
  const file = join(dir, "prometheus.yml");
  const groups = targets.map(({ address, labels = {} }) => ({ targets: [address], labels }));
  const jobs = [{ job_name: job, static_configs: groups }];
  const config = { global: { scrape_interval: "1s" }, scrape_configs: jobs };
  writeFileSync(file, JSON.stringify(config)); // JSON is valid YAML
  const args = [
    `--config.file=${file}`,
    `--storage.tsdb.path=${join(dir, "tsdb")}`,
    `--web.listen-address=${listen}`,
  ];
  const child = spawn(binary, args, { env: { PATH: process.env["PATH"] }, stdio: "ignore" });
  const ended = once(child, "exit");
  return {
    async ask(query) {
      const url = `http://${listen}/api/v1/query?query=${encodeURIComponent(query)}`;
      const answer = await fetch(url, { signal: AbortSignal.timeout(10_000) }).catch(() => null);
      if (answer === null || answer.status === 503) return [];
      const { data, error } = (await answer.json()) as {
        readonly data?: { readonly result: readonly Sample[] };
        readonly error?: string;
      };
      if (data === undefined) throw new Error(`${query}: ${error}`);
      return data.result;
    },
    async close() {
      child.kill("SIGTERM");
      await ended;
    },
  };
}
