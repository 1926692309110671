import { AspenError } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { AspenClient } from "@aspenjs/client";
import type { SimulatedClient } from "../cluster/simulated-client.ts";

const RETRY_MS = 500;

const textDecoder = new TextDecoder();
const textEncoder = new TextEncoder();

/** The only writer of its key. It checks that each write replaces the value that it wrote last. */
export class SoleWriter {
  readonly #client: SimulatedClient;
  readonly #key: string;
  #connected: AspenClient | undefined;
  #count = 0;
  #last = "";
  /** Values with an unknown outcome. They may have been written, or may still be. */
  readonly #unknown = new Set<string>();

  constructor(client: SimulatedClient) {
    this.#client = client;
    this.#key = `sole/${client.name}`;
  }

  /** Retries until a write succeeds. Keeps its connection, and with it its session, until an error. */
  async write(): Promise<void> {
    while (!(await this.#tryToWrite())) {
      await this.close();
      await this.#client.sleep(RETRY_MS);
    }
  }

  async close(): Promise<void> {
    const connected = this.#connected;
    this.#connected = undefined;
    await connected?.close();
  }

  async #tryToWrite(): Promise<boolean> {
    this.#count += 1;
    const text = String(this.#count);
    try {
      this.#connected ??= await this.#client.connect();
      const command = { kind: "set", key: this.#key, value: textEncoder.encode(text), returnPrevious: true } as const;
      const { previous } = await this.#connected.store.write(command);
      const before = previous === undefined ? "" : textDecoder.decode(previous.value);
      assert(before === this.#last || this.#unknown.has(before), `${this.#key} was ${before} instead of ${this.#last}`);
      this.#last = text;
      return true;
    } catch (error) {
      if (!(error instanceof AspenError)) throw error;
      if (error.details["outcome"] !== "not_applied") this.#unknown.add(text);
      return false;
    }
  }
}
