/** Renders metrics in the Prometheus text format. */
import { Counter, Gauge, Registry } from "prom-client";
import type { MetricFamily } from "./metric-family.ts";

/** Families without samples are omitted. */
export async function writeMetrics(families: readonly MetricFamily[]): Promise<string> {
  const registry = new Registry();
  for (const { name, help, kind, samples } of families) {
    const labelNames = Object.keys(samples[0]?.labels ?? {});
    const options = { name, help, labelNames, registers: [registry] };
    if (kind === "counter") {
      const metric = new Counter(options);
      if (samples.length === 0) registry.removeSingleMetric(name);
      for (const { labels, value } of samples) metric.inc(labels, value);
    } else {
      const metric = new Gauge(options);
      if (samples.length === 0) registry.removeSingleMetric(name);
      for (const { labels, value } of samples) metric.set(labels, value);
    }
  }
  const text = await registry.metrics();
  // prom-client has no `untyped` metrics, so patch the TYPE line
  return families
    .filter(({ kind }) => kind === "untyped")
    .reduce(
      (whole, { name }) => whole.replace(`# TYPE ${name} gauge`, `# TYPE ${name} untyped`),
      text,
    );
}
