import type { CallOptions, KeyValueEntry, LeaseBinding, SetResult, ValueBlob } from "@aspenjs/api";
import { encodeValueBlob, withValueBlob } from "@aspenjs/api/internal";
import type { CallDriver } from "../calls/call-driver.ts";
import { copyOf } from "../calls/copy-argument.ts";
import { getKeyRequest } from "../calls/request-validation.ts";
import type { OrderedCalls } from "../order/ordered-calls.ts";
import type { WriteSession } from "../writes/write-session.ts";

/** Reads and writes keys as the nodes store them, with blob references in place of large values. */
export class ValueReferences {
  readonly #driver: CallDriver;
  readonly #session: WriteSession;
  readonly #ordered: OrderedCalls;

  constructor(driver: CallDriver, session: WriteSession, ordered: OrderedCalls) {
    this.#ordered = ordered;
    this.#driver = driver;
    this.#session = session;
  }

  /**
   * Sets a key to a blob when the blob's upload has finished. This client's later calls on the key wait for that.
   * @param isStream whether the content comes from a stream, which may take any time. Reads do not wait then
   */
  async set(
    { key, leaseId, ttlMs, expiresAt, keepLifetime = false }: LeaseBinding & { readonly key: string },
    blob: ValueBlob | Promise<ValueBlob>,
    options: CallOptions | undefined,
    isStream = false,
  ): Promise<SetResult> {
    const binding = { ...(leaseId === undefined ? {} : { leaseId }), ...(ttlMs === undefined ? {} : { ttlMs }) };
    const date = expiresAt === undefined ? {} : { expiresAt: copyOf(expiresAt) };
    const command = { kind: "set", key, value: new Uint8Array(0), keepLifetime, ...binding, ...date } as const;
    const storing = Promise.resolve(blob).then((stored) => ({ ...command, value: encodeValueBlob(stored) }));
    return (await this.#session.write(command, options, storing, isStream ? "upload" : "write")) as SetResult;
  }

  async get(key: string, options: CallOptions | undefined): Promise<KeyValueEntry | undefined> {
    const request = getKeyRequest({ key });
    const { entry } = await this.#ordered.read(request, options, (step) => this.#driver.call(request, step));
    return entry && withValueBlob(entry);
  }
}
