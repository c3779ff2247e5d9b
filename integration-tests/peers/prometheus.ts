/** A real Prometheus that scrapes what a test has started, and answers its questions. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface PrometheusOptions {
  /** From `findDebianProgram`. */
  readonly binary: string;
  /** For its configuration and data. */
  readonly dir: string;
  /** `127.0.0.1:9090`. */
  readonly listen: string;
  /** Name of the job of all targets. */
  readonly job: string;
  /** Scraped once a second. */
  readonly targets: readonly ScrapeTarget[];
}

export interface ScrapeTarget {
  readonly address: string;
  /** They win over labels of the same name in what is scraped. */
  readonly labels?: Readonly<Record<string, string>>;
}

export interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [atSeconds: number, value: string];
}

export interface Prometheus {
  /** Nothing while it still starts. Rejects when the query is not valid. */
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
  writeFileSync(file, JSON.stringify(config)); // JSON is YAML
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
