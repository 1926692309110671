/** The edits of a session until they are durable: DM2 of SPEC.md. */
import { AspenError, type CancelTimer, type Clock } from "@aspenjs/api";
import { mergeUpdates } from "yjs";
import type { SharedDocument } from "../document/shared-document.ts";
import { limits } from "../limits.ts";
import type { SessionLog } from "./session-log.ts";

export interface EditQueueDeps {
  readonly document: SharedDocument;
  readonly log: SessionLog;
  readonly clock: Pick<Clock, "setTimer">;
  readonly onError: (error: unknown) => void;
  /** All edits are durable. */
  readonly onSaved: () => void;
}

/** Failures that may pass while the document stays open. */
const PASSING: ReadonlySet<string> = new Set(["disk_full", "resource_exhausted", "unavailable", "timeout"]);

export class EditQueue {
  readonly #deps: EditQueueDeps;
  /** With those that are being written. */
  #edits: Uint8Array[] = [];
  #saving: Promise<void> | undefined;
  #cancelRetry: CancelTimer | undefined;
  #failureCount = 0;
  #isClosed = false;

  constructor(deps: EditQueueDeps) {
    this.#deps = deps;
  }

  get isEmpty(): boolean {
    return this.#edits.length === 0;
  }

  get unsaved(): Uint8Array | undefined {
    return this.isEmpty ? undefined : mergeUpdates(this.#edits);
  }

  add(update: Uint8Array): void {
    this.#edits.push(update);
    if (this.#saving === undefined) this.#saveInBackground();
  }

  /** Resolves when all edits are durable. */
  async flush(): Promise<void> {
    while (!this.isEmpty) await (this.#saving ??= this.#saveAll());
  }

  /** Ends the retries. */
  close(): void {
    this.#isClosed = true;
    this.#cancelRetry?.();
  }

  #saveInBackground(): void {
    this.flush().catch(this.#deps.onError);
  }

  async #saveAll(): Promise<void> {
    this.#cancelRetry?.();
    try {
      // The edits of one turn share a write.
      await Promise.resolve();
      while (!this.isEmpty) await this.#save();
      this.#failureCount = 0;
      this.#deps.onSaved();
    } catch (error) {
      if (this.#mayPass(error)) this.#retryLater();
      throw error;
    } finally {
      this.#saving = undefined;
    }
  }

  async #save(): Promise<void> {
    const merged = mergeUpdates(this.#edits);
    this.#edits = [merged];
    await this.#deps.log.append(merged);
    this.#edits.shift();
  }

  #mayPass(error: unknown): boolean {
    if (this.#isClosed || !(error instanceof AspenError) || !PASSING.has(error.code)) return false;
    try {
      this.#deps.document.replica.assertUsable();
      return true;
    } catch {
      // The document has to be opened again.
      return false;
    }
  }

  #retryLater(): void {
    const delayMs = Math.min(limits.retryMsMin * 2 ** this.#failureCount, limits.editRetryMsMax);
    this.#failureCount += 1;
    this.#cancelRetry = this.#deps.clock.setTimer(delayMs, () => this.#saveInBackground());
  }
}
