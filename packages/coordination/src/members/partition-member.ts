/**
 * One member of a group that shares partitions of work. Each member stores one key for itself, and one key for each
 * partition that it owns. Both kinds of keys are bound to leases, and every member keeps a live copy of all keys, its
 * mirror. There is no coordinator: from these keys each member computes its quota, claims free partitions, and releases
 * the partitions beyond its quota.
 *
 * COP1  A handler runs only after its member has created the partition's key, which requires that key to be absent.
 * COP2  A member deletes the key of a partition only after the handler has ended.
 */
import type { KeyValueEntry, OperationResult, TransactionCommand, TransactionResult } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { abandonedError, keepUnproxied, onAbort, throwIfAborted, unlessAborted } from "@aspenjs/runtime/internal";
import { json, type Lease, type Mirror, openMirror } from "@aspenjs/store-kit";
import { isOutage } from "@aspenjs/store-kit/internal";
import {
  AnySignal,
  backOff,
  type Context,
  refusalOfOptions,
  retryInOutage,
  whole,
} from "@aspenjs/store-kit/internal/primitives";
import { type Hold, isCausedBy, LockHandle, lossOfKey } from "../locks/lock-handle.ts";
import { findVariant, onlyVariant, variantConflict } from "../variants.ts";
import { Presence } from "./presence.ts";
import { shareOf } from "./shares.ts";

/** How many partitions one transaction claims. Each takes four of the 1,000 items that a transaction may have. */
const CLAIMS_PER_WRITE_MAX = 200;
const CODEC = json<Note | null>();

/** A member that takes its share of the partitions. */
export interface PartitionMember extends AsyncDisposable {
  /** The numbers of the partitions that this member holds now, in rising order. */
  readonly held: readonly number[];
  /** Aborts the signals of its handlers, waits for them, and leaves its partitions to the others. May be repeated. */
  close(): Promise<void>;
}

/** The value of a member's key, and of the key of a partition. */
interface Note {
  readonly member: string;
  readonly label?: string;
  /** The revision that the member saw before it joined. Members are ranked by it, the oldest first. */
  readonly joinedAfter?: number;
  /**
   * A unique id of the write that took the partition, which tells it from earlier times that the same member owned it.
   */
  readonly claim?: string;
}

interface Setup {
  readonly context: Context;
  readonly name: string;
  /** `variants` is the key prefix of this name for any number of partitions, and `prefix` is the one for `count`. */
  readonly variants: string;
  readonly prefix: string;
  readonly count: number;
  readonly handler: (partition: number, handle: Hold) => unknown;
  readonly onError: (error: unknown) => void;
}

export async function joinPartitions(setup: Setup, stopping: AbortSignal | undefined): Promise<PartitionMember> {
  const { context, name, variants, prefix, count, onError } = setup;
  const condition = {
    compares: onlyVariant(variants, count),
    failure: findVariant(variants, count),
    errorOf: ({ results }: TransactionResult) =>
      variantConflict(`the count of the partitions "${name}"`, variants, count, results),
  };
  const stop = new AnySignal(stopping, context.closing);
  const { signal } = stop;
  try {
    const mirror = await openMirror(context.store, CODEC, prefix, { signal, onError });
    const member = context.uniqueId();
    const value = CODEC.encode({ member, label: context.owner.label, joinedAfter: mirror.revision });
    const key = `${prefix}member/${member}`;
    const presence = await Presence.open(context, { key, value, signal, onError, condition });
    return new Member(setup, { member, mirror, presence, stop });
  } catch (error) {
    stop.abort();
    throw error;
  }
}

interface Membership {
  readonly member: string;
  readonly mirror: Mirror<Note | null>;
  readonly presence: Presence;
  readonly stop: AnySignal;
}

interface Owned {
  readonly handle: LockHandle;
  readonly partition: number;
  readonly claim: string;
  readonly ended: Promise<void>;
}

class Member implements PartitionMember {
  static {
    keepUnproxied(this.prototype);
  }

  readonly #setup: Setup;
  readonly #membership: Membership;
  readonly #keys: readonly string[];
  /** The partitions that this member has claimed. Each stays here until its handler has ended, even if it was lost. */
  readonly #owned = new Map<number, Owned>();
  readonly #ended: Promise<void>;
  #isChanged = true;
  #wake: (() => void) | undefined;

  constructor(setup: Setup, membership: Membership) {
    const { context, prefix, count } = setup;
    const { mirror, stop } = membership;
    this.#setup = setup;
    this.#membership = membership;
    this.#keys = Array.from({ length: count }, (_, partition) => `${prefix}owner/${partition}`);
    this.#ended = context.keepLeaseDuring(() => this.#run()).catch(setup.onError);
    onAbort(mirror.signal, () => stop.abort(abandonedError(mirror.signal)));
    onAbort(stop.signal, () => {
      for (const { handle } of this.#owned.values()) handle.lose(abandonedError(stop.signal));
      if (context.isReplaced) setup.onError(stop.signal.reason);
      this.#noteChange();
    });
  }

  get held(): readonly number[] {
    const held = [...this.#owned.values()].filter(({ handle }) => handle.isHeld);
    return held.map(({ partition }) => partition).sort((left, right) => left - right);
  }

  close(...given: unknown[]): Promise<void> {
    const refusal = refusalOfOptions("close", given);
    if (refusal !== undefined) return refusal;
    this.#membership.stop.abort(new AspenError("shutting_down", "the member was closed", { retryable: false }));
    return this.#ended;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #run(): Promise<void> {
    const { stop, presence } = this.#membership;
    const following = this.#follow();
    for (let failureCount = 0; !stop.signal.aborted;) {
      if (!this.#isChanged) await new Promise<void>((resolve) => (this.#wake = resolve));
      await this.#nextTick();
      this.#isChanged = false;
      try {
        await this.#adjust();
        failureCount = 0;
      } catch (error) {
        const isExpected = stop.signal.aborted || isOutage(error) || AspenError.isCode(error, "not_found");
        if (!isExpected && failureCount === 0) this.#setup.onError(error);
        await backOff(this.#setup.context, failureCount, stop.signal);
        failureCount += 1;
        this.#isChanged = true;
      }
    }
    await Promise.all([following, presence.close(), ...Array.from(this.#owned.values(), ({ ended }) => ended)]);
  }

  /** Watches the mirror, so that the member notices a lost partition at once, even while it claims other partitions. */
  async #follow(): Promise<void> {
    const { mirror } = this.#membership;
    let seenRevision = 0;
    try {
      for await (const _ of mirror.changes()) {
        if (mirror.revision === seenRevision) continue;
        seenRevision = mirror.revision;
        this.#dropLost();
        this.#noteChange();
        await this.#nextTick();
      }
    } catch (error) {
      // If the mirror has failed, it has already reported the error, and its signal stops the member.
      if (!mirror.signal.aborted) throw error;
    }
  }

  /**
   * Waits for the next tick of the event loop. Checking all partitions is costly, so the changes of one tick share one
   * check.
   */
  #nextTick(): Promise<void> {
    return new Promise((resolve) => this.#setup.context.retryClock.defer(resolve));
  }

  #noteChange(): void {
    this.#isChanged = true;
    this.#wake?.();
  }

  #dropLost(): void {
    const { mirror } = this.#membership;
    for (const { handle, claim, partition } of this.#owned.values()) {
      const isGone = mirror.revision >= handle.token && mirror.get(handle.guard.key)?.claim !== claim;
      if (isGone && handle.loss === undefined) handle.lose(lossOfKey(this.#describe(partition)));
    }
  }

  async #adjust(): Promise<void> {
    const { member, mirror, stop } = this.#membership;
    throwIfAborted(stop.signal);
    const members = membersOf(mirror);
    if (!members.includes(member)) return;
    const owners = this.#keys.map((key) => (mirror.has(key) ? (mirror.get(key)?.member ?? "") : undefined));
    const { quota, toClaim } = shareOf(member, members, owners);
    const active = [...this.#owned.values()].filter(({ handle }) => handle.loss === undefined);
    for (const { handle, partition } of active.slice(quota)) {
      handle.lose(new AspenError("conflict", `${this.#describe(partition)} moves to another member`));
    }
    const wanted = toClaim.filter((partition) => !this.#owned.has(partition)).slice(0, CLAIMS_PER_WRITE_MAX);
    if (wanted.length === 0) return;
    const { signal } = stop;
    const revision = await this.#setup.context.sharedLease.withLease({ signal }, (lease) => this.#claim(lease, wanted));
    await mirror.waitFor(revision, { signal });
    this.#dropLost();
    this.#isChanged = true;
  }

  /**
   * Creates the keys of the wanted partitions where they are absent, and starts handlers only for those (COP1). A retry
   * after an outage recognizes the keys that an earlier attempt has created by the unique id in their value.
   */
  async #claim(lease: Lease, wanted: readonly number[]): Promise<number> {
    const { context } = this.#setup;
    const claim = context.uniqueId();
    const value = CODEC.encode({ member: this.#membership.member, claim });
    const success = wanted.map((partition): TransactionCommand => {
      const key = this.#keys[partition] ?? "";
      return {
        kind: "transaction",
        compares: [{ key, target: "version", operator: "=", number: 0 }],
        success: [{ kind: "set", key, value, leaseId: lease.id }],
        failure: [{ kind: "get", key }],
      };
    });
    const command = { kind: "transaction", compares: [], success, failure: [] } as const;
    const attempt = async (): Promise<{ revision: number; tokens: (number | undefined)[] }> => {
      const writing = context.store.write(command, { signal: lease.signal });
      const { results, revision } = await unlessAborted(writing, lease.signal);
      const found = await whole(
        context.store,
        results.map((result) => ownEntryIn(result, lease)),
      );
      const tokens = results.map((result, position) => {
        if (result.kind === "transaction" && result.succeeded) return revision;
        const entry = found[position];
        return entry !== undefined && CODEC.decode(entry.value)?.claim === claim ? entry.createRevision : undefined;
      });
      return { revision, tokens };
    };
    const { tokens, revision } = await retryInOutage(context, lease.signal, attempt);
    for (const [position, partition] of wanted.entries()) {
      const token = tokens[position];
      if (token !== undefined) this.#start(partition, { claim, lease, token });
    }
    return revision;
  }

  #start(partition: number, { claim, lease, token }: { claim: string; lease: Lease; token: number }): void {
    const { signal } = this.#membership.stop;
    const grant = {
      what: this.#describe(partition),
      key: this.#keys[partition] ?? "",
      token,
      lease,
      seenAt: undefined,
    };
    const handle = new LockHandle(this.#setup.context, grant);
    if (signal.aborted) handle.lose(abandonedError(signal));
    // The handler starts in a later microtask, so that the partition is already listed as held.
    const ended = Promise.resolve()
      .then(() => this.#serve(partition, handle))
      // The partition's key is deleted only after its handler has ended (COP2).
      .then(() => handle.release())
      .catch(this.#setup.onError)
      .finally(() => {
        this.#owned.delete(partition);
        this.#noteChange();
      });
    this.#owned.set(partition, { handle, partition, claim, ended });
  }

  async #serve(partition: number, handle: LockHandle): Promise<void> {
    const { context, handler, onError } = this.#setup;
    for (let failureCount = 0; handle.isHeld; failureCount += 1) {
      try {
        await handler(partition, handle);
        return await handle.untilEnded();
      } catch (error) {
        if (!isCausedBy(handle.signal, error)) onError(error);
      }
      await backOff(context, failureCount, handle.signal);
    }
  }

  #describe(partition: number): string {
    return `partition ${partition} of "${this.#setup.name}"`;
  }
}

/** Returns the ids of the members, in the order in which they joined. */
function membersOf(mirror: Mirror<Note | null>): string[] {
  const notes = [...mirror.values()].filter((note): note is Note => note?.joinedAfter !== undefined);
  notes.sort(
    (left, right) => (left.joinedAfter ?? 0) - (right.joinedAfter ?? 0) || (left.member < right.member ? -1 : 1),
  );
  return notes.map(({ member }) => member);
}

function ownEntryIn(result: OperationResult, lease: Lease): KeyValueEntry | undefined {
  const [read] = result.kind === "transaction" ? result.results : [];
  return read?.kind === "get" && read.entry?.leaseId === lease.id ? read.entry : undefined;
}
