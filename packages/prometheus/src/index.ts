/**
 * Metrics of nodes, queues and locks in the text format of Prometheus. Metric names do not change between releases.
 * `@aspenjs/prometheus/http` serves them.
 * @packageDocumentation
 */
export { coordinationFamilies } from "./coordination-families.ts";
export { EXPOSITION_CONTENT_TYPE, expositionText } from "./exposition.ts";
export { metricsText } from "./metrics-text.ts";
export { nodeFamilies } from "./node-families.ts";

export type { CoordinationReading, LockReading, QueueReading } from "./coordination-families.ts";
export type { MetricFamily, MetricSample, MetricType } from "./exposition.ts";
export type { MetricsClient } from "./metrics-text.ts";
export type { NodeReading } from "./node-families.ts";
