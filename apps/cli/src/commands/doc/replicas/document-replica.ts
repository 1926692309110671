import { once } from "node:events";
import { basename } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { ClusterDocument, DocumentList, DocumentListRequest, ShareOptions } from "@aspenjs/client";
import { limits as documentLimits, type SharedDocument } from "@aspenjs/docs-crdt";
import { visibleChanges, visibleValue } from "@aspenjs/docs-crdt/internal";
import type { CallOptions, DocumentChange, DocumentSynchronization, DocumentValue, DocumentWrite } from "@aspenjs/kv";
import { AspenError } from "@aspenjs/runtime";
import { withoutToken } from "@aspenjs/runtime/internal";
import { commandWord } from "../../../terminal/command-word.ts";
import { limits } from "../../../limits.ts";
import { withReplica, withTicketRemedy } from "./replica-file.ts";
import { ReplicaLink, type LinkOptions, type SyncResult } from "./replica-link.ts";

interface ReplicaState {
  readonly kind: "listening" | "equal" | "different" | "failed";
  readonly text: string;
}

type OnState = (state: ReplicaState) => void;

/**
 * A replica of a document in a local file, with the same methods as a document of a cluster. Only the methods that
 * synchronize, and `changes`, use the network.
 */
export class DocumentReplica implements ClusterDocument {
  readonly name: string;
  readonly #path: string;
  readonly #deadlineMs: number;
  readonly #onNotice: (text: string) => void;

  /** @param onNotice shows the user a warning or hint that is not part of a method's result */
  constructor(path: string, deadlineMs: number, onNotice: (text: string) => void) {
    this.#onNotice = onNotice;
    this.name = basename(path);
    this.#path = path;
    this.#deadlineMs = deadlineMs;
  }

  get(key: string): Promise<DocumentValue | undefined> {
    return withReplica(this.#path, async (document) => {
      const entry = document.get(key);
      try {
        return entry && { ...visibleValue(entry), value: await document.read(key) };
      } catch (cause) {
        if (!AspenError.isCode(cause, "not_found")) throw cause;
        const problem = `this copy lacks the content of ${JSON.stringify(key)}`;
        throw new AspenError("not_found", `${problem}; to fetch it: aspen doc sync ${commandWord(this.name)}`, {
          cause,
        });
      }
    });
  }

  put(key: string, value: string | Uint8Array): Promise<void> {
    return this.#write((document) => document.put(key, value));
  }

  delete(key: string): Promise<void> {
    return this.#write((document) => document.delete(key));
  }

  write(changes: readonly DocumentWrite[]): Promise<void> {
    return this.#write((document) => document.write(changes));
  }

  list({ limit = limits.documentPageValues, ...request }: DocumentListRequest = {}): Promise<DocumentList> {
    return withReplica(this.#path, (document) => {
      if (request.after === undefined) for (const reason of document.heldBack) this.#onNotice(reason);
      const values = document.list({ ...request, limit }).map(visibleValue);
      return Promise.resolve({ values, isTruncated: values.length === limit });
    });
  }

  async *changes({ signal }: CallOptions = {}): AsyncGenerator<DocumentChange, void> {
    const ending = new AbortController();
    const ended = signal === undefined ? ending.signal : AbortSignal.any([signal, ending.signal]);
    const firstRound = Promise.withResolvers<void>();
    const following = this.keepSynchronized(ended, {}, ({ kind, text }) => {
      if (kind !== "equal") this.#onNotice(text);
      firstRound.resolve();
    });
    // A failed synchronization only ends the loop here. Its error is thrown by `await following` in the `finally`
    // block.
    following.catch(() => ending.abort());
    try {
      // The first synchronization is awaited, because the entries that it brings are old and should not be reported.
      // The wait is bounded, so that changes by other local commands are shown even if no peer answers.
      await Promise.race([firstRound.promise, pause(limits.replicaDialMs, ended)]);
      let position = await withReplica(this.#path, ({ replica }) => Promise.resolve(replica.durablePosition));
      while (!ended.aborted) {
        await pause(limits.replicaPauseMs, ended);
        const after = position;
        const news = await withReplica(this.#path, (document) => Promise.resolve(visibleChanges(document, after)));
        position = news.position;
        yield* news.changes;
      }
    } finally {
      ending.abort();
      await following;
    }
  }

  createTicket({ grants = [{ access: "write", prefix: "" }], ttlMs }: ShareOptions = {}): Promise<string> {
    const expiry = ttlMs === undefined ? {} : { expiresAtMs: Date.now() + ttlMs };
    return withReplica(this.#path, (document) => {
      const own = document.replica.listener?.address;
      const others = document.peers.filter(({ peerId }) => peerId !== own?.peerId);
      const peers = own === undefined ? others : [own, ...others].slice(0, documentLimits.ticketPeersMax);
      const ticket = document.createTicket({ grants: grants.map((grant) => ({ ...grant, ...expiry })), peers });
      if (peers.length === 0) {
        const listen = `aspen doc sync ${commandWord(this.name)} --listen HOST:PORT`;
        this.#onNotice(`this ticket names no peer, so its holder needs --peer. Or run "${listen}" and share again`);
      }
      return Promise.resolve(ticket);
    });
  }

  synchronize(): Promise<DocumentSynchronization> {
    return this.synchronizeWith({});
  }

  async synchronizeWith(options: LinkOptions): Promise<DocumentSynchronization> {
    const link = await ReplicaLink.open(this.#path, options);
    try {
      const { heldBack, lacking } = this.#noteRedating(await link.synchronize(this.#deadlineMs, this.#deadlineMs));
      await link.collectGarbage();
      if (lacking.length > 0) throw new AspenError("timeout", [...heldBack, ...lacking].join("; "));
      return { equalPeers: heldBack.length === 0 ? 1 : 0, failedPeers: 0, heldBack };
    } finally {
      await link.close();
    }
  }

  /** Synchronizes again and again until the signal is aborted. Other commands can use the file meanwhile. */
  async keepSynchronized(signal: AbortSignal, options: LinkOptions, onState: OnState): Promise<void> {
    const link = await ReplicaLink.open(this.#path, options);
    const ending = new AbortController();
    const ended = AbortSignal.any([signal, ending.signal]);
    const isListening = (options.listen ?? []).length > 0;
    if (isListening) {
      onState({ kind: "listening", text: `listening at ${link.addresses.map(withoutToken).join(" and ")}` });
    }
    const loops = [
      this.#dial(link, ended, isListening, withoutRepetitions(onState, ended)),
      ...(isListening ? [this.#serve(link, ended, withoutRepetitions(onState, ended))] : []),
    ];
    try {
      await Promise.race([Promise.all(loops), ended.aborted || once(ended, "abort")]);
    } finally {
      ending.abort();
      // Closing the link fails the network calls that the loops are waiting for, so that the loops can end.
      await link.close();
      await Promise.allSettled(loops);
    }
  }

  async #dial(link: ReplicaLink, signal: AbortSignal, isListening: boolean, onState: OnState): Promise<void> {
    for (let isFirst = true; !signal.aborted; await pause(limits.replicaPauseMs, signal)) {
      try {
        if (!isListening || (await link.hasPeers())) {
          onState(stateOf(this.#noteRedating(await link.synchronize(limits.replicaDialMs, 0))));
        }
        if (isFirst) await link.collectGarbage();
        isFirst = false;
      } catch (error) {
        if (!(error instanceof AspenError) || link.isOwnFault(error)) throw error;
        onState({ kind: "failed", text: `${error.retryable ? "offline" : "not synchronized"}: ${error.message}` });
      }
    }
  }

  async #serve(link: ReplicaLink, signal: AbortSignal, onState: OnState): Promise<void> {
    const failures: unknown[] = [];
    const onFailure = (error: unknown): void => {
      if (!(error instanceof AspenError) || link.isOwnFault(error)) failures.push(error);
      // A retryable error only means that the peer has disconnected, as it does after each synchronization.
      else if (!error.retryable) onState({ kind: "failed", text: `not synchronized with a peer: ${error.message}` });
    };
    const onResult = (result: SyncResult): void => {
      if (this.#noteRedating(result).heldBack.length > 0) onState(stateOf(result));
    };
    for (; !signal.aborted; await pause(limits.replicaPauseMs, signal)) {
      await link.serveInboundPeers(onResult, onFailure).catch(onFailure);
      if (failures.length > 0) throw failures[0];
    }
  }

  #noteRedating(result: SyncResult): SyncResult {
    const { redatedEntries: count } = result;
    const changes = count === 1 ? "1 change that was" : `${count} changes that were`;
    if (count > 0) this.#onNotice(`corrected the time of ${changes} dated by a clock that was ahead`);
    return result;
  }

  async #write(write: (document: SharedDocument) => Promise<void>): Promise<void> {
    try {
      await withReplica(this.#path, write);
    } catch (error) {
      throw AspenError.isCode(error, "forbidden") ? withTicketRemedy(this.#path, error) : error;
    }
  }
}

function stateOf({ heldBack, lacking }: SyncResult): ReplicaState {
  const reasons = [...heldBack, ...lacking];
  if (reasons.length > 0) return { kind: "different", text: `differs from its peer: ${reasons.join("; ")}` };
  return { kind: "equal", text: "synchronized; other commands can change the copy" };
}

function withoutRepetitions(onState: OnState, signal: AbortSignal): OnState {
  let last: string | undefined;
  return (state) => {
    if (state.text !== last && !signal.aborted) onState(state);
    last = state.text;
  };
}

/** Waits for `delayMs`, or until the signal is aborted. It never rejects. */
async function pause(delayMs: number, signal: AbortSignal): Promise<void> {
  await delay(delayMs, undefined, { signal }).catch(() => {});
}
