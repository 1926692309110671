import type {
  CallOptions,
  Compare,
  Expected,
  ReadConsistency,
  Revision,
  ScanResult,
  SqlStore,
  TransactionCommand,
  TransactionOperation,
  WriteCommand,
} from "@aspenjs/kv";
import type { NodeRecord } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { limits as clientLimits, type AspenClient } from "@aspenjs/client";
import type { SimulatedClient } from "../cluster/simulated-client.ts";
import { entryOfRow, SCAN_IN_SQL } from "../disk/simulated-sql.ts";
import { groupPrefix, type KeySpace } from "./key-space.ts";
import type { Answer, Call, CallOutcome, RecordedCall } from "../observation/client-events.ts";

export interface StoreClientOptions {
  readonly client: SimulatedClient;
  readonly keys: KeySpace;
  readonly random: SeededRandom;
  /** The longest pause between two calls. */
  readonly thinkMsMax: number;
  readonly consistencies: readonly ReadConsistency[];
  readonly nowUs: () => number;
  readonly onCall: (call: RecordedCall) => void;
  readonly isStopping: () => boolean;
  /** Default: reads and writes. `gets` are linearizable, and several start at once, so that they share a request. */
  readonly callKinds?: "reads" | "writes" | "gets";
  /** Each call gets a random deadline up to this. Default: one in ten calls gets a short deadline. */
  readonly deadlineMsMax?: number;
  /** Ask only this node. */
  readonly node?: NodeRecord;
  /** The nodes of which a connection may prefer one for its reads, as an embedded instance prefers its own. */
  readonly nearNodes?: () => readonly NodeRecord[];
  /**
   * If set, the client makes only linearizable gets, one at a time. It then uses witness reads, in which other voters
   * confirm the leader's answer to the client. While `isHurried` returns true, it pauses only briefly between the gets.
   */
  readonly sequentialGets?: { readonly isHurried: () => boolean };
}

const KEYS_PER_CALL_MAX = 3;
/** Kinds that are listed twice are drawn twice as often. */
const READ_KINDS = ["get", "get", "getMulti", "scan"] as const;
const WRITE_KINDS = [
  "setMulti",
  "delete",
  "deleteMulti",
  "compareAndSwap",
  "compareAndSwap",
  "compareAndDelete",
  "deleteRange",
  "transaction",
  "transaction",
  "set",
  "set",
] as const;
const ALL_KINDS = [...READ_KINDS, ...WRITE_KINDS];
/** The most calls that one client makes concurrently. */
const LANES_MAX = 3;
const CALLS_PER_CONNECTION_MAX = 60;
const SHORT_DEADLINE_MS_MAX = 1_500;
const SEQUENTIAL_GETS_PER_CONNECTION = 100;
/** This many gets follow without a pause after connecting, because a client tries witness reads only after 32. */
const QUICK_GETS = 40;
const HURRIED_PAUSE_MS = 50;

const LAST_CODE_POINT = "\u{10FFFF}";

type ScanCall = Extract<Call, { readonly kind: "scan" }>;

const textEncoder = new TextEncoder();

/** Makes random calls to the store and records the answers. */
export class StoreClient {
  readonly #options: StoreClientOptions;
  readonly #random: SeededRandom;
  /** A separate generator decides whether a read may fall back to stale data, so that the other draws do not change. */
  readonly #fallbackRandom: SeededRandom;
  readonly #sqlRandom: SeededRandom;
  readonly #nearestRandom: SeededRandom;
  #valueCount = 0;
  #connectionCount = 0;
  #eventCount = 0;
  #lastSeen: Revision = 0;
  readonly #openCalls = new Set<Pick<RecordedCall, "lane" | "call" | "startedUs">>();

  constructor(options: StoreClientOptions) {
    this.#options = options;
    this.#random = options.random;
    this.#fallbackRandom = options.random.child("fallback");
    this.#sqlRandom = options.random.child("sql");
    this.#nearestRandom = options.random.child("nearest");
  }

  async run(): Promise<void> {
    const { isStopping, client, sequentialGets } = this.#options;
    while (!isStopping()) {
      const connected = await this.#connect();
      if (connected === undefined) {
        await client.sleep(this.#random.below(1_000));
        continue;
      }
      this.#connectionCount += 1;
      if (sequentialGets !== undefined) await this.#makeGets(connected, sequentialGets.isHurried);
      else await this.#makeCalls(connected, 1 + this.#random.below(CALLS_PER_CONNECTION_MAX));
      await connected.close();
    }
  }

  get name(): string {
    return this.#options.client.name;
  }

  get openCallCount(): number {
    return this.#openCalls.size;
  }

  /** Ends the open calls with an unknown outcome, after the client has died or the run has ended. */
  abandonCalls(): readonly RecordedCall[] {
    const { name } = this.#options.client;
    const outcome = { kind: "unknown", code: "client_died" } as const;
    const calls = [...this.#openCalls].map((started) => ({ client: name, ...started, endedUs: Infinity, outcome }));
    this.#openCalls.clear();
    return calls;
  }

  async #connect(): Promise<AspenClient | undefined> {
    try {
      const { client, node } = this.#options;
      const endpoint = node?.addresses[0];
      return await client.connect(endpoint === undefined ? this.#drawNearest() : { endpoint });
    } catch (error) {
      if (error instanceof AspenError) return undefined;
      throw error;
    }
  }

  #drawNearest(): { readonly nearest?: string } {
    const addresses = this.#options.nearNodes?.().flatMap((node) => node.addresses) ?? [];
    const random = this.#nearestRandom;
    return addresses.length > 0 && random.below(3) === 0 ? { nearest: random.pick(addresses) } : {};
  }

  async #makeCalls(connected: AspenClient, callCount: number): Promise<void> {
    const { client, thinkMsMax, isStopping, callKinds } = this.#options;
    for (let count = 0; count < callCount && !isStopping(); count += 1) {
      await client.sleep(this.#random.below(thinkMsMax));
      if (isStopping()) return;
      const lanes = callKinds === "gets" || this.#random.below(4) === 0 ? 1 + this.#random.below(LANES_MAX) : 1;
      await Promise.all(Array.from({ length: lanes }, (_, lane) => this.#callOnce(connected, lane, this.#drawCall())));
    }
  }

  async #makeGets(connected: AspenClient, isHurried: () => boolean): Promise<void> {
    const { client, keys, thinkMsMax, isStopping } = this.#options;
    for (let count = 0; count < SEQUENTIAL_GETS_PER_CONNECTION; count += 1) {
      for (let leftMs = count < QUICK_GETS ? 0 : this.#random.below(thinkMsMax); leftMs > 0;) {
        await client.sleep(HURRIED_PAUSE_MS);
        leftMs = isHurried() ? 0 : leftMs - HURRIED_PAUSE_MS;
      }
      if (isStopping()) return;
      await this.#callOnce(connected, 0, { kind: "get", key: keys.pickKey(this.#random), consistency: "linearizable" });
    }
  }

  async #callOnce(connected: AspenClient, lane: number, call: Call): Promise<void> {
    const { nowUs, onCall, client, node } = this.#options;
    const started = { lane: `${client.name}.${lane}`, call, startedUs: nowUs() };
    this.#openCalls.add(started);
    const options = this.#drawOptions();
    const { deadlineMs = clientLimits.deadlineMsDefault } = options;
    const invokedAt = (this.#eventCount += 1);
    const outcome = await this.#outcomeOf(connected, call, options);
    const place = { connection: this.#connectionCount, invokedAt, returnedAt: (this.#eventCount += 1), deadlineMs };
    this.#openCalls.delete(started);
    if (!client.process.isAlive) return;
    onCall({ client: client.name, askedNode: node?.nodeId, ...started, endedUs: nowUs(), outcome, place });
  }

  async #outcomeOf(connected: AspenClient, call: Call, options: CallOptions): Promise<CallOutcome> {
    try {
      const answer = await send(connected, call, options);
      this.#lastSeen = answer.result.revision;
      return { kind: "answered", answer };
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      const isUnknown = call.kind === "write" && error.details["outcome"] !== "not_applied";
      return { kind: isUnknown ? "unknown" : "refused", code: error.code };
    }
  }

  #drawOptions(): CallOptions {
    const { deadlineMsMax } = this.#options;
    if (deadlineMsMax !== undefined) return { deadlineMs: 1 + this.#random.below(deadlineMsMax) };
    const hasShortDeadline = this.#random.below(10) === 0;
    return hasShortDeadline ? { deadlineMs: 1 + this.#random.below(SHORT_DEADLINE_MS_MAX) } : {};
  }

  #drawCall(): Call {
    const { keys } = this.#options;
    const random = this.#random;
    if (this.#options.callKinds === "gets") {
      return { kind: "get", key: keys.pickKey(random), consistency: "linearizable" };
    }
    const consistency = random.pick(this.#options.consistencies);
    const kind = this.#drawKind();
    const read = this.#mayFallBack() ? ({ consistency, fallback: "local" } as const) : { consistency };
    if (kind === "get") return { kind, key: keys.pickKey(random), ...read };
    if (kind === "getMulti") return { kind, keys: this.#pickKeys(), ...read };
    if (kind === "scan") {
      const prefix = groupPrefix(keys.pickGroup(random));
      const range = { kind: "prefix", prefix } as const;
      // A scan in SQL never allows a fallback to stale data, because SQL queries have no such option.
      if (this.#sqlRandom.below(3) === 0) return { kind, range, isInSql: true, consistency };
      return { kind, range, isInSql: false, ...read };
    }
    return { kind: "write", command: this.#drawWrite(kind) };
  }

  #mayFallBack(): boolean {
    return this.#fallbackRandom.below(4) === 0;
  }

  #drawKind(): (typeof ALL_KINDS)[number] {
    switch (this.#options.callKinds) {
      case "reads":
        return this.#random.pick(READ_KINDS);
      case "writes":
        return this.#random.pick(WRITE_KINDS);
      default:
        return this.#random.pick(ALL_KINDS);
    }
  }

  #drawWrite(kind: (typeof WRITE_KINDS)[number]): WriteCommand {
    const { keys } = this.#options;
    const random = this.#random;
    const key = keys.pickKey(random);
    switch (kind) {
      case "setMulti":
        return {
          kind,
          pairs: this.#pickKeys().map((member) => ({ key: member, value: this.#nextValue() })),
        };
      case "delete":
        return { kind, key, returnPrevious: random.below(2) === 0 };
      case "deleteMulti":
        return { kind, keys: this.#pickKeys() };
      case "compareAndSwap":
        return { kind, key, value: this.#nextValue(), expected: this.#drawExpected() };
      case "compareAndDelete":
        return { kind, key, expected: this.#drawExpected() };
      case "deleteRange":
        return { kind, range: { kind: "prefix", prefix: groupPrefix(keys.pickGroup(random)) } };
      case "transaction":
        return this.#drawTransaction(keys.keysOf(keys.pickGroup(random)));
      case "set":
        return { kind, key, value: this.#nextValue(), returnPrevious: random.below(2) === 0 };
    }
  }

  #drawTransaction(group: readonly string[]): TransactionCommand {
    const random = this.#random;
    const branch = (): TransactionOperation[] => {
      const changed = random.shuffled(group).slice(0, random.below(KEYS_PER_CALL_MAX + 1));
      const operations = changed.map((key): TransactionOperation => {
        return random.below(3) === 0 ? { kind: "delete", key } : { kind: "set", key, value: this.#nextValue() };
      });
      const read = Array.from({ length: random.below(3) }, () => ({ kind: "get", key: random.pick(group) }) as const);
      return [...random.shuffled([...operations, ...read])];
    };
    const compares = random.shuffled(group).slice(0, random.below(3));
    return {
      kind: "transaction",
      compares: compares.map((key) => this.#drawCompare(key)),
      success: branch(),
      failure: [{ kind: "get", key: random.pick(group) }, ...branch()],
    };
  }

  #drawCompare(key: string): Compare {
    if (this.#lastSeen === 0 || this.#random.below(3) === 0) {
      return { target: "version", key, operator: "=", number: 0 };
    }
    return { target: "modRevision", key, operator: "=", number: this.#lastSeen };
  }

  #pickKeys(): readonly string[] {
    const { keys } = this.#options;
    const group = keys.keysOf(keys.pickGroup(this.#random));
    return this.#random.shuffled(group).slice(0, 1 + this.#random.below(KEYS_PER_CALL_MAX));
  }

  /**
   * Draws the condition of a compare-and-swap: an absent key, or the revision that this client saw last. That revision
   * may be outdated or belong to another key, so many comparisons fail.
   */
  #drawExpected(): Expected {
    if (this.#lastSeen === 0 || this.#random.below(3) === 0) return { kind: "absent" };
    return { kind: "modRevision", modRevision: this.#lastSeen };
  }

  /** Returns a value that no other write of the run has. */
  #nextValue(): Uint8Array {
    this.#valueCount += 1;
    return textEncoder.encode(`${this.#options.client.name}-${this.#valueCount}`);
  }
}

async function send({ store, sql }: AspenClient, call: Call, options: CallOptions): Promise<Answer> {
  switch (call.kind) {
    case "write":
      return { kind: "write", result: await store.write(call.command, options) };
    case "get":
      return { kind: "get", result: await store.get(requestOf(call), options) };
    case "getMulti":
      return { kind: "getMulti", result: await store.getMulti(requestOf(call), options) };
    case "scan": {
      const { isInSql, ...request } = requestOf(call);
      return { kind: "scan", result: await (isInSql ? scanInSql(sql, call, options) : store.scan(request, options)) };
    }
  }
}

function requestOf<Read extends Call>({ kind: _kind, ...request }: Read): Omit<Read, "kind"> {
  return request;
}

/** Makes a scan as an SQL query. */
async function scanInSql(sql: SqlStore, { range, consistency }: ScanCall, options: CallOptions): Promise<ScanResult> {
  const parameters = [range.prefix, `${range.prefix}${LAST_CODE_POINT}`];
  const { rows, ...label } = await sql.query({ sql: SCAN_IN_SQL, parameters, consistency }, options);
  const { appliedIndex, revision } = label;
  const entries = rows.map(entryOfRow);
  return { consistency: label.consistency, appliedIndex, revision, entries, count: entries.length, isTruncated: false };
}
