import type { CallOptions, KeyValueEntry, LeaseBinding, SetResult } from "@aspenjs/kv";
import { encodeValueBlob, withValueBlob } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import { copyOf } from "../arguments/copy-argument.ts";
import { getKeyRequest } from "../arguments/request-validation.ts";
import type { CallPipeline } from "../pipeline/call-pipeline.ts";

/** Reads and writes keys as the nodes store them, with blob references in place of large values. */
export class ValueReferences {
  readonly #pipeline: CallPipeline;

  constructor(pipeline: CallPipeline) {
    this.#pipeline = pipeline;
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
    return (await this.#pipeline.write(command, options, { command: storing, isStream })) as SetResult;
  }

  async get(key: string, options: CallOptions | undefined): Promise<KeyValueEntry | undefined> {
    const request = getKeyRequest({ key });
    const { entry } = await this.#pipeline.read(request, options);
    return entry && withValueBlob(entry);
  }
}
