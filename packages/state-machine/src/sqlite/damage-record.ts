import type { StateMachine, StorageFault } from "@aspenjs/ports";
import type { Logger } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { isHeldFile, isShortage, readFile, replaceFile, rm } from "@aspenjs/runtime/internal/fs";

// The damage file holds one message. The two markers below are part of its stored format, so they must never change.
// They are interpreted only when the file is read.

/** The file begins with this marker if no part of the state can be trusted. */
const TOTAL = "the state must be replaced: ";
/** The file ends with this marker if the state lacks a write that the log has. Only a recovery removes such a file. */
export const FINAL_DAMAGE = "; writes were refused";

type Damage = StateMachine<unknown>["damage"];

interface StoredDamage {
  readonly fault: Damage;
  readonly isTotal: boolean;
}

function decodeDamageFile(content: string): StoredDamage {
  const fault: StorageFault = { code: "corrupt", message: content };
  return {
    fault: content.endsWith(FINAL_DAMAGE) ? { ...fault, isFinal: true } : fault,
    isTotal: content.startsWith(TOTAL),
  };
}

/**
 * The first damage that was found in the state. A file next to the state keeps it, so that the next start knows of it
 * before anything reads the damaged part again.
 */
export class DamageRecord {
  /** The callback that runs whenever damage was noted or cleared. */
  onChange: () => void = () => {};
  readonly #path: string;
  readonly #logger: Logger;
  #fault: Damage;
  #isTotal: boolean;
  /** The last queued write of the damage file. Writes are chained to it, so that they run in order. */
  #writing: Promise<void> = Promise.resolve();

  private constructor(path: string, logger: Logger, stored: StoredDamage | undefined) {
    this.#path = path;
    this.#logger = logger;
    this.#fault = stored?.fault;
    this.#isTotal = stored?.isTotal ?? false;
  }

  static async open(path: string, logger: Logger): Promise<DamageRecord> {
    const content = await readFile(path, "utf8").catch((error: unknown) => {
      if (isShortage(error) || isHeldFile(error)) throw error;
      return undefined;
    });
    return new DamageRecord(path, logger, content === undefined ? undefined : decodeDamageFile(content));
  }

  get fault(): Damage {
    return this.#fault;
  }

  /** Whether no part of the state can be trusted. */
  get isTotal(): boolean {
    return this.#isTotal;
  }

  /**
   * Notes that no part of the state can be trusted.
   * @param isKept `false` skips the damage file, for a problem that the next start finds again by itself
   */
  noteTotal(message: string, isKept = true): void {
    if (this.#isTotal) return;
    this.#isTotal = true;
    const end = this.#fault?.isFinal ? FINAL_DAMAGE : "";
    this.#set({ ...this.#fault, code: "corrupt", message: TOTAL + message + end }, isKept);
  }

  note(fault: StorageFault): void {
    if (this.#fault === undefined) this.#set(fault, true);
  }

  /**
   * Marks the damage as final, so that `clear` cannot remove it. The mark takes effect at once, and is durable when the
   * promise resolves.
   */
  async makeFinal(): Promise<void> {
    assert(this.#fault !== undefined, "damage was noted");
    if (this.#fault.isFinal) return;
    this.#fault = { ...this.#fault, message: this.#fault.message + FINAL_DAMAGE, isFinal: true };
    await this.#writing;
    await replaceFile(this.#path, this.#fault.message);
  }

  #set(fault: StorageFault, isKept: boolean): void {
    this.#fault = fault;
    this.onChange();
    this.#logger.log("error", "the state is damaged", { reason: fault.message });
    if (isKept) this.#write(() => replaceFile(this.#path, fault.message));
  }

  /** Forgets the damage after the state was replaced or repaired. Final damage stays. */
  clear(): void {
    if (this.#fault === undefined || this.#fault.isFinal) return;
    this.#fault = undefined;
    this.#isTotal = false;
    this.onChange();
    this.#write(() => rm(this.#path, { force: true }));
  }

  close(): Promise<void> {
    return this.#writing;
  }

  #write(write: () => Promise<void>): void {
    this.#writing = this.#writing.then(write).catch((error: unknown) => {
      // A warning is enough, because the next start finds the damage again when it reads the damaged part.
      this.#logger.log("warn", "the damage of the state could not be recorded", { reason: String(error) });
    });
  }
}
