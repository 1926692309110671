/**
 * Loaded into a node before its own program, only by benchmarks: on a signal it collects garbage and reports the memory
 * in use.
 */
export interface MemorySample {
  readonly samples: number;
  /** The size of the objects and buffers that are still in use. */
  readonly heldBytes: number;
  /** Memory of the process, with what V8 keeps for later. */
  readonly residentBytes: number;
}

let samples = 0;

process.on("SIGUSR2", () => {
  // Finalizers of the first collection may free memory that only the second one collects.
  globalThis.gc?.();
  setImmediate(() => {
    globalThis.gc?.();
    samples += 1;
    const { rss, heapUsed, external } = process.memoryUsage();
    const sample: MemorySample = { samples, heldBytes: heapUsed + external, residentBytes: rss };
    process.stderr.write(`${JSON.stringify({ level: 30, msg: "memory", ...sample })}\n`);
  });
});
