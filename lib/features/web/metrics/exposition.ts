/** Metrics as data, and as the text that Prometheus reads. */
import { table } from "../../../base/table.ts";

export interface MetricSample {
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number;
  /** What follows the name: the parts of a histogram. */
  readonly suffix?: "_bucket" | "_sum" | "_count";
}

export interface Metric {
  readonly name: string;
  readonly type: "gauge" | "counter" | "histogram";
  readonly help: string;
  /** A metric without samples is left out. */
  readonly samples: readonly MetricSample[];
}

/** "text": Prometheus's own format 0.0.4, which everything reads. "openmetrics": its standardised successor. */
export type MetricsFormat = "text" | "openmetrics";

export const metricsTypes: Readonly<Record<MetricsFormat, string>> = {
  text: "text/plain; version=0.0.4; charset=utf-8",
  openmetrics: "application/openmetrics-text; version=1.0.0; charset=utf-8",
};

/** Returns the format that a request asks for. @param accept its header */
export function metricsFormatFor(accept: string): MetricsFormat {
  return accept.includes("application/openmetrics-text") ? "openmetrics" : "text";
}

const escapes = table({ "\\": "\\\\", "\n": "\\n", '"': '\\"' });
const escaped = (text: string) => text.replace(/[\\\n"]/g, (sign) => escapes[sign] ?? sign);

function numberText(value: number): string {
  return Number.isFinite(value) ? String(value) : value > 0 ? "+Inf" : value < 0 ? "-Inf" : "NaN";
}

function sampleText(name: string, { labels = {}, value, suffix }: MetricSample): string {
  const pairs = Object.entries(labels).map(([key, text]) => `${key}="${escaped(text)}"`);
  const all = pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
  return `${name}${suffix ?? ""}${all} ${numberText(value)}\n`;
}

function metricText({ name, type, help, samples }: Metric, format: MetricsFormat): string {
  // In OpenMetrics, the ending _total belongs to the samples of a counter, but not to its name.
  const isCounter = format === "openmetrics" && type === "counter";
  const family = isCounter ? name.replace(/_total$/, "") : name;
  // Several instances of a clone that are stopped look the same, but a series may appear only once.
  const lines = new Set(samples.map((sample) => sampleText(name, sample)));
  return `# HELP ${family} ${escaped(help)}\n# TYPE ${family} ${type}\n${[...lines].join("")}`;
}

/** Returns metrics as text. Gauges are the same in both formats. */
export function metricsText(metrics: readonly Metric[], format: MetricsFormat): string {
  return metrics
    .filter(({ samples }) => samples.length > 0)
    .map((metric) => metricText(metric, format))
    .join("");
}

/** What follows all metrics. */
export const metricsEnds: Readonly<Record<MetricsFormat, string>> = {
  text: "",
  openmetrics: "# EOF\n",
};
