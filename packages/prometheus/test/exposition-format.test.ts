import type { NodeObservation } from "@aspenjs/kv";
import { CLOCK_STANDINGS, PEER_CONTACTS } from "@aspenjs/kv/internal";
import type { NodeMetrics } from "@aspenjs/ports";
import { NODE_ROLES } from "@aspenjs/ports/internal";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { expositionText, type MetricFamily } from "../src/exposition.ts";
import { nodeFamilies, type NodeReading } from "../src/node-families.ts";
import { expositionProblems } from "./exposition-rules.ts";

const natural = fc.maxSafeNat();
const durationMs = fc.double({ min: 0, max: 1e12, noNaN: true });
const logId = fc.record({ term: natural, index: natural });
const latency = fc.record({ count: natural, p50Ms: durationMs, p99Ms: durationMs, maxMs: durationMs });
const nodeMetrics: fc.Arbitrary<NodeMetrics> = fc.record({
  nodeId: fc.maxSafeNat().map((id) => Math.max(1, id)),
  role: fc.constantFrom(...NODE_ROLES),
  term: natural,
  vote: fc.option(natural, { nil: undefined }),
  leader: fc.option(natural, { nil: undefined }),
  lastLogId: logId,
  committedIndex: natural,
  appliedIndex: natural,
  snapshotLogId: logId,
  purgedLogId: logId,
  peers: fc.uniqueArray(
    fc.record({
      nodeId: natural,
      matchIndex: natural,
      replication: fc.constantFrom("probe", "replicate", "snapshot"),
      lastContactMs: fc.option(durationMs, { nil: undefined }),
    }),
    { selector: ({ nodeId }) => nodeId, maxLength: 5 },
  ),
  quorumAckAgeMs: fc.option(durationMs, { nil: undefined }),
  proposalsInFlight: natural,
  readsWaiting: natural,
  applyLatency: latency,
  logWriteLatency: latency,
});
const observation: fc.Arbitrary<NodeObservation> = fc.record({
  nodeId: natural,
  diskAvailableBytes: fc.option(natural, { nil: undefined }),
  peers: fc.uniqueArray(
    fc.record({
      nodeId: natural,
      contact: fc.constantFrom(...PEER_CONTACTS),
      contactAgeMs: durationMs,
      clock: fc.option(
        fc.record({
          offsetMs: fc.double({ min: -1e12, max: 1e12, noNaN: true }),
          roundTripMs: durationMs,
          exchanges: natural,
          standing: fc.constantFrom(...CLOCK_STANDINGS),
        }),
        { nil: undefined },
      ),
    }),
    { selector: ({ nodeId }) => nodeId, maxLength: 5 },
  ),
  reach: fc.constant(undefined),
});
const blobRepairs = fc.record({ damagedBlobs: natural, repairedBlobs: natural });
const readings: fc.Arbitrary<readonly NodeReading[]> = fc.uniqueArray(
  fc.oneof(
    fc
      .record({ metrics: nodeMetrics, observation, blobRepairs })
      .map((answer) => ({ ...answer, nodeId: answer.metrics.nodeId })),
    fc.record({ nodeId: natural, metrics: fc.constant(undefined) }),
  ),
  { selector: ({ nodeId }) => nodeId, maxLength: 5 },
);

describe("the exposition text", () => {
  test("follows the format for any metrics", async () => {
    await fc.assert(
      fc.property(readings, (nodes) => {
        expect(expositionProblems(expositionText(nodeFamilies(nodes)))).toEqual([]);
      }),
    );
  });

  test("follows the format for any help text and label value", async () => {
    const text = fc.string({ unit: fc.constantFrom("a", "\\", '"', "\n", "}", ",", "=", "é") });
    await fc.assert(
      fc.property(text, text, (help, value) => {
        const family: MetricFamily = {
          name: "aspen_x",
          type: "gauge",
          help,
          samples: [{ labels: { of: value }, value: 1 }],
        };
        expect(expositionProblems(expositionText([family]))).toEqual([]);
      }),
    );
  });

  test("has only the sample aspen_node_up 0 for a node that does not respond", () => {
    expect(expositionText(nodeFamilies([{ nodeId: 7, metrics: undefined }]))).toBe(
      '# HELP aspen_node_up 1 if the node answered, 0 if not.\n# TYPE aspen_node_up gauge\naspen_node_up{node="7"} 0\n',
    );
  });
});

test.each([
  ["a missing newline at the end", "# HELP aspen_x y\n# TYPE aspen_x gauge\naspen_x 1"],
  ["a sample before its type", "aspen_x 1\n"],
  [
    "a family that is not contiguous",
    "# HELP aspen_x y\n# TYPE aspen_x gauge\naspen_x 1\n# HELP aspen_x y\n# TYPE aspen_x gauge\n",
  ],
  ["a duplicate series", "# HELP aspen_x y\n# TYPE aspen_x gauge\naspen_x 1\naspen_x 2\n"],
  ["a counter without its suffix", "# HELP aspen_x y\n# TYPE aspen_x counter\naspen_x 1\n"],
  ["milliseconds", "# HELP aspen_x_ms y\n# TYPE aspen_x_ms gauge\naspen_x_ms 1\n"],
  ["an open quote", '# HELP aspen_x y\n# TYPE aspen_x gauge\naspen_x{a="b} 1\n'],
  ["a value that is not a number", "# HELP aspen_x y\n# TYPE aspen_x gauge\naspen_x one\n"],
])("the rules reject %s", (_title, text) => {
  expect(expositionProblems(text)).not.toEqual([]);
});

test("control characters in a label become text with valid escapes", () => {
  const samples = [{ labels: { queue: "a\u001b[31m\r\n" }, value: 1 }];
  const text = expositionText([{ name: "jobs", type: "gauge", help: "Jobs.", samples }]);
  expect(text).toContain(String.raw`jobs{queue="a\\u001b[31m\\u000d\n"} 1`);
});
