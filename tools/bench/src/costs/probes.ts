/** Measures the thread of one node through V8's inspector. Each `watch` returns a function that reads it. */
import type { Debugger, Profiler, Runtime } from "node:inspector";
import type { Instance } from "../instances/service.ts";
import { sum } from "../harness/statistics.ts";

export interface Count {
  readonly amount: number;
  /** The time in which the amount has come together, by the clock of the node's thread. */
  readonly seconds: number;
}

type Coverage = Profiler.TakePreciseCoverageReturnType & { readonly timestamp: number };

const SAMPLE_INTERVAL_US = 500;

/** Counts the function calls since the last reading. V8 stops optimizing, so calls that it would inline count too. */
export async function watchCalls(instance: Instance): Promise<() => Promise<Count>> {
  await inspect(instance, "Profiler.enable");
  let last = await inspect<Pick<Coverage, "timestamp">>(instance, "Profiler.startPreciseCoverage", {
    callCount: true,
    detailed: false,
  });
  return async () => {
    const { result, timestamp } = await inspect<Coverage>(instance, "Profiler.takePreciseCoverage");
    const seconds = timestamp - last.timestamp;
    last = { timestamp };
    return {
      seconds,
      amount: sum(result.flatMap(({ functions }) => functions.map(({ ranges }) => ranges[0]?.count ?? 0))),
    };
  };
}

/** Counts the bytes that are allocated on V8's heap, which leaves out the contents of all but the smallest buffers. */
export async function watchBytes(instance: Instance): Promise<() => Promise<Count>> {
  await evaluate(instance, `void (globalThis.allocatedBytes = (${watchOwnHeap.toString()})())`);
  return () => evaluate(instance, "allocatedBytes()") as Promise<Count>;
}

/** The node's thread gets this function as text, so it must use nothing of this module. */
function watchOwnHeap(): () => Count {
  const { GCProfiler, getHeapStatistics } = process.getBuiltinModule("node:v8");
  const collections = new GCProfiler();
  collections.start();
  const startMs = performance.now();
  const usedBytes = getHeapStatistics().used_heap_size;
  return () => {
    const seconds = (performance.now() - startMs) / 1_000;
    let bytes = getHeapStatistics().used_heap_size - usedBytes;
    for (const { beforeGC, afterGC } of collections.stop().statistics) {
      bytes += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
    }
    return { amount: bytes, seconds };
  };
}

/** Samples which function runs. The result leaves out the samples in which the thread was in its event loop. */
export async function watchSamples(instance: Instance): Promise<() => Promise<Profiler.ProfileNode[]>> {
  await inspect(instance, "Profiler.enable");
  await inspect(instance, "Profiler.setSamplingInterval", { interval: SAMPLE_INTERVAL_US });
  await inspect(instance, "Profiler.start");
  return async () => {
    const { profile } = await inspect<Profiler.StopReturnType>(instance, "Profiler.stop");
    return profile.nodes.filter(({ callFrame, hitCount = 0 }) => hitCount > 0 && callFrame.functionName !== "(idle)");
  };
}

export async function sourceOf(instance: Instance, scriptId: string): Promise<string> {
  await inspect(instance, "Debugger.enable");
  return (await inspect<Debugger.GetScriptSourceReturnType>(instance, "Debugger.getScriptSource", { scriptId }))
    .scriptSource;
}

async function evaluate(instance: Instance, expression: string): Promise<unknown> {
  const answer = await inspect<Runtime.EvaluateReturnType>(instance, "Runtime.evaluate", {
    expression,
    returnByValue: true,
  });
  if (answer.exceptionDetails !== undefined) throw new Error(`a probe has failed: ${answer.result.description}`);
  return answer.result.value;
}

function inspect<Result>(instance: Instance, method: string, parameters: object = {}): Promise<Result> {
  return instance.call("inspect", method, parameters) as Promise<Result>;
}
