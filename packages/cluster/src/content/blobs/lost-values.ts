/**
 * Tells content that is lost from content that is out of reach for now.
 *
 * Invariant
 * KLV1  A large value is called lost only if a key names it in the current state, and every member has responded that
 *       it
 *      lacks the content. While a member is away, the failure stays one that may be retried.
 */
import type { BlobExchange, BlobStore } from "@aspenjs/blobs";
import type { NodeId, ValueBlob } from "@aspenjs/ports";
import { AspenError } from "@aspenjs/runtime";
import type { PeerDirectory } from "../../core/network/peer-directory.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { BlobReplicas } from "./blob-replicas.ts";
import type { ReferencedBlobs } from "./referenced-blobs.ts";

export interface LostValuesDeps {
  readonly nodeId: NodeId;
  readonly store: Pick<BlobStore, "status" | "childrenOf">;
  readonly exchange: Pick<BlobExchange, "ask">;
  readonly replicas: Pick<BlobReplicas, "fetchHere">;
  readonly references: ReferencedBlobs;
  readonly state: Pick<ConsensusGateway, "freshen">;
  readonly directory: Pick<PeerDirectory, "members">;
}

export interface FetchOptions {
  /** The key prefixes of the caller's ticket. An error names no other keys. */
  readonly keyPrefixes?: readonly string[];
  readonly signal?: AbortSignal;
}

/** The most hashes that one request may ask a peer about. */
export const ASKED_HASHES_MAX = 1_000;
const KEYS_IN_MESSAGE_MAX = 5;
/** Keys in an error message are cut to this length, so that the remedy still fits into the message. */
const KEY_CHARACTERS_MAX = 80;

export class LostValues {
  readonly #deps: LostValuesDeps;
  /**
   * For the hash of each lost value, the hashes of the blobs that no member has. For a directory these are its missing
   * children.
   */
  readonly #lost = new Map<string, readonly string[]>();

  constructor(deps: LostValuesDeps) {
    this.#deps = deps;
  }

  /** The hashes of the lost values that keys still reference. */
  get hashes(): readonly string[] {
    const { references, store } = this.#deps;
    for (const [hash, parts] of this.#lost) {
      const isBack = parts.every((part) => store.status(part).kind === "complete");
      if (isBack || references.keysOf(hash).length === 0) this.#lost.delete(hash);
    }
    return [...this.#lost.keys()];
  }

  keysOf(hashes: readonly string[], keyPrefixes: readonly string[] = []): readonly string[] {
    const keys = hashes.flatMap((hash) => this.#deps.references.keysOf(hash));
    return keys
      .filter((key) => keyPrefixes.length === 0 || keyPrefixes.some((prefix) => key.startsWith(prefix)))
      .sort();
  }

  /** Whether a key references this blob, or references a directory of which this blob is a lost child. */
  isNamed(hash: string): boolean {
    return this.keysOf(this.#ownersOf(hash)).length > 0;
  }

  /**
   * Fetches a blob from other members to this node.
   * @throws AspenError `corrupt` if it is lost; as `BlobReplicas.fetchHere`
   */
  async fetch(blob: ValueBlob, { keyPrefixes, signal }: FetchOptions = {}): Promise<void> {
    const { replicas, references, state } = this.#deps;
    try {
      await replicas.fetchHere(blob, [], signal);
      this.#lost.delete(blob.hash);
    } catch (error) {
      if (!AspenError.isCode(error, "unavailable")) throw error;
      if (!references.isScanned) await references.scan();
      if (!this.isNamed(blob.hash)) throw error;
      const { parts, away } = await this.#search(blob);
      if (parts.length === 0) throw error;
      if (away.length > 0) throw awayError(this.keysOf(this.#ownersOf(blob.hash), keyPrefixes), away, error);
      // This node may not have applied the deletion of the key yet.
      await state.freshen("linearizable");
      if (!this.isNamed(blob.hash)) throw error;
      if (references.find(blob.hash) !== undefined) this.#lost.set(blob.hash, parts);
      throw lostError(this.keysOf(this.#ownersOf(blob.hash), keyPrefixes));
    }
  }

  #ownersOf(hash: string): readonly string[] {
    if (this.#deps.references.find(hash) !== undefined) return [hash];
    return [...this.#lost].flatMap(([owner, parts]) => (parts.includes(hash) ? [owner] : []));
  }

  /** The parts of a value that no responding member has, and the members that did not respond. */
  async #search({ hash, format }: ValueBlob): Promise<{ parts: readonly string[]; away: readonly NodeId[] }> {
    const { store, exchange, directory, nodeId } = this.#deps;
    const isHere = (part: string): boolean => store.status(part).kind === "complete";
    const all = format === "sequence" && isHere(hash) ? await store.childrenOf(hash) : [hash];
    const asked = all.filter((part) => !isHere(part)).slice(0, ASKED_HASHES_MAX);
    const parts = new Set(asked);
    const away: NodeId[] = [];
    const others = directory.members.filter((member) => member.nodeId !== nodeId);
    await Promise.all(
      others.map(async (member) => {
        try {
          const statuses = await exchange.ask(member.peerId, asked);
          for (const [at, part] of asked.entries()) if (statuses[at]?.kind === "complete") parts.delete(part);
        } catch (error) {
          if (!(error instanceof AspenError)) throw error;
          // A member that does not know the protocol stores no large values.
          if (error.code !== "unsupported") away.push(member.nodeId);
        }
      }),
    );
    return { parts: [...parts], away: away.sort((left, right) => left - right) };
  }
}

export function lostError(keys: readonly string[], moreRemedy = ""): AspenError {
  const remedy = `Write the value again, or delete the key${moreRemedy}`;
  return new AspenError("corrupt", `no member has the content of ${keysText(keys)}: it is lost. ${remedy}`, {
    details: { reason: "lost", keyCount: keys.length, ...(keys[0] === undefined ? {} : { key: shortened(keys[0]) }) },
  });
}

export function isLostError(error: unknown): boolean {
  return AspenError.isCode(error, "corrupt") && error.details["reason"] === "lost";
}

function awayError(keys: readonly string[], away: readonly NodeId[], cause: AspenError): AspenError {
  const problem = `no member that answers has the content of ${keysText(keys)}`;
  const remedy = `Start the nodes that are away (${away.join(", ")}), or remove them if they are gone for good, which loses that content`;
  return new AspenError("unavailable", `${problem}. ${remedy}`, { cause, details: { away: away.join() } });
}

/** If a fetch failed because only unreachable members may have the content, returns the ids of those members. */
export function awayMembersOf(error: unknown): readonly NodeId[] | undefined {
  const away = error instanceof AspenError ? error.details["away"] : undefined;
  return typeof away === "string" ? away.split(",").map(Number) : undefined;
}

/** Names the first few keys, for a message. */
export function keysText(keys: readonly string[]): string {
  if (keys.length === 0) return "this value";
  const named = keys.slice(0, KEYS_IN_MESSAGE_MAX).map((key) => JSON.stringify(shortened(key)));
  const more = keys.length > named.length ? ` and ${keys.length - named.length} more` : "";
  return `the ${keys.length === 1 ? "key" : "keys"} ${named.join(", ")}${more}`;
}

function shortened(key: string): string {
  return key.length <= KEY_CHARACTERS_MAX ? key : `${key.slice(0, KEY_CHARACTERS_MAX).toWellFormed()}…`;
}
