/**
 * Runs reads, and calls of several steps, in their turns (CO4 to CO7 in SPEC.md). Writes need no help from here, because
 * the state machine orders them.
 *
 * A call that has to wait forms a group, which equal calls join until it begins or another call follows it. The calls of
 * a group share one turn, and each keeps its own deadline and signal.
 */
import type { CallOptions, Clock, ReadOptions } from "@aspenjs/api";
import {
  READ_ORDER,
  type OpenTurn,
  type OrderedOptions,
  type Steps,
  type StoreOrder,
  type TurnRequest,
} from "@aspenjs/api/internal";
import type { AnswerOf } from "@aspenjs/protocol";
import type { CallDriver } from "../calls/call-driver.ts";
import { copyOf } from "../calls/copy-argument.ts";
import type { PendingCall } from "../calls/pending-call.ts";
import { asStep, stepOf } from "../calls/steps.ts";
import type { WriteSession } from "../writes/write-session.ts";
import type { CallOrder } from "./call-order.ts";
import { LoggedReads, type KeyRead } from "./logged-reads.ts";
import { reachOfKeys, reachOfRange } from "./reach.ts";
import type { Turn } from "./turn.ts";

/** How long a `stale` read with `fallback` waits for earlier writes. Beyond this there is probably no leader. */
const STALE_PATIENCE_MS = 500;

interface Group {
  readonly turn: Turn;
  callCount: number;
  /** Resolves when the calls may run their steps, or with their answer. It is missing if they need not wait. */
  readonly ready?: Promise<{ readonly answer?: unknown }>;
  /** Runs when the last call has ended. */
  readonly onEmpty?: () => void;
}

export class OrderedCalls implements StoreOrder {
  readonly #logged: LoggedReads;
  readonly #driver: CallDriver;
  readonly #session: WriteSession;
  readonly #order: CallOrder;
  readonly #clock: Clock;
  /** The groups that calls may still join, by the text of their request. */
  readonly #joinable = new Map<string | undefined, Group>();

  constructor(driver: CallDriver, session: WriteSession, clock: Clock) {
    this.#logged = new LoggedReads(session, clock);
    this.#driver = driver;
    this.#session = session;
    this.#order = session.order;
    this.#clock = clock;
  }

  /** Whether a get of these keys has no earlier call to wait for, so that a cache may answer it. */
  isFree(keys: readonly string[], options: OrderedOptions | undefined): boolean {
    return this.#order.isFree(reachOfKeys(keys), accessOf(options));
  }

  /** Runs a read of one request. @param ask sends it in the ordinary way */
  read<Request extends KeyRead>(
    request: Request,
    options: OrderedOptions | undefined,
    ask: Steps<AnswerOf<Request>>,
    fallback?: ReadOptions["fallback"],
  ): Promise<AnswerOf<Request>> {
    if (needsNoTurn(options)) return ask(options);
    const read: KeyRead = request;
    const reach =
      read.kind === "scan" ? reachOfRange(read.range) : reachOfKeys(read.kind === "get" ? [read.key] : read.keys);
    const access = accessOf(options);
    const loggable = access === "readValues" ? read : undefined;
    if (this.#order.isFree(reach, access) && !(loggable && this.#logged.isBusy(reach))) {
      return holding(this.#order.enter(reach, access), ask(options));
    }
    const name = `${access} ${read.kind === "get" ? `${read.consistency} ${read.key}` : JSON.stringify(read)}`;
    const group = this.#joinable.get(name) ?? this.#waitingGroup(this.#order.enter(reach, access), name, loggable);
    return this.#run(group, fallback ? { ...read, fallback } : read, options, ask);
  }

  inTurn<Result>(request: TurnRequest, options: CallOptions | undefined, steps: Steps<Result>): Promise<Result> {
    return needsNoTurn(options) ? steps(options) : this.#run(this.#groupOf(request), request, options, steps);
  }

  openTurn(): OpenTurn {
    this.#driver.assertOpen();
    const keys: string[] = [];
    const turn = this.#order.enter(reachOfKeys(keys), "write");
    let isFollowed = false;
    turn.onFollowed = () => (isFollowed = true);
    this.#driver.closing.waitFor(turn.changed());
    return {
      add: (key) => {
        if (isFollowed) return false;
        if (keys.at(-1) === key) return true;
        keys.push(key);
        this.#order.extend(turn, reachOfKeys([key]), "write");
        return true;
      },
      // The wait counts as a step, because it must not queue for a slot behind the calls that follow it.
      run: (steps) => this.#run({ turn, callCount: 0, ready: turn.reached().then(() => ({})) }, {}, asStep({}), steps),
      end: () => turn.end(),
    };
  }

  delayClose(call: Promise<unknown>): void {
    this.#driver.closing.stayOpenFor(call);
  }

  #groupOf(request: TurnRequest): Group {
    const { keys, ranges = [], access, sharedBy } = request;
    const reach = { keys, ranges };
    if (this.#order.isFree(reach, access)) return { turn: this.#order.enter(reach, access), callCount: 0 };
    const name = sharedBy === undefined ? undefined : JSON.stringify(request);
    return this.#joinable.get(name) ?? this.#waitingGroup(this.#order.enter(reach, access), name);
  }

  /**
   * @param name by which equal calls find the group, if they may join it
   * @param read the request of a read that may go through the log
   */
  #waitingGroup(turn: Turn, name: string | undefined, read?: KeyRead): Group {
    const ready = Promise.withResolvers<{ readonly answer?: unknown }>();
    // Each call gets the error by its own `then`, but the group may have no call left that waits.
    ready.promise.catch(() => {});
    const refuseJoins = (): void => {
      if (turn.onFollowed !== undefined) this.#joinable.delete(name);
      turn.onFollowed = undefined;
    };
    turn.onFollowed = () => {
      refuseJoins();
      const logged = read && this.#logged.send(read, turn);
      if (logged !== undefined) ready.resolve(logged);
    };
    const beginWhenReached = (): void =>
      void turn.reached().then(() => {
        refuseJoins();
        ready.resolve({});
      });
    if (read === undefined) beginWhenReached();
    else {
      this.#session.beforeBatchLeaves(() => {
        if (turn.sent !== undefined) return;
        // With several calls on a key, the next write is about to come, and would have to wait for an ordinary read.
        if (turn.earlier.some(({ earlier }) => group.callCount > 1 || earlier.length > 0)) turn.onFollowed?.();
        beginWhenReached();
      });
    }
    const onEmpty = (): void => {
      refuseJoins();
      this.#logged.abandon(turn);
    };
    const group: Group = { turn, callCount: 0, ready: ready.promise, onEmpty };
    if (name !== undefined) this.#joinable.set(name, group);
    return group;
  }

  /**
   * Runs one call of a group. It takes a slot among the client's concurrent calls before it waits, and its steps need
   * none. Otherwise the later calls that wait for it could have taken all slots.
   */
  async #run<Result>(
    group: Group,
    read: ReadOptions,
    options: CallOptions | undefined,
    steps: Steps<Result>,
  ): Promise<Result> {
    const { turn, ready } = group;
    const given = { ...options };
    let held: PendingCall<void> | undefined;
    group.callCount += 1;
    try {
      const outcome = await new Promise<{ readonly answer?: unknown } | undefined>((resolve, reject) => {
        this.#driver.begin<void>(
          { ...given, repeatability: "repeatable" },
          () => {},
          reject,
          (call) => {
            held = call;
            if (ready === undefined) return resolve({});
            call.blockedBy = turn;
            this.#waitForTurn(call, read, turn, ready).then(resolve, reject);
          },
        );
      });
      // The last call takes the answer itself, and the others get copies, because a program may change its bytes.
      if (outcome?.answer !== undefined) {
        return (group.callCount === 1 ? outcome.answer : copyOf(outcome.answer)) as Result;
      }
      const step = { turn, isLate: outcome === undefined, waitedMs: held?.handOver() };
      return await steps(asStep(given, step));
    } finally {
      group.callCount -= 1;
      if (group.callCount === 0) {
        group.onEmpty?.();
        turn.end();
      }
      held?.answer();
    }
  }

  /** Resolves as `ready` does, or with `undefined` when a read that must answer during an outage stops waiting (CO7). */
  #waitForTurn<Value>(
    call: PendingCall<void>,
    { consistency, fallback }: ReadOptions,
    turn: Turn,
    ready: Promise<Value>,
  ): Promise<Value | undefined> {
    if (consistency !== "stale" && fallback === undefined) return ready;
    const halfMs = Math.max(0, Math.floor((call.expiresAtMs - this.#clock.nowMs()) / 2));
    if (consistency !== "stale") return call.waitAtMost(halfMs, ready);
    if (fallback !== undefined) {
      return call.waitAtMost(turn.isBehindFailure ? 0 : Math.min(halfMs, STALE_PATIENCE_MS), ready);
    }
    // The read must see a write that is only slow, or that waits for an election.
    return call.waitAtMost(halfMs, ready).then((value) => value ?? (turn.isBehindFailure ? undefined : ready));
  }
}

function needsNoTurn(options: OrderedOptions | undefined): boolean {
  return options?.[READ_ORDER] === "none" || stepOf(options)?.turn !== undefined;
}

function accessOf(options: OrderedOptions | undefined): "readValues" | "readEntries" {
  return options?.[READ_ORDER] === "values" ? "readValues" : "readEntries";
}

/** Ends the turn with the call, before its caller goes on. */
function holding<Result>(turn: Turn, call: Promise<Result>): Promise<Result> {
  const end = (): void => turn.end();
  call.then(end, end);
  return call;
}
