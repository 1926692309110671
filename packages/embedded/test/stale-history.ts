import { equal } from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { findStaleReadViolation, type RevisionedCall } from "@aspenjs/linearizability/internal";
import type { AspenClient } from "../src/index.ts";

/** Every transaction gives all of these keys one value. */
const GROUP = ["group/a", "group/b", "group/c"];
const ROUNDS_MIN = 10;
const ROUNDS_MAX = 5_000;

/** Makes calls with several clients, and lets the checker for stale reads judge them. */
export class StaleHistory {
  readonly #calls: RevisionedCall[] = [];
  readonly #clients: Readonly<Record<string, AspenClient>>;
  #time = 0;

  constructor(clients: Readonly<Record<string, AspenClient>>) {
    this.#clients = clients;
  }

  /** Keeps the named clients busy during the event, and for some rounds after it. */
  async judge(phase: string, names: readonly string[], event?: () => Promise<unknown>): Promise<void> {
    let isOver = false;
    const work = async (name: string): Promise<void> => {
      for (let count = 0, left = ROUNDS_MIN; left > 0 && count < ROUNDS_MAX; count += 1) {
        if (isOver) left -= 1;
        await this.#round(name);
      }
    };
    await Promise.all([Promise.resolve(event?.()).finally(() => (isOver = true)), ...names.map(work)]);
    const violation = findStaleReadViolation(this.#calls);
    equal(violation, undefined, `${phase}: ${JSON.stringify(violation)}`);
  }

  async #round(name: string): Promise<void> {
    await this.write(name);
    await this.read(name, "get");
    await Promise.all([this.write(name), this.read(name, "getMulti")]);
    for (const consistency of ["linearizable", "stale"]) {
      await this.read(name, "scan", consistency);
      await this.read(name, "getMulti");
      await sleep(10);
      await this.read(name, "get");
    }
  }

  async write(client: string): Promise<void> {
    const invokedAt = this.#now();
    const success = GROUP.map((key) => ({ kind: "set", key, value: Buffer.from(String(invokedAt)) }));
    const { revision } = await this.#clients[client].store.write({
      kind: "transaction",
      compares: [],
      success,
      failure: [],
    });
    this.#calls.push({ kind: "write", client, invokedAt, returnedAt: this.#now(), revision, keys: GROUP });
  }

  async read(client: string, method: "get" | "getMulti" | "scan", consistency = "stale"): Promise<void> {
    const invokedAt = this.#now();
    const request = {
      get: { key: GROUP[0] },
      getMulti: { keys: GROUP },
      scan: { range: { kind: "prefix", prefix: "group/" } },
    }[method];
    const result = await this.#clients[client].store[method]({ ...request, consistency });
    const found = result.entries ?? [result.entry];
    equal(new Set(found.map((entry) => String(entry?.value))).size, 1, "the keys have the values of one transaction");
    const entries = GROUP.slice(0, method === "get" ? 1 : undefined).map((key, at) => [
      key,
      found[at]?.modRevision ?? 0,
    ]);
    const kind = consistency === "stale" ? "staleRead" : "observation";
    this.#calls.push({
      kind,
      client,
      invokedAt,
      returnedAt: this.#now(),
      revision: result.revision,
      entries,
      follows: "calledWrites",
    });
  }

  #now(): number {
    return (this.#time += 1);
  }
}
