/**
 * Notices that a document is older than the keys which were imported from it. That happens after a restore, because keys
 * reach the backups sooner than documents do.
 *
 * Invariant
 * DK7  A restored cluster changes no key on the word of a document, until the document has an entry that is as new as
 *      the newest one it had when the earlier cluster last imported from it.
 */
import type { KeyValueStateMachine, TransactionOperation } from "@aspenjs/kv";
import { SYSTEM_KEY_PREFIX } from "@aspenjs/kv/internal";
import type { TransferredDocument } from "./key-comparison.ts";

/** This prefix and a document's id form a key. Its value is the text `TIME CLUSTER`, with the time in microseconds. */
const PREFIX = `${SYSTEM_KEY_PREFIX}import-times/`;

/** Returns the operation that records how new the document is. It belongs into each transaction that imports keys. */
export function noteImportTime({ document }: TransferredDocument, clusterId: string): TransactionOperation {
  const value = new TextEncoder().encode(`${document.replica.clock.latestUs} ${clusterId}`);
  return { kind: "set", key: PREFIX + document.id, value };
}

/** Whether the document lacks changes that an earlier cluster has imported (DK7). */
export function isBehindImport(
  machine: KeyValueStateMachine,
  { document }: TransferredDocument,
  clusterId: string,
): boolean {
  const text = new TextDecoder().decode(machine.get(PREFIX + document.id)?.value);
  const [, timeUs, importer] = /^(\d+) (.*)$/s.exec(text) ?? [];
  return importer !== clusterId && document.replica.clock.latestUs < Number(timeUs ?? 0);
}
