/** Runs a writer: a program that changes files, and prints what it has done as lines of JSON until it is killed. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import type { DiskCall } from "./disk-call.ts";
import { readDiskTrace, straceArguments } from "./disk-trace.ts";
import { traceEnd } from "./trace-end.ts";

/** When the writer sent a message, on the clock of the trace. */
export interface Timed {
  readonly atMicros: number;
}

interface TracedRun<Message> {
  readonly messages: readonly (Message & Timed)[];
  /** The writer's calls on files under the folder. */
  readonly calls: readonly DiskCall[];
}

interface TracedRunOptions {
  readonly command: readonly string[];
  readonly messageCount: number;
  readonly folder: string;
  readonly traceFile: string;
}

/** Runs a writer until it has sent this many messages, and kills it. */
export async function runWriter<Message>(command: readonly string[], messageCount: number) {
  const [program = "", ...rest] = command;
  const child = spawn(program, rest, { stdio: ["ignore", "pipe", "inherit"] });
  const closed = once(child, "close");
  const messages: Message[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    messages.push(JSON.parse(line) as Message);
    if (messages.length === messageCount) child.kill("SIGKILL");
  }
  await closed;
  return { messages, pid: child.pid ?? 0 };
}

/**
 * Like `runWriter`, but records every change of a folder with `strace`. The time of each message is taken from the
 * trace too, because the writer's own clock would drift from the tracer's when the system time is corrected.
 */
export async function runTracedWriter<Message>(options: TracedRunOptions): Promise<TracedRun<Message>> {
  const { command, messageCount, folder, traceFile } = options;
  const traced = ["strace", ...straceArguments(traceFile), ...command];
  const { messages, pid } = await runWriter<Message>(traced, messageCount);
  await traceEnd(traceFile, pid);
  const { calls, lineMicros } = await readDiskTrace(traceFile, folder);
  const timed = messages.map((message, order) => {
    const atMicros = lineMicros[order];
    if (atMicros === undefined) throw new Error(`the trace ends before message ${order + 1}`);
    return { ...message, atMicros };
  });
  return { messages: timed, calls };
}
