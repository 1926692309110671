import { AspenError, SILENT_LOGGER, type PeerAddress } from "@aspenjs/api";
import { assertKnownOptions } from "@aspenjs/api/internal";
import type { SharedDocument } from "@aspenjs/docs-crdt";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createClientTransport } from "@aspenjs/transport/client";
import { onWake } from "@aspenjs/transport/internal";
import { RunningSync } from "../documents/running-sync.ts";
import type { SyncDocumentOptions, SyncHandle } from "../documents/sync-handle.ts";

const EXAMPLE = "await syncDocument(await openDocument({ … }), { peers: [{ peerId, addresses }] })";
/** This transport does not listen, and peers prove in each message what they may read. */
const GATE = { mayConnect: () => true, mayUse: () => true };

/**
 * Keeps a copy of a document equal to that of one of its peers, large values included, until the result or the document is
 * closed. It does not wait for the network, and connects again by itself. On Node.js it keeps the process running.
 * @throws AspenError `invalid_request` for wrong arguments; why the document cannot be used
 * @example
 * const sync = await syncDocument(notes);
 * await sync.whenSynced();
 */
export async function syncDocument(document: SharedDocument, options: SyncDocumentOptions = {}): Promise<SyncHandle> {
  assertKnownOptions(options, ["peers", "ticket", "logger"], EXAMPLE);
  if (!isObject(document) || !("replica" in document)) throw wrongCall("the first argument must be an open document");
  const { peers, ticket, logger = SILENT_LOGGER } = options;
  if (peers !== undefined && (!Array.isArray(peers) || !peers.every(isPeer))) {
    throw wrongCall("options.peers must be an array of peers");
  }
  if (ticket !== undefined && typeof ticket !== "function") {
    throw wrongCall("options.ticket must be a function that returns a ticket");
  }
  if (!isObject(logger) || !("log" in logger && "child" in logger)) {
    throw wrongCall("options.logger must be an object with the methods log and child");
  }
  document.replica.assertUsable();
  const ports = { clock: createSystemClock(), random: createSystemRandom(), logger };
  if (ticket !== undefined) document.replica.renewWith(ticket, ports.clock);
  const transport = await createClientTransport({ ...ports, gate: GATE });
  return await RunningSync.start({ ...ports, document, peers, transport, onWake, isOffline });
}

function isOffline(): boolean {
  const { navigator } = globalThis as { readonly navigator?: { readonly onLine?: boolean } };
  return navigator?.onLine === false;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

function isPeer(value: unknown): value is PeerAddress {
  if (!isObject(value) || !("peerId" in value && "addresses" in value)) return false;
  const { peerId, addresses } = value;
  return typeof peerId === "string" && Array.isArray(addresses) && addresses.every((each) => typeof each === "string");
}

function wrongCall(problem: string): AspenError {
  return new AspenError("invalid_request", `${problem}. Call it like this: ${EXAMPLE}`);
}
