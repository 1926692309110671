/**
 * What the runs of one job have done so far, in memory. `records.ts` has the stored form.
 *
 * The journal has three kinds of records. A step's record holds its result. A wait holds the deadline of a sleep or of
 * a step's backoff. A note holds anything else that a later run must replay, such as the error of a failed step.
 *
 * A change is either saved at once or staged. Staged changes are written before the next step starts, and when the
 * handler waits. If the handler returns first, they are never written, because no run will follow.
 */
import { AspenError } from "@aspenjs/runtime";
import { escapeName, unescapeName } from "@aspenjs/store-kit/internal/primitives";
import { endedWait } from "./migrations/journal-entries.ts";
import {
  type JournalChange,
  type JournalEntry,
  endMsOf,
  isEarlierFailure,
  isSleep,
  type Note,
  NOTES,
  RECORD_CODEC,
  repetitionOf,
  STEPS,
  type Wait,
  WAITS,
} from "./records.ts";

/**
 * These limits exist because the transaction that ends a job must delete all its records, and can delete 10,000 keys.
 */
const STEPS_MAX = 5_000;
const NOTES_MAX = 4_000;

export interface JournalStore {
  /** Writes a record, or deletes it if there is no value. Writes take effect in the order of their calls. */
  store(path: string, value: Uint8Array | undefined): Promise<void>;
  /** Receives the error of a staged change that could not be written. */
  onError(error: unknown): void;
}

type NoteId = Pick<Note, "kind" | "name" | "repeat">;

const ACCEPTED: NoteId = { kind: "accepted", name: "", repeat: 0 };

export class Journal {
  /** The sleep that was over when the job was claimed, unless it has started anew since. */
  sleptOut: string | undefined;
  readonly #store: JournalStore;
  readonly #steps = new Map<string, JournalEntry>();
  readonly #waits = new Map<string, Wait>();
  readonly #notes = new Map<string, Note>();
  /** The names of all steps and sleeps that have begun. */
  readonly #names = new Set<string>();
  readonly #staged = new Map<string, JournalEntry | Wait | undefined>();
  /** The names of the calls that have had records, by the name of the step in whose function they were made. */
  readonly #inside = new Map<string, Set<string>>();
  #flushed: Promise<void> = Promise.resolve();
  #lastOrder = 0;

  constructor(store: JournalStore, records: Iterable<readonly [path: string, value: Uint8Array]>) {
    this.#store = store;
    for (const [path, value] of records) {
      // The journal's paths begin with `steps/`, `waits/` or `notes/`. The job's status is stored beside them.
      if (!path.includes("/")) continue;
      const record = RECORD_CODEC.decode(value) as Note & Wait;
      const name = path.startsWith(NOTES) ? record.name : unescapeName(path.slice(path.indexOf("/") + 1));
      if (path.startsWith(STEPS)) this.#steps.set(name, record);
      else if (path.startsWith(WAITS)) this.#waits.set(name, record);
      else if (path.startsWith(NOTES)) this.#notes.set(keyOf(record), record);
      this.#notePlace(name, record);
      if (record.order > this.#lastOrder) this.#lastOrder = record.order;
    }
    for (const name of [...this.#steps.keys(), ...this.#waits.keys()]) this.#names.add(name);
    // A wait is deleted only after the result of its step is stored, so a crash in between leaves the wait behind.
    for (const name of this.#waits.keys()) if (this.#steps.has(name)) this.stageWait(name, undefined);
  }

  get steps(): ReadonlyMap<string, JournalEntry> {
    return this.#steps;
  }

  get notes(): Note[] {
    return [...this.#notes.values()];
  }

  get hasStaged(): boolean {
    return this.#staged.size > 0;
  }

  get lateCalls(): Note[] {
    return this.notes.filter(({ kind }) => kind === "late");
  }

  /** Returns the finished steps, and the sleeps that are over, whether or not a run has learned of that. */
  finishedAt(nowMs: number): (readonly [name: string, record: JournalEntry])[] {
    const over = [...this.#waits].filter(([, wait]) => isSleep(wait) && endMsOf(wait, nowMs) <= nowMs);
    return [...this.#steps, ...over.map(([name, { parent }]) => [name, { parent, isParallel: true }] as const)];
  }

  /** The sequence numbers of the finished steps that a run may leave out, because `dead.retry` has accepted that. */
  get acceptedOrders(): readonly number[] {
    return this.noteOf(ACCEPTED)?.orders ?? [];
  }

  /** Returns the change that lets later runs leave out these steps too. */
  acceptanceOf(orders: readonly number[]): JournalChange {
    const order = this.noteOf(ACCEPTED)?.order ?? this.nextOrder();
    const note: Note = { ...ACCEPTED, order, isKept: true, orders: [...this.acceptedOrders, ...orders] };
    return [NOTES + order, note];
  }

  /** Records that a run has replayed this entry. It is then part of the job's path, which no later run may leave out. */
  noteReached({ order = 0 }: JournalEntry): void {
    const note = this.noteOf(ACCEPTED);
    if (note?.orders?.includes(order) !== true) return;
    this.stageNote({ ...note, orders: note.orders.filter((each) => each !== order) });
  }

  /** Whether an earlier call of this unfinished step has left a record. */
  hasTried(name: string): boolean {
    return this.#waits.has(name) || this.#inside.has(name) || this.#repetitionOf(name) !== undefined;
  }

  /**
   * Whether a parallel step has failed in an earlier attempt. A final failure counts whatever its attempt was, because
   * `dead.retry` numbers the attempts anew.
   */
  hasFailureBefore(attempt: number): boolean {
    return [...this.#notes.values()].some(
      (note) => isEarlierFailure(note, attempt) || (note.isParallel && note.isFollowed),
    );
  }

  /** Returns the names of the calls inside this step that have left a record. */
  callsInside(step: string): string[] {
    return [...(this.#inside.get(step) ?? [])];
  }

  nextOrder(): number {
    return ++this.#lastOrder;
  }

  stepOf(name: string): JournalEntry | undefined {
    return this.#steps.get(name);
  }

  waitOf(name: string): Wait | undefined {
    return this.#waits.get(name);
  }

  noteOf(id: NoteId): Note | undefined {
    return this.#notes.size === 0 ? undefined : this.#notes.get(keyOf(id));
  }

  hasWaitOverAt(nowMs: number): boolean {
    return [...this.#waits.values()].some((wait) => endMsOf(wait, nowMs) <= nowMs);
  }

  /** @throws AspenError `batch_too_large` if the job has no room for this step or sleep */
  admit(name: string, kind: "step" | "sleep"): void {
    if (this.#names.has(name)) return;
    if (this.#names.size >= STEPS_MAX) {
      throw new AspenError("batch_too_large", `a job has at most ${STEPS_MAX} steps; add further jobs instead`);
    }
    // Beyond `NOTES_MAX`, failed steps and awaited results are not stored. A job that sleeps runs again, and could not
    // replay them.
    if (kind === "sleep" && this.#notes.size >= NOTES_MAX) {
      const message = `a job cannot sleep after ${NOTES_MAX} failed steps and awaited results; add further jobs instead`;
      throw new AspenError("batch_too_large", message);
    }
    this.#names.add(name);
  }

  /**
   * Stores the result of a step.
   * @throws AspenError if the store rejects the write
   */
  async saveStep(name: string, entry: JournalEntry): Promise<void> {
    void this.flush();
    await this.#store.store(pathOf(STEPS, name), RECORD_CODEC.encode(entry));
    this.#notePlace(name, entry);
    this.#steps.set(name, entry);
    this.stageWait(name, undefined);
    this.#dropRepetition(name);
  }

  stageSleepOver(name: string, entry: JournalEntry): void {
    this.#notePlace(name, entry);
    this.#steps.set(name, entry);
    this.#staged.set(pathOf(STEPS, name), entry);
    this.stageWait(name, undefined);
  }

  stageWait(name: string, wait: Wait | undefined): void {
    if (wait !== undefined) this.#waits.set(name, wait);
    else if (!this.#waits.delete(name)) return;
    this.#staged.set(pathOf(WAITS, name), wait);
  }

  stageNote(note: Note): void {
    this.#notePlace(note.name, note);
    if (note.kind === "failure") {
      this.#names.delete(note.name);
      this.#dropRepetition(note.name);
    }
    if (this.#notes.size >= NOTES_MAX && !this.#notes.has(keyOf(note))) return;
    this.#notes.set(keyOf(note), note);
    this.#staged.set(NOTES + note.order, note);
  }

  dropNote(note: Note): void {
    this.#notes.delete(keyOf(note));
    this.#staged.set(NOTES + note.order, undefined);
  }

  /**
   * Records that the handler has acted on a note, or on the end of the sleep with this name (QW6).
   * @param isFollowed whether the note is a failure after which another step has begun
   */
  keep(call: { readonly name: string; readonly note?: Note }, isFollowed = false): void {
    const note = call.note && (this.noteOf(call.note) ?? call.note);
    const sleep = note === undefined ? this.#steps.get(call.name) : undefined;
    if (sleep !== undefined && !sleep.isKept) this.stageSleepOver(call.name, { ...sleep, isKept: true });
    if (note === undefined || (isFollowed ? note.isFollowed : note.isKept)) return;
    this.stageNote({ ...note, isKept: true, ...(isFollowed && { isFollowed }) });
  }

  /** Makes the next run repeat the calls of these notes, and begin these sleeps anew. */
  forget(notes: readonly Note[], sleeps: readonly string[]): void {
    for (const note of notes) {
      const isStale = note.error === undefined && note.isParallel;
      const next = isStale ? { ...note, result: undefined, isStale } : repetitionOf(note)[1];
      this.dropNote(note);
      if (next !== undefined) this.stageNote(next);
    }
    for (const name of sleeps) {
      if (this.#steps.delete(name)) this.#staged.set(pathOf(STEPS, name), undefined);
      if (this.sleptOut === name) this.sleptOut = undefined;
      this.stageWait(name, undefined);
    }
  }

  /** Ends the sleep for which the job was put back into the queue, even if the sleep's record does not show it as over. */
  noteSleptOut(name: string, nowMs: number): void {
    const wait = this.#waits.get(name);
    this.sleptOut = name;
    if (this.#steps.has(name) || (wait !== undefined && wait.dueMs <= nowMs)) return;
    this.stageWait(name, endedWait(wait, nowMs));
  }

  /**
   * Learns from a record that was read from the store that `queue.wake` has ended a sleep or a step's backoff. A record
   * with another deadline is ignored, because the step has failed again since.
   */
  noteWoken(name: string, stored: Wait): void {
    if (stored.wokenMs !== undefined && this.#waits.get(name)?.dueMs === stored.dueMs) this.#waits.set(name, stored);
  }

  /** Writes the staged changes, and resolves when all changes that were staged so far are written. It never rejects. */
  flush(): Promise<void> {
    if (this.#staged.size === 0) return this.#flushed;
    const writes = Array.from(this.#staged, ([path, record]) =>
      this.#store.store(path, record && RECORD_CODEC.encode(record)),
    );
    this.#staged.clear();
    this.#flushed = Promise.all([this.#flushed, ...writes]).then(
      () => undefined,
      (error: unknown) => this.#store.onError(error),
    );
    return this.#flushed;
  }

  #notePlace(name: string, { parent }: JournalEntry): void {
    if (typeof parent === "string") this.#inside.set(parent, (this.#inside.get(parent) ?? new Set<string>()).add(name));
  }

  #repetitionOf(name: string): Note | undefined {
    return this.noteOf({ kind: "repeated", name, repeat: 0 });
  }

  #dropRepetition(name: string): void {
    const note = this.#repetitionOf(name);
    if (note !== undefined) this.dropNote(note);
  }
}

function keyOf({ kind, name, repeat }: NoteId): string {
  return `${kind} ${repeat} ${name}`;
}

function pathOf(folder: string, name: string): string {
  return folder + escapeName("the name of a step", name);
}
