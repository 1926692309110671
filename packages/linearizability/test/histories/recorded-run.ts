import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { Operation } from "../../src/history/operation.ts";

/** A correct object, called sequentially. */
export interface RealObject<Input, Output> {
  call(input: Input): Output;
}

export interface RunShape {
  readonly operationCount: number;
  readonly processCount: number;
  /** Share of the calls that get no answer. Half of them take no effect either. */
  readonly unknownPercent: number;
  /** How far a call and its return may be from the effect. A larger spread gives more overlapping calls. */
  readonly spread: number;
}

/**
 * Calls the object sequentially and records the calls as if many processes had made them concurrently: the interval of
 * each call contains the time of its effect. The history is linearizable by construction.
 */
export function recordRun<Input, Output>(
  object: RealObject<Input, Output>,
  nextInput: () => Input,
  random: SeededRandom,
  { operationCount, processCount, unknownPercent, spread }: RunShape,
): Operation<Input, Output>[] {
  const freeAt = new Map<number, number>();
  const operations: Operation<Input, Output>[] = [];
  for (let position = 1; position <= operationCount; position += 1) {
    const effectAt = position * 4;
    const processId = pickFreeProcess(freeAt, processCount, effectAt, random);
    const invokedAt = Math.max(freeAt.get(processId) ?? 0, effectAt - random.below(4 * spread));
    const returnedAt = effectAt + random.below(4 * spread);
    const input = nextInput();
    const isUnknown = random.below(100) < unknownPercent;
    freeAt.set(processId, returnedAt + 1);
    if (isUnknown) {
      if (random.below(2) === 0) object.call(input);
      operations.push({ processId, input, invokedAt, outcome: { kind: "unknown" } });
      continue;
    }
    const output = object.call(input);
    operations.push({ processId, input, invokedAt, outcome: { kind: "returned", output, returnedAt } });
  }
  return operations;
}

/** A process without an open call at this time; a new one if all have one. */
function pickFreeProcess(
  freeAt: ReadonlyMap<number, number>,
  processCount: number,
  time: number,
  random: SeededRandom,
): number {
  const free = Array.from({ length: processCount }, (_, processId) => processId).filter((processId) => {
    return (freeAt.get(processId) ?? 0) <= time;
  });
  return free.length > 0 ? random.pick(free) : Math.max(processCount, freeAt.size);
}
