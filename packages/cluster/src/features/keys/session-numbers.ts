/**
 * Translates the numbers by which clients name their sessions. The log numbers a session by the index of the entry that
 * opened it, which others can guess. A client with key prefixes gets an encrypted number instead, which leads back to
 * the session only under a ticket for the same prefixes.
 *
 * Invariants
 * KN1  Under a ticket for other key prefixes, a session does not exist.
 * KN2  All nodes know the key of the numbers from the replicated state, so a session survives a change of leader, a
 *      restart, and the replacement of the cluster secret.
 */
import { protocolLimits, type SessionReference } from "@aspenjs/protocol";
import { decodeSessionKey, encodeSessionKey, SESSION_KEY_KEY } from "@aspenjs/protocol/internal";
import type { Random } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import { FF1 } from "@noble/ciphers/ff1.js";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import { SystemValue } from "../../core/replication/system-value.ts";
import { limits } from "../../limits.ts";

export interface SessionNumbersDeps {
  readonly state: ConsensusGateway;
  readonly random: Random;
}

/**
 * Encrypted session numbers are this base plus 52 bits, so they are above all log indexes, which are the plain numbers.
 */
const HIDDEN_MIN = 2 ** 52;
const DIGITS = 4;
const RADIX = 2 ** 13;
/** No log gets this far, so no session has this number. */
const NO_SESSION = HIDDEN_MIN - 1;

export class SessionNumbers {
  readonly #deps: SessionNumbersDeps;
  readonly #key: SystemValue<Uint8Array>;
  /**
   * Caches decrypted session ids by key prefixes and encrypted number, because decrypting one takes longer than a
   * write.
   */
  readonly #known = new Map<string, number>();
  #making: Promise<unknown> | undefined;

  constructor(deps: SessionNumbersDeps) {
    this.#deps = deps;
    this.#key = new SystemValue(deps.state, {
      key: SESSION_KEY_KEY,
      decode: decodeSessionKey,
      encode: encodeSessionKey,
      onChange: () => this.#known.clear(),
    });
  }

  /**
   * Returns the number to give a client for its new session. It is encrypted if the client's ticket has key prefixes.
   * @throws AspenError as `RaftNode.propose`
   */
  async numberFor(sessionId: number, keyPrefixes: readonly string[]): Promise<number> {
    if (keyPrefixes.length === 0) return sessionId;
    this.#key.refresh();
    if (this.#key.value === undefined) await this.#makeKey();
    const key = this.#key.value;
    assert(key !== undefined, "the key of the session numbers was made");
    return HIDDEN_MIN + fromDigits(cipher(key, keyPrefixes).encrypt(toDigits(sessionId)));
  }

  /**
   * Replaces the client's encrypted session number with the session's id in the log.
   * @throws AspenError as `RaftNode.readIndex`
   */
  async resolve(session: SessionReference, keyPrefixes: readonly string[]): Promise<SessionReference> {
    if (keyPrefixes.length === 0) return session;
    const { sessionId: number } = session;
    if (this.#key.value === undefined) {
      // An encrypted number shows that the encryption key exists, but a new leader may not have applied it yet.
      if (number >= HIDDEN_MIN) await this.#deps.state.freshen("linearizable");
      this.#key.refresh();
    }
    const key = this.#key.value;
    if (key === undefined) return session;
    return { ...session, sessionId: number < HIDDEN_MIN ? NO_SESSION : this.#sessionOf(key, number, keyPrefixes) };
  }

  #sessionOf(key: Uint8Array, number: number, keyPrefixes: readonly string[]): number {
    const name = JSON.stringify([number, ...keyPrefixes]);
    const known = this.#known.get(name);
    if (known !== undefined) return known;
    const sessionId = fromDigits(cipher(key, keyPrefixes).decrypt(toDigits(number - HIDDEN_MIN)));
    if (this.#known.size >= limits.sessionNumbersMax) this.#known.clear();
    // A wrong number may decrypt to 0, which is raised to 1, because a session id must be positive.
    this.#known.set(name, Math.max(1, sessionId));
    return Math.max(1, sessionId);
  }

  /** Creates the encryption key of session numbers, unless it exists. Sessions that open together share the attempt. */
  async #makeKey(): Promise<void> {
    const { random } = this.#deps;
    const next = () => (this.#key.value === undefined ? random.bytes(protocolLimits.sessionKeyBytes) : undefined);
    await (this.#making ??= this.#key.update(next).finally(() => (this.#making = undefined)));
  }
}

function cipher(key: Uint8Array, keyPrefixes: readonly string[]): ReturnType<typeof FF1> {
  const scope = JSON.stringify([...new Set(keyPrefixes)].sort());
  return FF1(RADIX, key, new TextEncoder().encode(scope));
}

function toDigits(number: number): number[] {
  const digits: number[] = [];
  for (let rest = number; digits.length < DIGITS; rest = Math.floor(rest / RADIX)) digits.unshift(rest % RADIX);
  return digits;
}

function fromDigits(digits: readonly number[]): number {
  return digits.reduce((number, digit) => number * RADIX + digit, 0);
}
