/** Prometheus metric families as plain data. Pure. */

/**
 * The Prometheus metric type. `untyped` is used for a name taken from another exporter if the
 * name's suffix is reserved for a different type.
 */
export type MetricKind = "gauge" | "counter" | "untyped";

export interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** All samples of one metric. Every sample must have the same label names. */
export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  readonly kind: MetricKind;
  readonly samples: readonly Sample[];
}

type Row = readonly [labels: Readonly<Record<string, string>>, value: number | boolean];

export function gauge(name: string, help: string, rows: readonly Row[]): MetricFamily {
  return family("gauge", name, help, rows);
}

export function counter(name: string, help: string, rows: readonly Row[]): MetricFamily {
  return family("counter", name, help, rows);
}

export function untyped(name: string, help: string, rows: readonly Row[]): MetricFamily {
  return family("untyped", name, help, rows);
}

function family(kind: MetricKind, name: string, help: string, rows: readonly Row[]): MetricFamily {
  const samples = rows.map(([labels, value]) => ({ labels, value: Number(value) }));
  return { name, help, kind, samples };
}
