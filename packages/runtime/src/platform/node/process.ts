import { hostname } from "node:os";

let host: string | undefined;

export function thisProcess(): { readonly host?: string; readonly pid?: number } {
  // This uses the global `process`, because importing `node:process` opens standard input and output, which adds
  // milliseconds to each start.
  return { host: (host ??= hostname()), pid: process.pid };
}

export function heapBytesMax(): number {
  return process.getBuiltinModule("node:v8").getHeapStatistics().heap_size_limit;
}
