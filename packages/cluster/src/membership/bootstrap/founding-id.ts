import type { NodeSoftware } from "@aspenjs/kv";
import { FOUNDING_ID_KEY } from "@aspenjs/protocol/internal";
import { AspenError, type Random } from "@aspenjs/runtime";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import { SystemValue } from "../../core/replication/system-value.ts";

const ID_BYTES = 16;

/**
 * Whether a leader stores the founding id before anything asks for it. A node without a node registry, such as that of
 * `openMemory`, waits for the first instance or ticket, so that only the writes of its application take revisions.
 */
export function storesFoundingIdAtOnce(software: NodeSoftware | undefined): boolean {
  return software !== undefined;
}

/**
 * Tells two clusters with one secret apart. Their cluster ids are equal, because those follow from the secret, and
 * cannot change, because tickets name them. So the first leader stores a random number, also in an existing cluster
 * that has none yet.
 */
export class FoundingId {
  readonly #stored: SystemValue<string>;
  readonly #random: Random;

  constructor(state: ConsensusGateway, random: Random) {
    this.#random = random;
    this.#stored = new SystemValue(state, {
      key: FOUNDING_ID_KEY,
      decode: (bytes) => Buffer.from(bytes.subarray(0, ID_BYTES)).toString("hex"),
      encode: (id) => Uint8Array.from(Buffer.from(id, "hex")),
      onChange: () => {},
    });
  }

  /**
   * The founding id, or `undefined` until this node has applied it. While the state cannot be read, it is the id as it
   * was last read.
   */
  get value(): string | undefined {
    try {
      this.#stored.refresh();
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
    }
    return this.#stored.value;
  }

  /**
   * Stores a random founding id unless there is one. Call it on the leader.
   * @throws AspenError as `SystemValue.update`
   */
  async ensure(): Promise<void> {
    const create = (): string => Buffer.from(this.#random.bytes(ID_BYTES)).toString("hex");
    await this.#stored.update(() => (this.#stored.value === undefined ? create() : undefined));
  }
}
