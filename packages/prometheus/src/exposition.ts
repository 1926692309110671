/** Metrics as text, in Prometheus' exposition format 0.0.4. */
import { assert } from "@aspenjs/runtime/internal";

/** The types of Prometheus metrics that Aspen reports. */
export type MetricType = "counter" | "gauge" | "histogram" | "summary";

/** One value of a metric, identified by its labels. */
export interface MetricSample {
  /** A suffix for the name of the metric family. Only the samples of summaries and histograms have one. */
  readonly suffix?: "_bucket" | "_count" | "_sum";
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** All samples of one metric. */
export interface MetricFamily {
  readonly name: string;
  readonly type: MetricType;
  readonly help: string;
  readonly samples: readonly MetricSample[];
}

/** The `Content-Type` with which to serve the result of {@link expositionText}. */
export const EXPOSITION_CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

const METRIC_NAME = /^[a-z][a-z0-9_]*$/;
const LABEL_NAME = /^[a-z][a-z0-9_]*$/;

/** Writes metrics in the text format that Prometheus scrapes. Families without samples are left out. */
export function expositionText(families: readonly MetricFamily[]): string {
  return families.map(familyText).join("");
}

function familyText({ name, type, help, samples }: MetricFamily): string {
  assert(METRIC_NAME.test(name), "a metric has a valid name");
  if (samples.length === 0) return "";
  const lines = samples.map(({ suffix = "", labels, value }) => `${name}${suffix}${labelsText(labels)} ${value}`);
  return [`# HELP ${name} ${escaped(help)}`, `# TYPE ${name} ${type}`, ...lines, ""].join("\n");
}

function labelsText(labels: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(labels).map(([name, value]) => {
    assert(LABEL_NAME.test(name), "a label has a valid name");
    return `${name}="${escaped(withoutControls(value)).replaceAll('"', '\\"')}"`;
  });
  return pairs.length === 0 ? "" : `{${pairs.join(",")}}`;
}

/**
 * Replaces control characters with visible `\uXXXX` text. Label values include names that users chose, the format has
 * no escape for these characters, and a terminal would obey them.
 */
function withoutControls(text: string): string {
  return text.replaceAll(
    /(?!\n)[\p{Cc}\p{Bidi_Control}\u2028\u2029\ufeff]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

function escaped(text: string): string {
  return text.replaceAll("\\", "\\\\").replaceAll("\n", "\\n");
}
