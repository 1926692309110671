/** Random histories of tabs that share one store while they crash, freeze and fail: DI1, DI2, DI3 and DI5 of SPEC.md. */
import { deepEqual, equal, ok } from "node:assert/strict";
import { AspenError, type Random } from "@aspenjs/runtime";
import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { findInconsistency } from "../../src/document/consistency.ts";
import { SharedDocument } from "../../src/document/shared-document.ts";
import { ALL_IDS } from "../../src/entries/entry-id.ts";
import type { LogStore } from "../../src/indexeddb/log/log-store.ts";
import { createMemoryDocument } from "../../src/memory/create-memory-document.ts";
import type { ChangedRows } from "../../src/ports/store-sharing.ts";
import { synchronize } from "../../src/reconciliation/reconciliation.ts";
import { SimulatedBrowser, TINY_LIMITS, type SimulatedTab } from "./simulated-browser.ts";

const TAB_COUNT = 3;
const VERSION = Buffer.from("version");
const PASSING = ["disk_full", "unavailable", "timeout"];

type Rows = ReadonlyMap<string, string>;

const text = (bytes: Uint8Array | undefined): string | undefined => bytes && Buffer.from(bytes).toString();

function rowsOf(store: LogStore, from = "", before = "~", limit = 1_000, isDescending = false): string[][] {
  const rows = store.range({ from: Buffer.from(from), before: Buffer.from(before), limit, isDescending });
  return rows.map(({ key, value }) => [text(key) ?? "", text(value) ?? ""]);
}

const sorted = (rows: Rows): string[][] => [...rows].toSorted(([left], [right]) => (left < right ? -1 : 1));

function ignorePassing(error: unknown): undefined {
  if (error instanceof AspenError && PASSING.includes(error.code)) return undefined;
  throw error;
}

/** Each change names itself in one row, so the model knows all rows that belong to what a tab sees. */
class RowModel {
  readonly #random: Random;
  readonly #versions = [{ parent: 0, rows: new Map<string, string>() as Rows }];

  constructor(random: Random) {
    this.#random = random;
  }

  check(store: LogStore): { readonly version: number; readonly rows: Rows } {
    const version = Number(text(store.get(VERSION)) ?? 0);
    const { rows } = this.#versions[version] ?? { rows: new Map<string, string>() };
    const [from, before, limit] = [this.#key(), this.#key(), 1 + this.#random.below(30)];
    const inside = sorted(rows).filter(([key = ""]) => key >= from && key < before);
    deepEqual(rowsOf(store, from, before, limit), inside.slice(0, limit));
    deepEqual(rowsOf(store, from, before, limit, true), inside.toReversed().slice(0, limit));
    equal(text(store.get(Buffer.from(from))), rows.get(from));
    return { version, rows };
  }

  change(store: LogStore): number {
    const { version: parent, rows: before } = this.check(store);
    const rows = new Map(before);
    const version = this.#versions.push({ parent, rows }) - 1;
    const put = (key: string, value: string): void => {
      rows.set(key, value);
      store.put(Buffer.from(key), Buffer.from(value));
    };
    store.transaction(() => {
      for (let count = this.#random.below(8); count > 0; count -= 1) {
        const key = this.#key();
        if (this.#random.below(3) > 0) put(key, `${version}`.repeat(this.#random.below(8)));
        else if (rows.delete(key)) store.delete(Buffer.from(key));
      }
      put("version", `${version}`);
    });
    return version;
  }

  historyOf(version: number): ReadonlySet<number> {
    const history = new Set<number>();
    for (let at = version; at > 0; at = this.#versions[at]?.parent ?? 0) history.add(at);
    return history;
  }

  #key(): string {
    return `${this.#random.below(120)}`;
  }
}

/** Keeps a copy of the rows from what the store tells its listener. */
function mirrorOf(store: LogStore): Map<string, string> {
  const mirror = new Map<string, string>();
  const reload = (changed: ChangedRows): void => {
    if (changed === "all") mirror.clear();
    const keys = changed === "all" ? rowsOf(store).map(([key = ""]) => Buffer.from(key)) : changed;
    for (const key of keys) {
      const value = text(store.get(key));
      if (value === undefined) mirror.delete(text(key) ?? "");
      else mirror.set(text(key) ?? "", value);
    }
  };
  reload("all");
  store.follow({ onChange: reload, onUndo: reload, onFailure: () => {} });
  return mirror;
}

async function openAnyhow(browser: SimulatedBrowser, limits = TINY_LIMITS): Promise<SimulatedTab> {
  return (await browser.open(limits).catch(ignorePassing)) ?? (await openAnyhow(browser, limits));
}

/** @returns how often a tab was overtaken while it held the lock */
export async function runRowHistory(seed: number): Promise<number> {
  const random = new SeededRandom(seed);
  const browser = new SimulatedBrowser(random);
  browser.faultOdds = 8 + random.below(40);
  const model = new RowModel(random);
  const [acknowledged, refused, failures]: [number[], number[], unknown[]] = [[], [], []];
  const write = async (store: LogStore, mirror: Map<string, string>): Promise<void> => {
    let version = 0;
    const work = (): void => {
      deepEqual(sorted(mirror), rowsOf(store));
      version = model.change(store);
      mirror.clear();
      for (const [key, value] of model.check(store).rows) mirror.set(key, value);
    };
    try {
      await store.inTurn(work);
      acknowledged.push(version);
    } catch (error) {
      if (AspenError.isCode(error, "disk_full")) refused.push(version);
      ignorePassing(error);
    }
  };
  const use = async (): Promise<void> => {
    for (let visit = 0; visit < 4; visit += 1) {
      const { store, crash } = await openAnyhow(browser);
      const mirror = mirrorOf(store);
      for (let count = random.below(30); count > 0; count -= 1) {
        write(store, mirror).catch((error: unknown) => failures.push(error));
        for (let steps = random.below(20); steps > 0; steps -= 1) await browser.step();
        model.check(store);
      }
      if (random.below(2) === 0) crash();
      else await store.close();
    }
  };
  await Promise.all(Array.from({ length: TAB_COUNT }, use));
  browser.faultOdds = Number.POSITIVE_INFINITY;
  if (failures.length > 0) throw failures[0];
  const { store } = await browser.open();
  const { version, rows } = model.check(store);
  deepEqual(rowsOf(store), sorted(rows));
  const history = model.historyOf(version);
  deepEqual(
    acknowledged.filter((each) => !history.has(each)),
    [],
    "acknowledged changes are lost",
  );
  ok(!refused.some((each) => history.has(each)), "a refused change is stored");
  await store.close();
  return browser.overtakenCount;
}

/** All that a copy keeps in memory. */
function stateOf(document: SharedDocument, authors: readonly string[]): unknown {
  const { set, incoming, durablePosition } = document.replica;
  return {
    sums: [ALL_IDS, ...set.fingerprints.divide(ALL_IDS, 64)].map((range) => set.fingerprints.summary(range)),
    values: document.list().map(({ key, timeUs }) => [key, timeUs]),
    positions: [set.lastPosition, durablePosition],
    revoked: authors.map((author) => set.isRevoked(author)),
    counts: [set.blobs.missingCount, incoming.waitingCount],
  };
}

/** Tabs change one document and synchronize it with peers. In the end each tab must equal one that was just opened. */
export async function runDocumentHistory(seed: number): Promise<void> {
  const random = new SeededRandom(seed);
  const browser = new SimulatedBrowser(random);
  const limits = { ...TINY_LIMITS, logBytesTarget: 20_000, blockBytesTarget: 2_000, cacheBytesMax: 30_000 };
  const wallMs = (): number => 1_000_000;
  const values = {
    add: () => Promise.resolve({ hash: "0".repeat(64) }),
    read: () => Promise.reject(new Error("unused")),
  };
  const open = async (): Promise<{ readonly store: LogStore; readonly document: SharedDocument }> => {
    const { store } = await browser.open(limits);
    return { store, document: await store.inTurn(() => new SharedDocument(store, { random, wallMs })) };
  };
  const tabs = await Promise.all(Array.from({ length: TAB_COUNT }, open));
  equal(new Set(tabs.map(({ document }) => document.id)).size, 1, "tabs have created different documents");
  browser.faultOdds = 15 + random.below(40);
  const kept: string[] = [];
  const authors: string[] = [];
  const use = async ({ document }: (typeof tabs)[number], number: number): Promise<void> => {
    // The entries of the last peer have to wait.
    const aheadMs = number === TAB_COUNT - 1 ? 1_200_000 : 0;
    const peer = createMemoryDocument({ ticket: document.createTicket(), wallMs: () => wallMs() + aheadMs, values });
    authors.push(peer.author);
    const keyOf = (): string => `${random.below(4)}/${random.below(60)}`;
    const actions = [
      (round: number) => document.put(`kept/${number}/${round}`, "x").then(() => kept.push(`kept/${number}/${round}`)),
      () => document.write(Array.from({ length: 25 }, () => ({ kind: "put", key: keyOf(), value: "y" }))),
      () => document.deletePrefix(`${random.below(4)}/`),
      async () => {
        if (peer.replica.set.isRevoked(peer.author)) return;
        await peer.put(keyOf(), new Uint8Array(random.below(2) * 5_000));
        await synchronize(document, peer);
      },
      async () => {
        const missing = document.replica.set.blobs.missingAfter(0) ?? 0;
        const content = document.replica.set.readAt(missing)?.entry.content;
        if (content?.kind === "blob") document.replica.setMissing(missing, content.hash, false);
        else if (random.below(4) === 0) await document.revoke(peer.author, { keepUntilMs: 0 });
      },
    ];
    for (let round = 0; round < 12; round += 1) {
      await actions[random.below(actions.length)]?.(round).catch(ignorePassing);
    }
  };
  await Promise.all(tabs.map(use));
  browser.faultOdds = Number.POSITIVE_INFINITY;
  await browser.settle();
  const fresh = await open();
  equal(findInconsistency(fresh.store), undefined);
  for (const key of kept) ok(fresh.document.get(key) !== undefined, `${key} is lost`);
  for (const { store, document } of tabs) {
    await store.flush();
    deepEqual(stateOf(document, authors), stateOf(fresh.document, authors));
  }
  for (const { document } of [...tabs, fresh]) await document.close();
}
