/**
 * How many bytes a call allocates, on the heap and outside it, garbage included.
 *
 * Between two collections the growth of heap and external memory is the sum of all allocations. V8's profiler reports
 * every collection with the figures before and after it, so the sum does not depend on when garbage is collected.
 */
import { GCProfiler, getHeapStatistics, setFlagsFromString } from "node:v8";

// By default another thread frees dead buffers some time after a collection, which hides what is allocated meanwhile.
setFlagsFromString("--no-concurrent-array-buffer-sweeping");

export interface MemoryFigures {
  readonly usedHeapSize: number;
  readonly externalMemory: number;
}

export function memoryNow(): MemoryFigures {
  const { used_heap_size: usedHeapSize, external_memory: externalMemory } = getHeapStatistics();
  return { usedHeapSize, externalMemory };
}

/** Returns the growth of memory. Heap and external memory count separately, so that one's shrinking hides no growth. */
export function growthBytes(before: MemoryFigures, after: MemoryFigures): number {
  const heapBytes = Math.max(0, after.usedHeapSize - before.usedHeapSize);
  return heapBytes + Math.max(0, after.externalMemory - before.externalMemory);
}

/** Counts the garbage collections during the call. Without a collection, `growthBytes` alone is exact. */
export function collectionCount(run: () => void): number {
  const profiler = new GCProfiler();
  profiler.start();
  let count = 0;
  try {
    run();
  } finally {
    count = profiler.stop().statistics.length;
  }
  return count;
}

export function allocatedBytes(run: () => void): number {
  const profiler = new GCProfiler();
  profiler.start();
  let before = memoryNow();
  run();
  const after = memoryNow();
  let bytes = 0;
  for (const { beforeGC, afterGC } of profiler.stop().statistics) {
    bytes += growthBytes(before, beforeGC.heapStatistics);
    before = afterGC.heapStatistics;
  }
  return bytes + growthBytes(before, after);
}
