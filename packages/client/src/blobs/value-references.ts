import type { CallOptions, KeyValueEntry, LeaseBinding, SetResult, ValueBlob } from "@aspenjs/api";
import { encodeValueBlob, withValueBlob } from "@aspenjs/api/internal";
import type { CallDriver } from "../calls/call-driver.ts";
import { getKeyRequest } from "../calls/request-validation.ts";
import type { WriteSession } from "../writes/write-session.ts";

/** Reads and writes keys as the nodes store them, with blob references in place of large values. */
export class ValueReferences {
  readonly #driver: CallDriver;
  readonly #session: WriteSession;

  constructor(driver: CallDriver, session: WriteSession) {
    this.#driver = driver;
    this.#session = session;
  }

  /** Sets a key to a blob when the blob's upload has finished. This client's later writes to the key wait for that. */
  async set(
    { key, leaseId, ttlMs, expiresAt, keepLifetime = false }: LeaseBinding & { readonly key: string },
    blob: ValueBlob | Promise<ValueBlob>,
    options: CallOptions | undefined,
  ): Promise<SetResult> {
    const binding = { ...(leaseId === undefined ? {} : { leaseId }), ...(ttlMs === undefined ? {} : { ttlMs }) };
    const date = expiresAt === undefined ? {} : { expiresAt };
    const command = { kind: "set", key, value: new Uint8Array(0), keepLifetime, ...binding, ...date } as const;
    const storing = Promise.resolve(blob).then((stored) => ({ ...command, value: encodeValueBlob(stored) }));
    return (await this.#session.write(command, options, storing)) as SetResult;
  }

  async get(key: string, options: CallOptions | undefined): Promise<KeyValueEntry | undefined> {
    const { entry } = await this.#driver.call(getKeyRequest({ key }), options);
    return entry && withValueBlob(entry);
  }
}
