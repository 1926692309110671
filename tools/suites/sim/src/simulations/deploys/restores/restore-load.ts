/** The writes of the service. Most change keys that others change too, so that a torn or spliced state shows. */
import type { AspenClient } from "@aspenjs/client";
import type { SeededRandom } from "@aspenjs/runtime/deterministic";
import { textToBytes } from "@aspenjs/runtime/internal";
import type { Write } from "./model-cluster.ts";

export const DOCUMENT = "notes";

export interface Writer {
  readonly client: AspenClient;
  readonly random: SeededRandom;
  /** A text that no other write has. */
  readonly id: string;
}

/** Makes one write. It returns that write if the cluster must have it from now on. */
type WriteKind = (writer: Writer) => Promise<Omit<Write, "acknowledgedMs"> | void>;

const SHARED_KEYS = 8;

export const WRITE_KINDS = {
  async newKey(writer) {
    const write = { place: "store", key: `new/${writer.id}`, value: valueOf(writer) } as const;
    await writer.client.put(write.key, write.value);
    return write;
  },

  async document(writer) {
    const { client, id, random } = writer;
    // A value of more than 4 KiB is stored outside its document.
    const write = { place: "document", key: id, value: id.padEnd(random.pick([10, 10, 10, 5_000]), ".") } as const;
    await client.documents.ensure(DOCUMENT);
    await client.documents.open(DOCUMENT).put(write.key, write.value);
    return write;
  },

  async overwrite(writer) {
    await writer.client.put(sharedKey(writer), valueOf(writer));
  },

  async transaction({ client, id, random }) {
    const keys = random.shuffled(Array.from({ length: SHARED_KEYS }, (_, at) => `shared/${at}`)).slice(0, 4);
    const success = keys.map((key, at) =>
      at === 0 ? ({ kind: "delete", key } as const) : ({ kind: "set", key, value: textToBytes(id) } as const),
    );
    await client.store.write({ kind: "transaction", compares: [], success, failure: [] });
  },

  async deletion(writer) {
    const { client, random } = writer;
    await (random.below(4) === 0 ? client.deletePrefix("shared/") : client.delete(sharedKey(writer)));
  },

  async timeToLive(writer) {
    await writer.client.put(sharedKey(writer), valueOf(writer), { ttlMs: writer.random.pick([150, 3_000, 60_000]) });
  },

  async touch(writer) {
    await writer.client.touch(sharedKey(writer));
  },

  async lease({ client: { store }, id, random }) {
    const { leaseId } = await store.write({ kind: "leaseGrant", ttlMs: random.pick([2_000, 9_000, 30_000]) });
    for (let count = random.between(1, 2); count > 0; count -= 1) {
      await store.write({ kind: "set", key: `leased/${id}/${count}`, value: textToBytes(id), leaseId });
    }
    if (random.below(3) === 0) await store.write({ kind: "leaseRevoke", leaseId });
  },
} satisfies Record<string, WriteKind>;

export type WriteKindName = keyof typeof WRITE_KINDS;

function sharedKey({ random }: Writer): string {
  return `shared/${random.below(SHARED_KEYS)}`;
}

/** One value in four is large. */
function valueOf({ id, random }: Writer): string {
  return id.padEnd(random.pick([10, 10, 10, 3_000]), ".");
}
