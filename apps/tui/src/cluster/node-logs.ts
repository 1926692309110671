/** Reads the log files that `aspen up` keeps of its nodes. */
import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import { parseJson } from "@aspenjs/operator/internal";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { parseNodeFile, readSmallFile } from "@aspenjs/operator/internal/fs";
import { limits } from "../limits.ts";

export const LOG_LEVELS = ["debug", "info", "warn", "error"] as const;
export type LogLevelName = (typeof LOG_LEVELS)[number];

export interface NodeEvent {
  readonly nodeId: number;
  /** `undefined` for lines that the node did not write as a log entry, such as the report of a crash. */
  readonly wallMs: number | undefined;
  readonly level: LogLevelName;
  readonly message: string;
  /** The fields of the log line other than level, time and message, as `name=value` pairs. */
  readonly fields: string;
}

/** For each node ID, the byte offset at which the next read of the node's log file starts. */
export type LogOffsets = Readonly<Record<number, number>>;

export interface LogReading {
  readonly events: readonly NodeEvent[];
  readonly offsets: LogOffsets;
}

/** The numbers that pino uses for the log levels. */
const LEVEL_NUMBERS: Readonly<Record<LogLevelName, number>> = { debug: 20, info: 30, warn: 40, error: 50 };

/** Returns the ID of the cluster whose nodes keep their data in this directory of `aspen up`. */
export async function clusterIdIn(directory: string): Promise<string | undefined> {
  for (const nodeId of await nodeIdsIn(directory)) {
    try {
      const file = parseNodeFile(await readSmallFile(join(directory, String(nodeId), "node.json")));
      if (file !== undefined) return file.clusterId;
    } catch (error) {
      if (systemErrorCode(error) === "") throw error;
    }
  }
  return undefined;
}

/** Reads the lines that the nodes have logged since `offsets`. The first call reads only the end of each file. */
export async function readNodeLogs(directory: string, offsets: LogOffsets): Promise<LogReading> {
  const readings = await Promise.all(
    (await nodeIdsIn(directory)).map((nodeId) => readNodeLog(directory, nodeId, offsets[nodeId])),
  );
  const events = readings.flatMap((reading) => reading.events);
  return {
    events: events.toSorted((left, right) => (left.wallMs ?? 0) - (right.wallMs ?? 0)),
    offsets: Object.fromEntries(readings.map(({ nodeId, offset }) => [nodeId, offset])),
  };
}

async function nodeIdsIn(directory: string): Promise<readonly number[]> {
  const names = await readdir(directory);
  return names.filter((name) => /^\d+$/.test(name)).map(Number);
}

async function readNodeLog(directory: string, nodeId: number, offset: number | undefined) {
  const nothing = { nodeId, events: [], offset: offset ?? 0 };
  try {
    await using file = await open(join(directory, String(nodeId), "node.log"), "r");
    const { size } = await file.stat();
    // A file that is shorter than the last offset has been replaced, so the offset no longer applies.
    const isContinued = offset !== undefined && offset <= size;
    const from = Math.max(isContinued ? offset : 0, size - limits.eventTailBytes);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(size - from), 0, size - from, from);
    const text = buffer.subarray(0, bytesRead);
    const end = text.lastIndexOf("\n") + 1;
    const lines = text.subarray(0, end).toString().split("\n").slice(0, -1);
    // A read that starts at an arbitrary offset may start in the middle of a line, so its first line is dropped.
    const whole = from === 0 || (isContinued && from === offset) ? lines : lines.slice(1);
    return { nodeId, events: whole.map((line) => eventOf(nodeId, line)), offset: from + end };
  } catch (error) {
    if (systemErrorCode(error) === "") throw error;
    return nothing;
  }
}

export function eventOf(nodeId: number, line: string): NodeEvent {
  const record = parseRecord(line.slice(0, limits.eventLineUnitsMax));
  if (record === undefined) return { nodeId, wallMs: undefined, level: "error", message: line, fields: "" };
  const { level, time, msg, ...fields } = record;
  const wallMs = typeof time === "string" ? Date.parse(time) : Number.NaN;
  const others = Object.entries(fields).map(
    ([name, value]) => `${name}=${typeof value === "string" ? value : JSON.stringify(value)}`,
  );
  return {
    nodeId,
    wallMs: Number.isNaN(wallMs) ? undefined : wallMs,
    level: LOG_LEVELS.findLast((name) => Number(level) >= LEVEL_NUMBERS[name]) ?? "debug",
    message: typeof msg === "string" ? msg : "",
    fields: others.join(" "),
  };
}

function parseRecord(line: string): Readonly<Record<string, unknown>> | undefined {
  const value = parseJson(line);
  return typeof value === "object" && value !== null ? { ...value } : undefined;
}
