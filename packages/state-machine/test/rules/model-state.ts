/** What each command does in the reference model. */
import type {
  AddStep,
  AppendStep,
  CommandResult,
  Compare,
  KeyRange,
  KeyValueEntry,
  LeaseBinding,
  LeaseId,
  LogAction,
  MoveStep,
  OperationResult,
  RangeCompare,
  ScanPage,
  ScanQuery,
  TransactionOperation,
  WriteCommand,
  WriteRefusal,
  WriteResult,
} from "@aspenjs/kv";
import { holds, matches, order, stands } from "./model-compares.ts";

/** Index and time of a command in the log. */
export interface LogPlace {
  readonly index: number;
  readonly logTimeMs: number;
}

interface ModelLease {
  readonly ttlMs: number;
  readonly deadlineMs: number;
  readonly isOwnedByKey: boolean;
  readonly isIndexed: boolean;
}

export class Refusal extends Error {
  readonly reason: WriteRefusal;

  constructor(reason: WriteRefusal) {
    super(reason);
    this.reason = reason;
  }
}

export class ModelState {
  /** The keys that have not expired. */
  readonly entries = new Map<string, KeyValueEntry>();
  /** The keys that have expired, until they are deleted. No command reads them. */
  readonly expired = new Map<string, KeyValueEntry>();
  /** The expired keys that the command has set. */
  readonly overwritten = new Set<string>();
  readonly leases: Map<LeaseId, ModelLease>;
  level: number;
  readonly #revisionBefore: number;
  readonly #place: LogPlace;
  #isChanged = false;
  #appendedCount = 0;
  /** From write level 2 on, leases get no lower number than this. */
  #nextNumber: number | undefined;

  /** Copies the state as it is at the time of the place. */
  constructor(place: LogPlace, before?: ModelState) {
    this.#place = place;
    this.level = before?.level ?? 0;
    this.leases = new Map(before?.leases);
    this.#revisionBefore = before?.revision ?? 0;
    this.#nextNumber = before === undefined ? undefined : before.#nextNumber;
    for (const entry of before?.stored() ?? []) this.#store(entry);
  }

  stored(): KeyValueEntry[] {
    return [...this.entries.values(), ...this.expired.values()];
  }

  #store(entry: KeyValueEntry): void {
    const isExpired = entry.expiry !== undefined && entry.expiry.deadlineMs <= this.#place.logTimeMs;
    this.entries.delete(entry.key);
    (isExpired ? this.expired : this.entries).set(entry.key, entry);
  }

  get revision(): number {
    return this.#isChanged ? this.#revisionBefore + 1 : this.#revisionBefore;
  }

  keysOf(leaseId: LeaseId): string[] {
    const bound = [...this.entries.values()].filter((entry) => entry.leaseId === leaseId);
    return bound.map(({ key }) => key).sort(order);
  }

  run(action: LogAction): CommandResult {
    const touched = (leaseIds: readonly LeaseId[]): CommandResult => {
      return { kind: "leasesTouched", revision: this.revision, leaseIds };
    };
    switch (action.kind) {
      case "openSession":
      case "closeSession":
        throw new Error("the model knows no sessions");
      case "renewLeases": {
        const there = action.leaseIds.filter((leaseId) => this.leases.has(leaseId));
        for (const leaseId of there) this.#renew(leaseId);
        return touched(there);
      }
      case "extendLeases":
        for (const [leaseId, { isIndexed }] of this.leases) if (!isIndexed) this.#renew(leaseId);
        return touched([]);
      case "raiseWriteLevel":
        this.#raise(action.level);
        return touched([]);
      case "expireKeys":
        for (const key of action.keys) if (this.expired.delete(key)) this.#isChanged = true;
        return touched([]);
      case "expireLeases": {
        const due = action.leaseIds.filter((leaseId) => {
          const lease = this.leases.get(leaseId);
          return lease !== undefined && this.#place.logTimeMs >= lease.deadlineMs;
        });
        for (const leaseId of due) this.#end(leaseId);
        return touched(due);
      }
      default:
        return { kind: "written", result: this.#write(action) };
    }
  }

  scan({ range, limit, reverse, keysOnly, after }: ScanQuery): ScanPage {
    const isAhead = (key: string): boolean =>
      after === undefined || (reverse ? order(key, after) < 0 : order(key, after) > 0);
    const keys = this.#keysIn(range).filter(isAhead);
    if (reverse) keys.reverse();
    if (limit === 0) return { entries: [], count: keys.length, isTruncated: false };
    const entries = keys.slice(0, limit).map((key) => this.#entry(key, keysOnly));
    return { entries, count: entries.length, isTruncated: keys.length > limit };
  }

  #raise(level: number): void {
    this.level = Math.max(this.level, level);
    if (level >= 2) this.#nextNumber ??= 1;
    if (level < 7) return;
    for (const { leaseId = 0, ...entry } of this.stored()) {
      const lease = this.leases.get(leaseId);
      if (lease?.isOwnedByKey !== true) continue;
      this.#store({ ...entry, expiry: { ttlMs: lease.ttlMs, deadlineMs: lease.deadlineMs } });
      this.leases.delete(leaseId);
    }
  }

  #write(command: WriteCommand): WriteResult {
    switch (command.kind) {
      case "set":
      case "delete":
      case "deleteRange":
      case "transaction":
        return { ...this.#operate(command), revision: this.revision } as WriteResult;
      case "deleteMulti":
        return { ...this.#delete(command.keys, command.returnPrevious), revision: this.revision };
      case "setMulti":
        for (const { key, value } of command.pairs) this.#set(key, value);
        return { kind: "setMulti", revision: this.revision };
      case "compareAndSwap":
      case "compareAndDelete": {
        const actual = this.entries.get(command.key);
        if (!matches(actual, command.expected)) {
          return { kind: "compare", outcome: "conflict", revision: this.revision, actual };
        }
        if (command.kind === "compareAndSwap") this.#set(command.key, command.value, command);
        else this.#remove(command.key);
        return { kind: "compare", outcome: "ok", revision: this.revision };
      }
      case "leaseGrant": {
        const leaseId = this.#grant(command.leaseId, command.ttlMs, false);
        return { kind: "leaseGrant", revision: this.revision, leaseId, ttlMs: command.ttlMs };
      }
      case "leaseRevoke": {
        const wasGranted = this.leases.has(command.leaseId);
        const deletedCount = this.#end(command.leaseId);
        return { kind: "leaseRevoke", revision: this.revision, wasGranted, deletedCount };
      }
    }
  }

  #operate(operation: TransactionOperation): OperationResult {
    switch (operation.kind) {
      case "get": {
        const entry = this.entries.get(operation.key);
        if (entry === undefined || operation.onlyTtl !== true) return { kind: "get", entry };
        const deadlineMs = (entry.expiry ?? this.leases.get(entry.leaseId ?? 0))?.deadlineMs ?? Infinity;
        return { kind: "get", entry: undefined, ttlMs: Math.max(1, deadlineMs - this.#place.logTimeMs) };
      }
      case "set": {
        const previous = this.entries.get(operation.key);
        this.#set(operation.key, operation.value, operation);
        return operation.returnPrevious === true ? { kind: "set", previous } : { kind: "set" };
      }
      case "delete":
        return this.#delete([operation.key], operation.returnPrevious);
      case "deleteRange":
        return this.#delete(this.#keysIn(operation.range), operation.returnPrevious);
      case "scan": {
        const { range, limit = 1_000, reverse = false, keysOnly = false } = operation;
        return { kind: "scan", ...this.scan({ range, limit, reverse, keysOnly, after: undefined }) };
      }
      case "append":
        return this.#append(operation);
      case "move":
        return this.#move(operation);
      case "add":
        return this.#add(operation);
      case "touch": {
        const { key, ttlMs } = operation;
        const entry = this.entries.get(key);
        if (entry?.expiry?.ttlMs !== ttlMs) return { kind: "touch", isRestarted: false };
        this.#isChanged = true;
        this.entries.set(key, { ...entry, expiry: { ttlMs, deadlineMs: this.#place.logTimeMs + ttlMs } });
        return { kind: "touch", isRestarted: true };
      }
      case "transaction": {
        const succeeded = operation.compares.every((compare) => this.#holds(compare));
        const results = operation[succeeded ? "success" : "failure"].map((step) => this.#operate(step));
        return { kind: "transaction", succeeded, results };
      }
    }
  }

  #holds(compare: Compare | RangeCompare): boolean {
    if (!("range" in compare)) return holds(compare, this.entries.get(compare.key));
    const revisions = this.#keysIn(compare.range).map((key) => this.#entry(key, true).modRevision);
    const number = compare.target === "count" ? revisions.length : Math.max(0, ...revisions);
    return stands(Math.sign(number - compare.number), compare.operator);
  }

  #append({ prefix, value, delayMs = 0, leaseId }: AppendStep): OperationResult {
    const digits = (number: number, length: number): string => number.toString(36).padStart(length, "0");
    const due = digits(this.#place.logTimeMs + delayMs, 9);
    const key = prefix + due + digits(this.#revisionBefore + 1, 11) + digits(this.#appendedCount, 2);
    this.#appendedCount += 1;
    this.#set(key, value, leaseId === undefined ? {} : { leaseId });
    return { kind: "append", key };
  }

  #move({ from, to, limit, isDueOnly = false, keysOnly = false }: MoveStep): OperationResult {
    const { logTimeMs } = this.#place;
    const dueMsOf = (key: string): number => {
      const digits = /([0-9a-z]{9})[0-9a-z]{13}$/.exec(key.slice(from.length))?.[1];
      return isDueOnly && digits !== undefined ? Number.parseInt(digits, 36) : 0;
    };
    const due: string[] = [];
    const later: number[] = [];
    let lineEnd = "";
    for (const key of this.#keysIn({ kind: "prefix", prefix: from })) {
      if (due.length > limit) break;
      if (order(key, lineEnd) < 0) continue;
      if (dueMsOf(key) <= logTimeMs) due.push(key);
      else {
        later.push(dueMsOf(key));
        lineEnd = `${key.slice(0, -22)}{`;
      }
    }
    const entries = due.slice(0, limit).map((key) => {
      const name = to === undefined ? key : this.#rename(key, to + key.slice(from.length));
      const entry = this.#entry(name, keysOnly);
      if (to === undefined) this.#remove(key);
      return entry;
    });
    const next = later.length === 0 ? {} : { nextDueMs: Math.min(...later) };
    return { kind: "move", entries, isTruncated: due.length > limit, logTimeMs, ...next };
  }

  /** The key keeps its lease or its deadline. */
  #rename(from: string, key: string): string {
    const entry = this.#entry(from, false);
    this.entries.delete(from);
    if (this.expired.has(key)) this.overwritten.add(key);
    this.#remove(key);
    this.#isChanged = true;
    const { revision } = this;
    this.entries.set(key, {
      ...entry,
      key,
      createRevision: revision,
      modRevision: revision,
      version: entry.version + 1,
    });
    return key;
  }

  #add({ key, amount, min = -Infinity, max = Infinity, isDraining = false }: AddStep): OperationResult {
    const text = Buffer.from(this.entries.get(key)?.value ?? Buffer.from("0")).toString("latin1");
    if (!/^-?\d+$/.test(text)) throw new Refusal("notAnInteger");
    const nowUs = isDraining ? this.#place.logTimeMs * 1_000 : 0;
    const floor = isDraining ? 0 : -Infinity;
    const before = Math.max(floor, Number(text) - nowUs);
    const number = Math.max(floor, before + amount);
    if (number < min || number > max) return { kind: "add", isAdded: false, number: before };
    if (!Number.isSafeInteger(number)) throw new Refusal("notAnInteger");
    const lifetime = isDraining ? { ttlMs: Math.max(100, Math.ceil(number / 1_000)) } : { keepLifetime: true };
    this.#set(key, new TextEncoder().encode(String(nowUs + number)), lifetime);
    return { kind: "add", isAdded: true, number };
  }

  #delete(keys: readonly string[], isPreviousWanted = false): Extract<OperationResult, { kind: "delete" }> {
    const previous = keys.flatMap((key) => this.#remove(key) ?? []).sort((a, b) => order(a.key, b.key));
    const result = { kind: "delete", deletedCount: previous.length } as const;
    return isPreviousWanted ? { ...result, previous } : result;
  }

  #set(key: string, value: Uint8Array, { leaseId, ttlMs, keepLifetime }: LeaseBinding = {}): void {
    if (this.expired.has(key)) this.overwritten.add(key);
    const kept = keepLifetime === true ? this.entries.get(key) : undefined;
    if (kept !== undefined) {
      this.#isChanged = true;
      this.entries.set(key, { ...kept, value, modRevision: this.revision, version: kept.version + 1 });
      return;
    }
    const previous = this.#remove(key);
    if (leaseId !== undefined && this.leases.get(leaseId)?.isOwnedByKey !== false) throw new Refusal("leaseNotFound");
    const bound = ttlMs === undefined || this.level >= 7 ? leaseId : this.#grant(undefined, ttlMs, true);
    this.#isChanged = true;
    const { createRevision, version } = previous ?? { createRevision: this.revision, version: 0 };
    const entry = { key, value, createRevision, modRevision: this.revision, version: version + 1 };
    if (bound !== undefined) this.entries.set(key, { ...entry, leaseId: bound });
    else if (ttlMs === undefined) this.entries.set(key, entry);
    else this.entries.set(key, { ...entry, expiry: { ttlMs, deadlineMs: this.#place.logTimeMs + ttlMs } });
  }

  /** Removes the key and its own lease. */
  #remove(key: string): KeyValueEntry | undefined {
    const entry = this.entries.get(key);
    if (entry === undefined) return undefined;
    this.#isChanged = true;
    this.entries.delete(key);
    if (entry.leaseId !== undefined && this.leases.get(entry.leaseId)?.isOwnedByKey === true) {
      this.leases.delete(entry.leaseId);
    }
    return entry;
  }

  #grant(leaseId: LeaseId | undefined, ttlMs: number, isOwnedByKey: boolean): LeaseId {
    if (leaseId !== undefined && this.leases.has(leaseId)) throw new Refusal("leaseExists");
    let number = leaseId ?? Math.max(this.#place.index, this.#nextNumber ?? 0);
    while (this.leases.has(number)) number += 1;
    const isIndexed = isOwnedByKey && this.#nextNumber !== undefined;
    if (leaseId === undefined && this.#nextNumber !== undefined) this.#nextNumber = number + 1;
    this.leases.set(number, { ttlMs, deadlineMs: this.#place.logTimeMs + ttlMs, isOwnedByKey, isIndexed });
    return number;
  }

  #renew(leaseId: LeaseId): void {
    const lease = this.leases.get(leaseId);
    if (lease === undefined) throw new Error("the model lost a lease");
    this.leases.set(leaseId, { ...lease, deadlineMs: this.#place.logTimeMs + lease.ttlMs });
  }

  #end(leaseId: LeaseId): number {
    const keys = this.keysOf(leaseId);
    for (const key of keys) this.#remove(key);
    this.leases.delete(leaseId);
    return keys.length;
  }

  #keysIn(range: KeyRange): string[] {
    const isIn = (key: string): boolean =>
      range.kind === "prefix"
        ? key.startsWith(range.prefix)
        : order(key, range.start) >= 0 && order(key, range.end) < 0;
    return [...this.entries.keys()].filter((key) => !key.startsWith("\0") && isIn(key)).sort(order);
  }

  #entry(key: string, keysOnly: boolean): KeyValueEntry {
    const entry = this.entries.get(key);
    if (entry === undefined) throw new Error("the model lost a key");
    return keysOnly ? { ...entry, value: new Uint8Array() } : entry;
  }
}
