import type { SharedDocument } from "@aspenjs/docs-crdt";
import { assertKnownOptions, is, wrongCall } from "@aspenjs/kv/internal";
import { SILENT_LOGGER } from "@aspenjs/runtime";
import { bindLogger, outsideContext } from "@aspenjs/runtime/internal";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createClientTransport } from "@aspenjs/transport/client";
import { onWake } from "@aspenjs/transport/internal";
import { RunningSync } from "../documents/running-sync.ts";
import type { SyncDocumentOptions, SyncHandle } from "../documents/sync-handle.ts";

const EXAMPLE = "await syncDocument(await openDocument({ … }), { peers: [{ peerId, addresses }] })";
const OPTIONS = {
  peers: is.listOf(is.object({ peerId: is.string, addresses: is.listOf(is.string) })),
  ticket: is.callback,
  logger: is.object({ log: is.callback, child: is.callback }),
};
/**
 * Allows every peer. That is safe because this transport does not listen, and peers prove in each message what they may
 * read.
 */
const GATE = { mayConnect: () => true, mayUse: () => true };

/**
 * Keeps a local replica of a document in sync with one of its peers, large values included, until the returned handle
 * or the document is closed. It does not wait for the network, and connects again by itself. On Node.js it keeps the
 * process running.
 * @throws AspenError `invalid_request` for wrong arguments; why the document cannot be used
 * @example
 * const sync = await syncDocument(notes); await sync.whenSynced();
 */
export async function syncDocument(document: SharedDocument, options: SyncDocumentOptions = {}): Promise<SyncHandle> {
  assertKnownOptions(options, OPTIONS, EXAMPLE);
  if (!is.isFields(document) || !("replica" in document)) {
    throw wrongCall("the first argument must be an open document", EXAMPLE);
  }
  const { peers, ticket } = options;
  const logger = options.logger ? bindLogger(options.logger) : SILENT_LOGGER;
  document.replica.assertUsable();
  const ports = { clock: createSystemClock(), random: createSystemRandom(), logger };
  if (ticket !== undefined) document.replica.renewWith(ticket, ports.clock);
  return await outsideContext(async () => {
    const transport = await createClientTransport({ ...ports, gate: GATE });
    return await RunningSync.start({ ...ports, document, peers, transport, onWake, isOffline });
  });
}

function isOffline(): boolean {
  const { navigator } = globalThis as { readonly navigator?: { readonly onLine?: boolean } };
  return navigator?.onLine === false;
}
