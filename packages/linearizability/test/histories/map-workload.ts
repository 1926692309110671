import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import type { Operation } from "../../src/history/operation.ts";
import type { MapEntry, MapInput, MapOutput, MapStep } from "../../src/models/map/operations.ts";
import { RealMap } from "../objects/real-objects.ts";
import { recordRun, type RunShape } from "./recorded-run.ts";

const GROUP_SIZE = 4;
const KEYS = Array.from({ length: 20 }, (_, index) => `key-${index}`);

/** 16 processes that call most of the time. */
export function largeShape(operationCount: number): RunShape {
  return { operationCount, processCount: 16, unknownPercent: 2, spread: 16 };
}

/** Calls on 20 keys in groups of 4. Each write has a new value; conditions expect recently written values. */
class MapWorkload {
  readonly #random: SeededRandom;
  readonly #recent = new Map<string, number>();
  #written = 0;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  keyAndGroup(): { readonly key: string; readonly group: readonly string[] } {
    const key = this.#random.pick(KEYS);
    const first = KEYS.indexOf(key) - (KEYS.indexOf(key) % GROUP_SIZE);
    return { key, group: KEYS.slice(first, first + GROUP_SIZE) };
  }

  scanOrChange(group: readonly string[], percent: number): MapInput {
    this.#written += 1;
    if (percent % 2 === 0) return { kind: "scan", keys: group };
    return { kind: "setMany", entries: group.map((name): MapEntry => [name, this.#written]) };
  }

  onOneKey(key: string, percent: number): MapInput {
    this.#written += 1;
    if (percent < 50) return { kind: "get", key };
    if (percent < 55) return { kind: "delete", key };
    const expected = this.#recent.get(key);
    this.#recent.set(key, this.#written);
    if (percent < 75) return { kind: "compareAndSwap", key, expected, value: this.#written };
    return { kind: "set", key, value: this.#written };
  }

  /** Changes two keys, or reads the whole group if the condition fails. One in four has no condition. */
  transaction(group: readonly string[]): MapInput {
    this.#written += 1;
    const changed = [this.#random.pick(group), this.#random.pick(group)];
    const conditionCount = this.#random.below(4) === 0 ? 0 : 1;
    const conditions = changed.slice(0, conditionCount).map((key) => ({ key, expected: this.#recent.get(key) }));
    for (const key of changed) this.#recent.set(key, this.#written);
    const sets = changed.map((key): MapStep => ({ kind: "set", key, value: this.#written }));
    const gets = group.map((key): MapStep => ({ kind: "get", key }));
    return { kind: "transaction", conditions, success: [...sets, ...gets.slice(0, 2)], failure: gets };
  }
}

export function scanHistory(
  random: SeededRandom,
  scanPercent: number,
  operationCount: number,
): Operation<MapInput, MapOutput>[] {
  const workload = new MapWorkload(random);
  const next = (): MapInput => {
    const { key, group } = workload.keyAndGroup();
    const percent = random.below(100);
    return percent < scanPercent ? workload.scanOrChange(group, percent) : workload.onOneKey(key, percent);
  };
  return recordRun(new RealMap(random), next, random, largeShape(operationCount));
}

/** A third of the operations are transactions. */
export function transactionHistory(random: SeededRandom, operationCount: number): Operation<MapInput, MapOutput>[] {
  const workload = new MapWorkload(random);
  const next = (): MapInput => {
    const { key, group } = workload.keyAndGroup();
    if (random.below(3) === 0) return workload.transaction(group);
    const percent = random.below(100);
    return percent < 20 ? workload.scanOrChange(group, percent) : workload.onOneKey(key, percent);
  };
  return recordRun(new RealMap(random), next, random, largeShape(operationCount));
}
