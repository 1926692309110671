import type { Expected, Revision } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { ConsensusGateway } from "./consensus-gateway.ts";

export interface SystemValueOptions<Value> {
  readonly key: string;
  /**
   * Decodes the stored value. It returns `undefined` if this release cannot read it, and the value may then be
   * replaced.
   */
  readonly decode: (bytes: Uint8Array) => Value | undefined;
  readonly encode: (value: Value) => Uint8Array;
  /** Called when `refresh` finds a changed value. The methods that write call `refresh` too. */
  readonly onChange: () => void;
}

const TRIES_MAX = 16;

/** A value that the cluster keeps for itself under a system key, which clients cannot name. */
export class SystemValue<Value> {
  readonly #state: ConsensusGateway;
  readonly #options: SystemValueOptions<Value>;
  #value: Value | undefined;
  #modRevision: Revision | undefined;

  constructor(state: ConsensusGateway, options: SystemValueOptions<Value>) {
    assert(options.key.startsWith(SYSTEM_KEY_PREFIX), "a system value has a system key");
    this.#state = state;
    this.#options = options;
  }

  /** The value as of the last `refresh`. */
  get value(): Value | undefined {
    return this.#value;
  }

  /**
   * Reads what this node has applied; decodes it only when it has changed.
   * @throws AspenError if the state cannot be read
   */
  refresh(): void {
    const entry = this.#state.machine.get(this.#options.key);
    if (entry?.modRevision === this.#modRevision) return;
    this.#value = entry === undefined ? undefined : this.#options.decode(entry.value);
    this.#modRevision = entry?.modRevision;
    this.#options.onChange();
  }

  /**
   * Writes the value, unless another one was written since the last `refresh`.
   * @returns whether it was written
   * @throws AspenError as `RaftNode.propose`
   */
  async replace(value: Value): Promise<boolean> {
    const modRevision = this.#modRevision;
    const expected: Expected = modRevision === undefined ? { kind: "absent" } : { kind: "modRevision", modRevision };
    const { key, encode } = this.#options;
    const outcome = await this.#state.propose({ kind: "compareAndSwap", key, value: encode(value), expected });
    assert(outcome.kind === "written" && outcome.result.kind === "compare", "a compare-and-swap has its result");
    this.refresh();
    return outcome.result.outcome === "ok";
  }

  /**
   * Writes what `next` makes of the current value. When another writer comes first, `next` is called again.
   * @param next returns `undefined` when there is nothing to change
   * @returns whether there was something to change
   * @throws AspenError `unavailable` when other writers come first again and again; as `RaftNode.propose`
   */
  async update(next: () => Value | undefined): Promise<boolean> {
    for (let tries = 0; tries < TRIES_MAX; tries += 1) {
      this.refresh();
      const value = next();
      if (value === undefined) return false;
      if (await this.replace(value)) return true;
    }
    throw new AspenError("unavailable", "others are changing the same value; try again");
  }
}
