import { readFile, rm } from "node:fs/promises";
import type { Logger, StorageFault } from "@aspenjs/api";
import { replaceFile } from "@aspenjs/runtime/internal/fs";

/** Starts the message of damage that concerns the whole state. */
const TOTAL = "the state must be replaced: ";

/**
 * The first damage that was found in the state. A file next to the state keeps it, so that the next start knows of it
 * before anything reads the damaged part again.
 */
export class DamageRecord {
  readonly #path: string;
  readonly #logger: Logger;
  #fault: StorageFault | undefined;
  /** One write after the other. */
  #writing: Promise<void> = Promise.resolve();

  private constructor(path: string, logger: Logger, fault: StorageFault | undefined) {
    this.#path = path;
    this.#logger = logger;
    this.#fault = fault;
  }

  static async open(path: string, logger: Logger): Promise<DamageRecord> {
    const message = await readFile(path, "utf8").catch(() => undefined);
    return new DamageRecord(path, logger, message === undefined ? undefined : { code: "corrupt", message });
  }

  get fault(): StorageFault | undefined {
    return this.#fault;
  }

  /** Whether no part of the state can be trusted. */
  get isTotal(): boolean {
    return this.#fault?.message.startsWith(TOTAL) === true;
  }

  /** @param isKept `false` for a problem that the next start finds again by itself, unless it was fixed */
  noteTotal(message: string, isKept = true): void {
    if (!this.isTotal) this.#set({ code: "corrupt", message: TOTAL + message }, isKept);
  }

  note(fault: StorageFault): void {
    if (this.#fault === undefined) this.#set(fault, true);
  }

  #set(fault: StorageFault, isKept: boolean): void {
    this.#fault = fault;
    this.#logger.log("error", "the state is damaged", { reason: fault.message });
    if (isKept) this.#write(() => replaceFile(this.#path, fault.message));
  }

  /** The damaged state was replaced or repaired. */
  clear(): void {
    if (this.#fault === undefined) return;
    this.#fault = undefined;
    this.#write(() => rm(this.#path, { force: true }));
  }

  close(): Promise<void> {
    return this.#writing;
  }

  #write(write: () => Promise<void>): void {
    this.#writing = this.#writing.then(write).catch((error: unknown) => {
      // The next start finds the damage again when it reads it.
      this.#logger.log("warn", "the damage of the state could not be recorded", { reason: String(error) });
    });
  }
}
