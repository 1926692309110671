/** The response to `describeNode` as a row: a node's host, what it waits for, and its load. */
import { limits } from "@aspenjs/kv";
import type { NodeSummary } from "@aspenjs/kv/internal";
import type { NodeId } from "@aspenjs/ports";
import { textByteLength } from "@aspenjs/runtime/internal";
import { DURATION } from "../fields/duration.ts";
import { cell, COUNT, fields, ID, list, optional, record, type Field } from "../operations/field.ts";

const HOST_NAME_BYTES_MAX = 255;
const REASON_BYTES_MAX = 6_000;
const BUCKETS_MAX = 64;

export const HOST_NAME = shortenedText(HOST_NAME_BYTES_MAX);

const DURATIONS = record({
  count: COUNT,
  sumMs: COUNT,
  buckets: list(BUCKETS_MAX, record({ upToMs: DURATION, count: COUNT })),
});

export const NODE_SUMMARY: Field<NodeSummary & { readonly nodeId: NodeId }> = fields({
  nodeId: ID,
  hostName: optional(HOST_NAME),
  peerHosts: list(limits.peersMax, record({ nodeId: ID, hostName: HOST_NAME })),
  waitingFor: optional(shortenedText(REASON_BYTES_MAX)),
  clientCount: COUNT,
  keyCount: optional(COUNT),
  dataBytes: optional(COUNT),
  memoryBytes: optional(COUNT),
  readDurations: DURATIONS,
  writeDurations: DURATIONS,
});

/** Describes a text for people. A longer one is cut, because readers would reject the whole response. */
function shortenedText(bytesMax: number): Field<string> {
  return cell(
    // A UTF-16 code unit has at most three bytes in UTF-8.
    (text: string) => {
      const whole = text.toWellFormed();
      return textByteLength(whole) <= bytesMax ? whole : whole.slice(0, bytesMax / 3).toWellFormed();
    },
    (row, name) => row.text(name, bytesMax),
  );
}
