/** Repairs damaged replicas of documents in the background, with the entries of the other members. */
import type { DocumentSync, SharedDocument } from "@aspenjs/docs-crdt";
import type { Transport } from "@aspenjs/ports";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import { AspenError, type Clock, type Logger } from "@aspenjs/runtime";
import { backoffMs } from "@aspenjs/runtime/internal";
import type { PeerDirectory } from "../../../core/network/peer-directory.ts";
import type { DocumentFiles } from "../../../foundation/document-files.ts";
import { asAspenError } from "../../../tasks/background-faults.ts";
import type { DocumentPeers } from "../sync/document-peers.ts";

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
/**
 * The pause between two repairs is at least this many times as long as the last one took. During the pause, the damaged
 * replica serves its intact keys.
 */
const PAUSE_FACTOR = 10;

export class DocumentRepairs {
  /** Why replicas cannot be opened, by the id of the document. */
  readonly problems = new Map<string, AspenError>();
  readonly #deps: DocumentRepairsDeps;
  /** The running repairs, by the id of the document. */
  readonly #running = new Map<string, Promise<void>>();
  readonly #failed = new Map<string, { readonly count: number; readonly nextMs: number; readonly error: AspenError }>();
  #isStopped = false;

  constructor(deps: DocumentRepairsDeps) {
    this.#deps = deps;
  }

  isRunning(documentId: string): boolean {
    return this.#running.has(documentId);
  }

  /** Rejects the use of a replica that is being repaired. @throws AspenError the damage that is being repaired */
  assertNotRunning(documentId: string): void {
    const problem = this.problems.get(documentId);
    if (problem !== undefined && this.isRunning(documentId)) throw problem;
  }

  /**
   * Throws if any replica is damaged or cannot be opened. That includes a replica that is open between two attempts to
   * repair it.
   * @throws AspenError
   */
  assertIntact(): void {
    const [failed] = this.#failed.values();
    if (failed !== undefined) throw failed.error;
    const [problem] = this.problems.values();
    // The code is always `internal`, so that any reason why a replica cannot be opened shows as a storage fault in the
    // node's health.
    if (problem !== undefined) throw new AspenError("internal", problem.message, { cause: problem });
  }

  /**
   * Records that a replica cannot be opened, and starts a repair if it is damaged. The replica must be closed.
   * @returns the error for callers that want to use the replica
   */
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
    const error = new AspenError(cause.code, message, { details: cause.details, cause });
    this.problems.set(documentId, error);
    if (isDamaged) this.#startIfDue(row);
    return error;
  }

  /** Forgets the problems of a replica that was removed. */
  forget(documentId: string): void {
    this.problems.delete(documentId);
    this.#failed.delete(documentId);
  }

  isDue(documentId: string): boolean {
    if (this.#isStopped || this.#deps.files.repair === undefined || this.isRunning(documentId)) return false;
    return this.#deps.clock.nowMs() >= (this.#failed.get(documentId)?.nextMs ?? -Infinity);
  }

  /**
   * Starts a repair unless it is too soon after the last one. The replica must be closed, and stay closed while the
   * repair runs.
   */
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
      await files.repair?.(documentId, {
        keys,
        wallMs: () => clock.wallMs(),
        fetch: (replica) => this.#fetch(replica),
      });
      this.#failed.delete(documentId);
      logger.log("info", "a damaged document was repaired", { name });
    } catch (cause) {
      const error = asAspenError(cause);
      const count = this.#failed.get(documentId)?.count ?? 0;
      const pauseMs = Math.max(backoffMs(PAUSE_MS_MIN, count, PAUSE_MS_MAX), PAUSE_FACTOR * (clock.nowMs() - startMs));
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

  async #fetch(replica: SharedDocument): Promise<void> {
    const { sync, peers, directory, transport, logger } = this.#deps;
    if (this.#isStopped) return;
    sync.add(replica);
    try {
      for (const member of directory.members) {
        if (this.#isStopped || !transport.connectedPeers.includes(member.peerId)) continue;
        try {
          if (await peers.knowsDocuments(sync, member)) await sync.synchronize(replica, member.peerId);
        } catch (error) {
          if (!(error instanceof AspenError)) throw error;
          logger.log("debug", "a member did not send a document", { nodeId: member.nodeId, reason: error.message });
        }
      }
    } finally {
      sync.remove(replica);
    }
  }
}
