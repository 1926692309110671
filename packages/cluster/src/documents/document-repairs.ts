/** Repairs damaged copies of documents in the background, with the entries of the other members. */
import { AspenError, type Clock, type Logger, type Transport } from "@aspenjs/api";
import type { DocumentSync, SharedDocument } from "@aspenjs/docs-crdt";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import type { PeerDirectory } from "../admission/peer-directory.ts";
import { asAspenError } from "../background-faults.ts";
import type { DocumentFiles } from "./document-files.ts";
import type { DocumentPeers } from "./document-peers.ts";

export interface DocumentRepairsDeps {
  readonly files: DocumentFiles;
  readonly transport: Pick<Transport, "connectedPeers">;
  readonly directory: Pick<PeerDirectory, "members">;
  readonly peers: Pick<DocumentPeers, "knowsDocuments">;
  readonly sync: DocumentSync;
  readonly clock: Clock;
  readonly logger: Logger;
}

const PAUSE_MS_MIN = 1_000;
const PAUSE_MS_MAX = 600_000;
/** Between attempts the damaged copy serves its intact keys. It gets this many times as long as an attempt took. */
const PAUSE_FACTOR = 10;

export class DocumentRepairs {
  /** Why copies cannot be opened, by the id of the document. */
  readonly problems = new Map<string, AspenError>();
  readonly #deps: DocumentRepairsDeps;
  /** By the id of the document. */
  readonly #running = new Map<string, Promise<void>>();
  readonly #failed = new Map<string, { readonly count: number; readonly nextMs: number; readonly error: AspenError }>();
  #isStopped = false;

  constructor(deps: DocumentRepairsDeps) {
    this.#deps = deps;
  }

  isRunning(documentId: string): boolean {
    return this.#running.has(documentId);
  }

  /** @throws AspenError the damage that is being repaired */
  assertNotRunning(documentId: string): void {
    const problem = this.problems.get(documentId);
    if (problem !== undefined && this.isRunning(documentId)) throw problem;
  }

  /** A copy is open between two repairs, and still damaged. @throws AspenError */
  assertIntact(): void {
    const [failed] = this.#failed.values();
    if (failed !== undefined) throw failed.error;
    const [problem] = this.problems.values();
    // Whatever keeps a copy closed is a fault of this node's storage, and belongs in its health.
    if (problem !== undefined) throw new AspenError("internal", problem.message, { cause: problem });
  }

  /** The copy must be closed. @returns the error for those who want to use it */
  noteProblem(row: CatalogedDocument, cause: AspenError): AspenError {
    const { name, documentId } = row;
    const { logger, directory } = this.#deps;
    if (!this.problems.has(documentId)) {
      logger.log("error", "a document cannot be opened", { name, reason: cause.message });
    }
    const isDamaged = cause.code === "corrupt";
    const remedy = isDamaged ? "repairs its copy if it can, and otherwise logs what to do" : "keeps trying to open it";
    const problem = `this node cannot use its copy of the document "${name}": ${cause.message}`;
    const message = `${problem}. ${directory.members.length > 1 ? "Ask another node. " : ""}This node ${remedy}`;
    const error = new AspenError(cause.code, message, { cause });
    this.problems.set(documentId, error);
    if (isDamaged) this.#startIfDue(row);
    return error;
  }

  /** After the copy was removed. */
  forget(documentId: string): void {
    this.problems.delete(documentId);
    this.#failed.delete(documentId);
  }

  isDue(documentId: string): boolean {
    if (this.#isStopped || this.#deps.files.repair === undefined || this.isRunning(documentId)) return false;
    return this.#deps.clock.nowMs() >= (this.#failed.get(documentId)?.nextMs ?? -Infinity);
  }

  /** The copy must be closed, and stay closed while the repair is running. */
  #startIfDue(row: CatalogedDocument): void {
    if (!this.isDue(row.documentId)) return;
    const repairing = this.#repair(row).finally(() => this.#running.delete(row.documentId));
    this.#running.set(row.documentId, repairing);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#running.values());
  }

  async #repair({ name, documentId, keys }: CatalogedDocument): Promise<void> {
    const { files, clock, logger } = this.#deps;
    const startMs = clock.nowMs();
    try {
      await files.repair?.(documentId, { keys, wallMs: () => clock.wallMs(), fetch: (copy) => this.#fetch(copy) });
      this.#failed.delete(documentId);
      logger.log("info", "a damaged document was repaired", { name });
    } catch (cause) {
      const error = asAspenError(cause);
      const count = this.#failed.get(documentId)?.count ?? 0;
      const backoffMs = Math.min(PAUSE_MS_MAX, PAUSE_MS_MIN * 2 ** count);
      const pauseMs = Math.max(backoffMs, PAUSE_FACTOR * (clock.nowMs() - startMs));
      const named = new AspenError(error.code, `the document "${name}": ${error.message}`, { cause });
      this.#failed.set(documentId, { count: count + 1, nextMs: clock.nowMs() + pauseMs, error: named });
      const remedy =
        this.#deps.directory.members.length <= 1
          ? 'stop the node, and run "aspen-node recover --new-cluster --data-dir DIR", which saves all that is readable ' +
            "and lists what is lost"
          : `if this persists, stop the node and move documents/${documentId}.sqlite* out of its data directory. ` +
            "It then fetches the document from the other members; changes that only this copy had are lost";
      logger.log("error", "a damaged document was not repaired", { name, reason: error.message, remedy });
    }
  }

  async #fetch(copy: SharedDocument): Promise<void> {
    const { sync, peers, directory, transport, logger } = this.#deps;
    if (this.#isStopped) return;
    sync.add(copy);
    try {
      for (const member of directory.members) {
        if (this.#isStopped || !transport.connectedPeers.includes(member.peerId)) continue;
        try {
          if (await peers.knowsDocuments(sync, member)) await sync.synchronize(copy, member.peerId);
        } catch (error) {
          if (!(error instanceof AspenError)) throw error;
          logger.log("debug", "a member did not send a document", { nodeId: member.nodeId, reason: error.message });
        }
      }
    } finally {
      sync.remove(copy);
    }
  }
}
