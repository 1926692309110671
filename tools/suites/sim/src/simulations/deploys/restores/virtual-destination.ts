import type { BackupDestination } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { assert, sleep } from "@aspenjs/runtime/internal";
import type { SimulatedProcess } from "@aspenjs/simulation/internal";

/** In an outage each message fails at once. In a stall it waits for the end of the stall, or for its timeout. */
export type DestinationFault = "outage" | "stall";

/** The process that uses a connection to the destination, and the checks of what it does there. */
export interface DestinationUser {
  readonly process: SimulatedProcess;
  readonly fault: () => DestinationFault | undefined;
  /** Called when a write begins. It may return a function to call when the file is stored. */
  readonly onWrite: (name: string) => (() => void) | undefined;
  /** Called when a write arrives for a file that exists, even if the bucket then refuses it. */
  readonly onOverwrite: (name: string) => void;
  readonly onRead: (name: string) => void;
  readonly onRemove: (name: string) => void;
}

const CHUNK_BYTES = 32_768;
const TIMEOUT_MS = 30_000;
const STALL_POLL_MS = 500;

/** Returns the series of a backup, or of a file of changes or documents. */
export function seriesOfName(name: string): string | undefined {
  return /^aspen[.-]([\da-f]{16})-/.exec(name)?.[1];
}

/** Returns the revisions at which a file of changes begins and ends, and `undefined` for any other file. */
export function revisionsOfName(name: string): { readonly from: number; readonly to: number } | undefined {
  const [, , from, , to] = name.split("-");
  return name.endsWith(".changes") ? { from: Number(from), to: Number(to) } : undefined;
}

/**
 * A simulated bucket. A request and its answer travel separately, so a call that fails may have had its effect, and an
 * answer may be out of date when it arrives.
 */
export class VirtualDestination {
  forbidsRemovals = false;
  forbidsOverwrites = false;
  /** The longest time that a request or an answer travels. */
  readonly delayMsMax: number;
  readonly #files = new Map<string, Uint8Array>();
  readonly #random: SeededRandom;

  constructor(random: SeededRandom) {
    this.#random = random;
    this.delayMsMax = random.pick([2, 30, 150]);
  }

  namesOf(kind: "backup" | "changes"): readonly string[] {
    return [...this.#files.keys()].filter((name) => name.endsWith(`.${kind}`));
  }

  /** The nodes that have a life file which does not say `stopped`. */
  get livingNodeIds(): readonly number[] {
    const names = [...this.#files.keys()].filter(
      (name) => name.startsWith("aspen.life-") && !name.endsWith(".stopped"),
    );
    return names.map((name) => Number(name.split("-")[2]));
  }

  /** Cuts the end off a file, or flips one of its bits. */
  damage(name: string): void {
    const bytes = this.#files.get(name);
    assert(bytes !== undefined, "only a stored file is damaged");
    const at = this.#random.below(bytes.byteLength);
    const isCut = this.#random.below(2) === 0;
    this.#files.set(name, isCut ? bytes.slice(0, at) : bytes.with(at, (bytes[at] ?? 0) ^ 1));
  }

  /** Removes a file, as an operator or a rule of the bucket would. */
  lose(name: string): void {
    assert(this.#files.delete(name), "only a stored file is lost");
  }

  connect(user: DestinationUser): BackupDestination {
    const files = this.#files;
    const travel = (signal: AbortSignal): Promise<void> => this.#travel(user, signal);
    const call = async <Value>(signal: AbortSignal, effect: () => Value): Promise<Value> => {
      await travel(signal);
      const value = effect();
      await travel(signal);
      return value;
    };
    const store = (name: string, bytes: Uint8Array): void => {
      if (files.has(name)) user.onOverwrite(name);
      if (files.has(name) && this.forbidsOverwrites) throw new AspenError("forbidden", "the bucket locks its files");
      files.set(name, bytes);
    };
    return {
      location: "the bucket",
      list: (prefix, signal) =>
        call(signal, () =>
          [...files].flatMap(([name, { byteLength }]) => (name.startsWith(prefix) ? { name, byteLength } : [])),
        ),
      async *read(name, signal) {
        user.onRead(name);
        const bytes = await call(signal, () => files.get(name));
        if (bytes === undefined) throw new AspenError("not_found", `the bucket has no file ${name}`);
        for (let at = 0; at < bytes.byteLength; at += CHUNK_BYTES) {
          if (at > 0) await travel(signal);
          yield bytes.slice(at, at + CHUNK_BYTES);
        }
      },
      async write(name, content, signal) {
        const onStored = user.onWrite(name);
        const chunks: Uint8Array[] = [];
        let unsentBytes = 0;
        for await (const chunk of content) {
          chunks.push(new Uint8Array(chunk));
          for (unsentBytes += chunk.byteLength; unsentBytes > CHUNK_BYTES; unsentBytes -= CHUNK_BYTES) {
            await travel(signal);
          }
        }
        await call(signal, () => {
          store(name, new Uint8Array(Buffer.concat(chunks)));
          onStored?.();
        });
      },
      remove: (name, signal) =>
        call(signal, () => {
          if (this.forbidsRemovals) throw new AspenError("forbidden", "the bucket forbids removals");
          if (files.delete(name)) user.onRemove(name);
        }),
      removeUnfinished: (_prefix, signal) => call(signal, () => {}),
      close: async () => {},
    };
  }

  /** Carries one message. It never ends if the process dies. */
  async #travel({ process: { clock }, fault }: DestinationUser, signal: AbortSignal): Promise<void> {
    await sleep(clock, this.#random.between(1, this.delayMsMax), signal);
    for (let waitedMs = 0; fault() === "stall" && waitedMs < TIMEOUT_MS && !signal.aborted; waitedMs += STALL_POLL_MS) {
      await sleep(clock, STALL_POLL_MS, signal);
    }
    signal.throwIfAborted();
    if (fault() !== undefined) throw new AspenError("unavailable", "the bucket does not answer");
  }
}
