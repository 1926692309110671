/// <reference lib="dom" />
/**
 * Exchanges awareness states, such as cursors, between the tabs that share one stored replica. It uses a
 * BroadcastChannel, so it works without a network (DW5 of SPEC.md).
 */
import { tryDecode } from "@aspenjs/codec/internal";
import { bytesToHex } from "@aspenjs/runtime/internal";
import { createSystemRandom } from "@aspenjs/runtime/system";
import type { SharedDocument } from "../document/shared-document.ts";
import { decodeReportBatch, encodeReportBatch } from "../presence/presence-message.ts";
import { presenceOf, type Link, type PresenceTable } from "../presence/presence-table.ts";

interface OtherTab {
  readonly link: Link;
  readonly inbox: BroadcastChannel;
}

const SHARED = new WeakMap<SharedDocument, { readonly tabs: TabPresence; userCount: number }>();

/**
 * Shares the document's awareness states with other tabs until the returned function is called. Only pages that use
 * awareness do so, because it holds a Web Lock, which keeps a page out of the back/forward cache.
 */
export function shareWithTabs(
  document: SharedDocument,
  storageName: string,
  onError: (error: unknown) => void,
): () => void {
  const name = `aspen-presence/1/${document.id}/${storageName}`;
  const shared = SHARED.get(document) ?? { tabs: new TabPresence(presenceOf(document), name, onError), userCount: 0 };
  SHARED.set(document, shared);
  shared.userCount += 1;
  return () => {
    shared.userCount -= 1;
    if (shared.userCount > 0) return;
    SHARED.delete(document);
    shared.tabs.close();
  };
}

/**
 * Connects this tab to the others. Each tab has a random address, and listens on a channel and holds a Web Lock of that
 * name. The browser releases the lock however the tab ends, which tells the others that it is gone.
 */
class TabPresence {
  readonly #table: PresenceTable;
  readonly #address: string;
  readonly #onError: (error: unknown) => void;
  readonly #others = new Map<string, OtherTab>();
  readonly #closing = new AbortController();
  readonly #closed = Promise.withResolvers<void>();
  #channels: readonly BroadcastChannel[] = [];
  #isDue = false;

  constructor(table: PresenceTable, name: string, onError: (error: unknown) => void) {
    this.#table = table;
    this.#address = `aspen-presence/tab/${bytesToHex(createSystemRandom().bytes(16))}`;
    this.#onError = onError;
    this.#withLock(this.#address, "exclusive", async () => {
      const everyone = new BroadcastChannel(name);
      this.#channels = [everyone, new BroadcastChannel(this.#address)];
      for (const channel of this.#channels) channel.addEventListener("message", ({ data }) => this.#receive(data));
      everyone.postMessage([this.#address, encodeReportBatch({ isFirst: false, reports: [] })]);
      await this.#closed.promise;
    });
  }

  close(): void {
    this.#closing.abort();
    this.#closed.resolve();
    for (const channel of this.#channels) channel.close();
    for (const address of this.#others.keys()) this.#forget(address);
  }

  #withLock(name: string, mode: LockMode, work: () => Promise<void> | void): void {
    const { signal } = this.#closing;
    navigator.locks
      .request(name, { mode, signal }, async () => (signal.aborted ? undefined : work()))
      .catch((error: unknown) => {
        if (!signal.aborted) this.#onError(error);
      });
  }

  #receive(data: unknown): void {
    const [address, bytes] = Array.isArray(data) ? (data as unknown[]) : [];
    const batch = bytes instanceof Uint8Array ? tryDecode(decodeReportBatch, bytes) : undefined;
    if (typeof address !== "string" || batch === undefined || this.#closing.signal.aborted) return;
    this.#table.receive((this.#others.get(address) ?? this.#meet(address)).link, batch);
  }

  #meet(address: string): OtherTab {
    const other = { inbox: new BroadcastChannel(address), link: this.#table.link(this.#wake) };
    this.#others.set(address, other);
    this.#withLock(address, "shared", () => this.#forget(address));
    // Send a first message even if it is empty, so that the other tab learns of this one.
    this.#wake();
    return other;
  }

  #forget(address: string): void {
    const other = this.#others.get(address);
    if (other === undefined) return;
    this.#others.delete(address);
    other.inbox.close();
    this.#table.unlink(other.link);
  }

  readonly #wake = (): void => {
    if (!this.#isDue) queueMicrotask(() => this.#sendAll());
    this.#isDue = true;
  };

  #sendAll(): void {
    this.#isDue = false;
    for (const { link, inbox } of this.#others.values()) {
      while (link.isFirst || link.due.size > 0) {
        inbox.postMessage([this.#address, encodeReportBatch(this.#table.take(link, () => true))]);
      }
    }
  }
}
