/** Writes numbered versions of keys, and knows which of them a cluster may have after a crash. */
import type { SeededRandom } from "@aspenjs/runtime/deterministic";

export interface WriteTarget {
  /** The first part of each key. */
  readonly name: string;
  readonly writerCount: number;
  readonly keysPerWriter: number;
  readonly valueBytes: number;
}

/** Writes a value to the cluster. The value `undefined` deletes the key. */
export type Write = (key: string, value: Uint8Array | undefined) => Promise<unknown>;

interface Versions {
  acknowledged: number;
  sent: number;
}

/**
 * Each version that is a multiple of this number deletes its key. That includes 0, the state before the first write.
 */
const DELETION_INTERVAL = 5;

export class VersionedWrites {
  readonly #target: WriteTarget;
  readonly #versions = new Map<string, Versions>();
  acknowledgedCount = 0;

  constructor(target: WriteTarget) {
    this.#target = target;
  }

  get keys(): readonly string[] {
    return [...this.#versions.keys()];
  }

  /** Writes until the power is cut. Rejects if a write fails before that. */
  async run(write: Write, random: SeededRandom, isCut: () => boolean): Promise<void> {
    const { name, writerCount, keysPerWriter } = this.#target;
    const writers = Array.from({ length: writerCount }, async (_item, writer) => {
      while (!isCut()) {
        const key = `${name}/${writer}/${random.below(keysPerWriter)}`;
        const versions = this.#versions.get(key) ?? { acknowledged: 0, sent: 0 };
        this.#versions.set(key, versions);
        versions.sent += 1;
        try {
          await write(key, this.#valueOf(key, versions.sent));
        } catch (error) {
          if (isCut()) return;
          throw error;
        }
        versions.acknowledged = versions.sent;
        this.acknowledgedCount += 1;
      }
    });
    await Promise.all(writers);
  }

  /** @throws Error unless `found` is the key's last acknowledged version, or a version that was sent after it */
  check(key: string, found: Uint8Array | undefined, where: string): void {
    const { acknowledged, sent } = this.#versions.get(key) ?? { acknowledged: 0, sent: 0 };
    for (let version = acknowledged; version <= sent; version += 1) {
      const value = this.#valueOf(key, version);
      if (value === undefined || found === undefined ? value === found : value.equals(found)) return;
    }
    const text = found === undefined ? "nothing" : JSON.stringify(Buffer.from(found).toString("latin1", 0, 40));
    throw new Error(`${where} has ${text} for ${key}, but version ${acknowledged} was acknowledged`);
  }

  #valueOf(key: string, version: number): Buffer | undefined {
    return version % DELETION_INTERVAL === 0 ? undefined : Buffer.alloc(this.#target.valueBytes, `${key}@${version} `);
  }
}
