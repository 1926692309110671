import type { AspenClient } from "@aspenjs/client";
import type { CallOptions, WriteCommand } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { assert } from "@aspenjs/runtime/internal";
import { ignoreAspenErrors, type SimulatedClient } from "../cluster/simulated-client.ts";
import type { CallOutcome, RecordedCall } from "../observation/client-events.ts";

export interface TurnWriterOptions {
  readonly client: SimulatedClient;
  readonly random: SeededRandom;
  /** The longest pause between two rounds. */
  readonly thinkMsMax: number;
  readonly nowUs: () => number;
  readonly onCall: (call: RecordedCall) => void;
  readonly isStopping: () => boolean;
}

/** Each value under this prefix is `CONNECTION#NUMBER`. The numbers count the writes in the order of their calls. */
export const TURN_PREFIX = "turns/";
export const TURN_COUNTER = "counted-turns";

/** The keys to which all `TurnWriter` clients write, so that their writes compete. */
const KEYS = ["a", "b", "c", "d"].map((key) => TURN_PREFIX + key);
const WRITES_PER_TURN = [2, 3, 5, 8, 20];
const TURNS_PER_ROUND_MAX = 2;
const ROUNDS_PER_CONNECTION_MAX = 20;
/**
 * The longest wait before a write is aborted or times out. It is about as long as a write takes, so that calls end
 * before, while and after their batch is applied.
 */
const PATIENCE_MS_MAX = 40;
const TTL_MS = 1_000;
const UNKNOWN_LEASE = 2 ** 40;
/** Kinds that are listed twice are drawn twice as often. */
const KINDS = ["set", "set", "set", "add", "add", "setMulti", "swap", "ttl", "refused", "large"] as const;
/**
 * A range without keys. Deleting a range counts as too much work for a batch, so the leader gives such a write a log
 * entry of its own, between the writes around it.
 */
const UNUSED_RANGE = { kind: "prefix", prefix: "unused/" } as const;
const ADD_ONE = { kind: "add", key: TURN_COUNTER, amount: 1 } as const;
const IMPATIENT = new Error("the program waits no longer");

const textEncoder = new TextEncoder();

/** Starts many writes in one turn of its event loop, so that they travel as a batch. `TurnOrder` checks their effects. */
export class TurnWriter {
  readonly #options: TurnWriterOptions;
  readonly #random: SeededRandom;
  #connectionCount = 0;
  #writeCount = 0;
  isIdle = true;

  constructor(options: TurnWriterOptions) {
    this.#options = options;
    this.#random = options.random;
  }

  get name(): string {
    return this.#options.client.name;
  }

  async run(): Promise<void> {
    const { client, thinkMsMax, isStopping } = this.#options;
    while (!isStopping()) {
      await ignoreAspenErrors(async () => {
        await using connected = await client.connect();
        this.#connectionCount += 1;
        for (let left = this.#random.between(1, ROUNDS_PER_CONNECTION_MAX); left > 0 && !isStopping(); left -= 1) {
          await this.#writeRound(connected);
          await client.sleep(this.#random.below(thinkMsMax));
        }
      });
      await client.sleep(this.#random.below(1_000));
    }
  }

  /** Starts writes in one or two event-loop turns. Those of the second start while the first may still be under way. */
  async #writeRound(connected: AspenClient): Promise<void> {
    const random = this.#random;
    const writes: Promise<void>[] = [];
    this.isIdle = false;
    for (let turns = random.between(1, TURNS_PER_ROUND_MAX); turns > 0; turns -= 1) {
      for (let left = random.pick(WRITES_PER_TURN); left > 0; left -= 1) writes.push(this.#write(connected));
      await this.#options.client.sleep(random.below(PATIENCE_MS_MAX));
    }
    await Promise.all(writes);
    this.isIdle = true;
  }

  async #write({ store }: AspenClient): Promise<void> {
    const { client, nowUs, onCall } = this.#options;
    const kind = this.#random.pick(KINDS);
    this.#writeCount += 1;
    const lane = `${client.name}.${this.#connectionCount}#${this.#writeCount}`;
    const command = this.#drawCommand(kind, textEncoder.encode(lane));
    const startedUs = nowUs();
    const { options, end } = this.#drawPatience();
    const writing = store.write(command, options);
    end?.();
    const outcome = await writing.then(
      (result): CallOutcome => {
        const last = result.kind === "transaction" ? result.results.at(-1) : undefined;
        assert(last?.kind !== "get" || last.ttlMs === TTL_MS, `${lane} read another time to live than it has set`);
        return { kind: "answered", answer: { kind: "write", result } };
      },
      (error: unknown): CallOutcome => {
        if (!(error instanceof AspenError)) throw error;
        assert(error.code !== "not_found" || kind === "refused", `${lane} got the refusal of another write`);
        assert(error.cause !== IMPATIENT || options.signal?.aborted === true, `${lane} was aborted with another write`);
        return { kind: error.details["outcome"] === "not_applied" ? "refused" : "unknown", code: error.code };
      },
    );
    if (!client.process.isAlive) return;
    onCall({ client: client.name, lane, call: { kind: "write", command }, startedUs, endedUs: nowUs(), outcome });
  }

  /**
   * Draws how a write gives up: usually never, otherwise by a short deadline or an abort. The caller calls `end` right
   * after it has started the write, before the batch is sent, and that triggers or schedules the abort.
   */
  #drawPatience(): { readonly options: CallOptions; readonly end?: () => void } {
    const random = this.#random;
    const choice = random.below(20);
    if (choice > 2) return { options: {} };
    if (choice === 2) return { options: { deadlineMs: random.between(1, PATIENCE_MS_MAX) } };
    const controller = new AbortController();
    const abort = (): void => controller.abort(IMPATIENT);
    const later = (): void => void this.#options.client.process.clock.setTimer(random.below(PATIENCE_MS_MAX), abort);
    return { options: { signal: controller.signal }, end: choice === 0 ? abort : later };
  }

  #drawCommand(kind: (typeof KINDS)[number], value: Uint8Array): WriteCommand {
    const random = this.#random;
    const set = { kind: "set", key: random.pick(KEYS), value } as const;
    switch (kind) {
      case "set":
        return { ...set, returnPrevious: random.below(3) === 0 };
      case "ttl": {
        const timed = { ...set, ttlMs: TTL_MS };
        if (this.#writeCount % 2 === 0) return timed;
        return {
          kind: "transaction",
          compares: [],
          success: [timed, { kind: "get", key: set.key, onlyTtl: true }],
          failure: [],
        };
      }
      case "refused":
        return { ...set, leaseId: UNKNOWN_LEASE };
      case "swap":
        return { ...set, kind: "compareAndSwap", expected: { kind: "absent" } };
      case "setMulti":
        return { kind, pairs: KEYS.filter((key) => key >= set.key).map((key) => ({ key, value })) };
      case "add":
      case "large": {
        const first = kind === "add" ? ADD_ONE : ({ kind: "deleteRange", range: UNUSED_RANGE } as const);
        return { kind: "transaction", compares: [], success: [first, set], failure: [] };
      }
    }
  }
}
