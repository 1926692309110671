/** Builds a log beside the reference model, and compares machines with the model. */
import assert from "node:assert/strict";
import type { CommandResult, KeyValueStateMachine, LogAction, ScanQuery } from "@aspenjs/kv";
import { WRITE_LEVELS } from "@aspenjs/kv/internal";
import { applied, leasesOf } from "../../src/testing/applying.ts";
import { LogScript } from "../../src/testing/index.ts";
import { byDeadline, ReferenceModel } from "./reference-model.ts";

/** Copies data without undefined fields, and with its entries as they are encoded: one with a lease has no `expiry`. */
export function asEncoded(data: unknown, keepsBoth = false): unknown {
  if (typeof data !== "object" || data === null) return data;
  if (data instanceof Uint8Array) return Buffer.from(data).toString("hex");
  if (Array.isArray(data)) return data.map((item) => asEncoded(item, keepsBoth));
  const isDropped = (name: string): boolean => name === "expiry" && "leaseId" in data && !keepsBoth;
  const fields = Object.entries(data).filter(([name, field]) => field !== undefined && !isDropped(name));
  return Object.fromEntries(fields.map(([name, field]) => [name, asEncoded(field, keepsBoth)]));
}

/** Asserts that a machine has returned what the model has. From write level 7 on, no entry may have an id and an expiry. */
export function assertModelled(actual: unknown, expected: unknown, level: number, what: string): void {
  try {
    assert.deepEqual(asEncoded(actual, level >= WRITE_LEVELS.deadlines), asEncoded(expected));
  } catch (error) {
    throw new Error(`${what}: ${(error as Error).message}`, { cause: error });
  }
}

export class ModelLog {
  readonly log = new LogScript();
  readonly model = new ReferenceModel();
  readonly actions: LogAction[] = [];
  readonly results: CommandResult[] = [];
  readonly #levels: number[] = [];

  add(action: LogAction): void {
    const { log, model } = this;
    this.results.push(model.apply(action, { index: log.nextIndex, logTimeMs: log.logTimeMs }));
    this.actions.push(action);
    this.#levels.push(model.level);
    log.command(action);
  }

  /** Applies up to `countMax` entries that the machine lacks in one batch, and compares their results with the model. */
  async applyTo(machine: KeyValueStateMachine, name: string, countMax = Infinity): Promise<void> {
    const { index } = machine.appliedState.lastApplied;
    const entries = this.log.entries.slice(index, index + countMax);
    for (const [offset, result] of (await applied(machine, entries)).entries()) {
      const at = index + offset;
      const command = `${name}, entry ${at + 1}: ${JSON.stringify(asEncoded(this.actions[at])).slice(0, 2_000)}`;
      assertModelled(result, this.results[at], this.#levels[at] ?? 0, command);
    }
  }

  /** Compares the state of a machine that has applied the whole log with the model. */
  compare(machine: KeyValueStateMachine, name: string, queries: readonly ScanQuery[], keys: readonly string[]): void {
    const { model } = this;
    const same = (actual: unknown, expected: unknown, what: string): void =>
      assertModelled(actual, expected, model.level, `${name} after entry ${this.actions.length}, ${what}`);
    same([machine.revision, machine.logTimeMs], [model.revision, model.logTimeMs], "the position");
    for (const query of queries) same(machine.scan(query), model.scan(query), JSON.stringify(query));
    for (const key of keys) same(machine.get(key), model.get(key), JSON.stringify(key));
    const leases = model.leases();
    same(leasesOf(machine), leases, "the leases");
    const due = leases.filter(({ deadlineMs }) => deadlineMs <= model.logTimeMs).map(({ leaseId }) => leaseId);
    same(machine.leasesDueBy(model.logTimeMs, leases.length), due, "the due leases");
    for (const lease of model.unlistedLeases().slice(0, 20)) {
      same({ ...machine.lease(lease.leaseId), ...machine.leaseKeys(lease.leaseId, 9) }, lease, "a key's lease");
    }
    const deadlines = model.deadlines();
    const deadlineByKey = new Map(deadlines.map(({ key, deadlineMs }) => [key, deadlineMs]));
    for (const [countMax, byMs] of [
      [1, Number.MAX_SAFE_INTEGER],
      [7, model.logTimeMs + 100],
      [10_000, model.logTimeMs],
    ] as const) {
      const first = machine.firstDeadlines(countMax, byMs);
      const expected = deadlines.filter(({ deadlineMs }) => deadlineMs <= byMs).slice(0, countMax);
      // Keys with the same deadline may come in any order.
      const [times, expectedTimes] = [first, expected].map((list) => list.map(({ deadlineMs }) => deadlineMs));
      same(times, expectedTimes, `the first ${countMax} deadlines`);
      const stored = [...new Set(first.map(({ key }) => key))].map((key) => ({
        key,
        deadlineMs: deadlineByKey.get(key) ?? 0,
      }));
      same(first.toSorted(byDeadline), stored.toSorted(byDeadline), `the keys of the first ${countMax} deadlines`);
    }
  }
}
