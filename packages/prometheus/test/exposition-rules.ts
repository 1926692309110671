/**
 * Checks the exposition format 0.0.4 and the naming conventions of Prometheus. Written from their documentation,
 * independently of the code that prints the metrics.
 */
const HELP_LINE = /^# HELP ([a-zA-Z_:][a-zA-Z0-9_:]*) ((?:[^\\\n]|\\\\|\\n)*)$/;
const TYPE_LINE = /^# TYPE ([a-zA-Z_:][a-zA-Z0-9_:]*) (counter|gauge|histogram|summary|untyped)$/;
const SAMPLE_LINE = /^([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\{(.*)\})? (\S+)(?: (-?\d+))?$/;
const LABEL = /^([a-zA-Z_][a-zA-Z0-9_]*)="((?:[^"\\\n]|\\\\|\\"|\\n)*)"(?:,|$)/;
const NUMBER = /^(?:[+-]?Inf|NaN|[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)$/;
const NOT_BASE_UNITS =
  /_(milliseconds|ms|microseconds|us|nanoseconds|minutes|hours|kilobytes|megabytes|kb|mb|percent)(_|$)/;

/** All violations in the text, by line. */
export function expositionProblems(text: string): readonly string[] {
  if (text === "") return [];
  const problems: string[] = [];
  if (!text.endsWith("\n")) problems.push("the last line does not end with a newline");
  const lines = text.split("\n").slice(0, -1);
  const families = new Map<string, string>();
  const series = new Set<string>();
  let present = { name: "", type: "" };
  let helped: string | undefined;
  for (const [position, line] of lines.entries()) {
    const report = (problem: string): void => void problems.push(`line ${position + 1}: ${problem}: ${line}`);
    const help = HELP_LINE.exec(line);
    const type = TYPE_LINE.exec(line);
    const sample = SAMPLE_LINE.exec(line);
    if (help !== null) {
      helped = help[1];
    } else if (type !== null) {
      const [, name = "", kind = ""] = type;
      if (families.has(name)) report("a family must be contiguous and have one type");
      if (helped !== name) report("the help of the same name must come before the type");
      problems.push(...namingProblems(name, kind));
      families.set(name, kind);
      present = { name, type: kind };
    } else if (sample !== null) {
      const [, name = "", labels = "", value = ""] = sample;
      if (!namesOf(present).includes(name)) report("a sample must follow the type of its family");
      if (!NUMBER.test(value)) report("the value is not a number");
      const pairs = labelsOf(labels);
      if (pairs === undefined) report("malformed labels");
      const names = [...(pairs ?? new Map()).keys()] as readonly string[];
      if (names.some((label) => label.startsWith("__"))) report("a label name is reserved");
      if (names.includes("quantile") !== (present.type === "summary" && name === present.name)) {
        report("only the quantiles of summaries have the label quantile");
      }
      if (names.includes("le") !== name.endsWith("_bucket")) report("only the buckets of histograms have the label le");
      const key = `${name}${JSON.stringify([...(pairs ?? [])].map(String).sort())}`;
      if (series.has(key)) report("duplicate series");
      series.add(key);
    } else {
      report("neither help, type nor sample");
    }
  }
  return problems;
}

function namingProblems(name: string, type: string): readonly string[] {
  const problems: string[] = [];
  if (!name.startsWith("aspen_")) problems.push(`${name}: the prefix of the application is missing`);
  if ((type === "counter") !== name.endsWith("_total")) problems.push(`${name}: only counters end in _total`);
  if (NOT_BASE_UNITS.test(name)) problems.push(`${name}: not in base units`);
  if (/_(count|sum|bucket)$/.test(name)) problems.push(`${name}: the suffix is reserved for summaries`);
  return problems;
}

function namesOf({ name, type }: { readonly name: string; readonly type: string }): readonly string[] {
  if (type === "histogram") return [`${name}_bucket`, `${name}_sum`, `${name}_count`];
  return type === "summary" ? [name, `${name}_sum`, `${name}_count`] : [name];
}

function labelsOf(text: string): ReadonlyMap<string, string> | undefined {
  const labels = new Map<string, string>();
  let rest = text;
  while (rest !== "") {
    const label = LABEL.exec(rest);
    if (label === null || labels.has(label[1] ?? "")) return undefined;
    labels.set(label[1] ?? "", label[2] ?? "");
    rest = rest.slice(label[0].length);
  }
  return labels;
}
