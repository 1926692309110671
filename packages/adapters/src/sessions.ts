import { limits, type KeyValuePair, type LeaseId } from "@aspenjs/api";
import { computedLifetime, environmentOf } from "@aspenjs/api/internal";
import type { Namespace } from "@aspenjs/api/views";
import { AspenError } from "@aspenjs/runtime";
import { queuedNamespaceOf, type AdapterOptions, type ClientSource } from "./client.ts";
import { itemOf, Items, keyOf, pairOf } from "./items.ts";
import type { Lazy } from "./lazy.ts";
import { msUntil } from "./system/dates.ts";

const DAY_MS = 86_400_000;
/**
 * Requests within this period share one renewal of a session's lease, unless that would shorten the session by more
 * than a hundredth of its lifetime.
 */
const RENEWAL_PERIOD_MS = 1_000;

/** The options of a store for sessions. The default namespace is `sessions`. */
export interface SessionStoreOptions extends AdapterOptions {
  /** How long an unused session lasts if its cookie has no expiry. Default: one day. */
  readonly ttlMs?: number;
  /** If `true`, a session's lifetime counts from its last change, and reads do not extend it. Default: `false`. */
  readonly disableTouch?: boolean;
}

type Settings = Required<Pick<SessionStoreOptions, "ttlMs" | "disableTouch">>;

interface Cookie {
  readonly originalMaxAge?: number | null;
  readonly expires?: Date | string | null;
}

function sessionOf(pair: KeyValuePair): object {
  return JSON.parse(itemOf(pair).content.toString()) as object;
}

function withoutExpiry({ cookie, ...data }: { readonly cookie?: Cookie }): string {
  return JSON.stringify([data, { ...cookie, expires: undefined, originalExpires: undefined }]);
}

/** Checks the options of a session store, and returns its sessions. @throws AspenError `invalid_request` */
export function sessionsOf(client: ClientSource, options: SessionStoreOptions): Lazy<Sessions> {
  const keys = queuedNamespaceOf(client, options, "sessions", ["ttlMs", "disableTouch"]);
  const { disableTouch = false } = options;
  if (typeof disableTouch !== "boolean") throw new AspenError("invalid_request", "disableTouch must be true or false");
  const ttlMs = computedLifetime(options.ttlMs ?? DAY_MS).ttlMs ?? Infinity;
  return keys.map((namespace) => new Sessions(namespace, { ttlMs, disableTouch }));
}

/** The session storage behind the stores for Express and Fastify. Each session is stored as JSON. */
export class Sessions {
  readonly keys: Namespace;
  readonly items: Items;
  readonly #settings: Settings;
  #renewals = { untilMs: -Infinity, ttlsMs: new Map<LeaseId, number>() };

  constructor(keys: Namespace, settings: Settings) {
    this.keys = keys;
    this.items = new Items(this.keys);
    this.#settings = settings;
  }

  async read(id: string): Promise<{ session: object; leaseId?: LeaseId } | undefined> {
    const { entry } = await this.keys.get({ key: keyOf(id) });
    return entry && { ...entry, session: sessionOf(entry) };
  }

  async write(id: string, session: object): Promise<void> {
    await this.items.put(id, JSON.stringify(session), this.#ttlMsOf(session));
  }

  /** Writes only if the session still exists. */
  async replace(id: string, session: object): Promise<void> {
    const { key, value } = pairOf(id, JSON.stringify(session));
    const ttlMs = this.#ttlMsOf(session);
    await this.keys.write({
      kind: "transaction",
      compares: [{ key, target: "modRevision", operator: ">", number: 0 }],
      success: [ttlMs > 0 ? { kind: "set", key, value, ttlMs } : { kind: "delete", key }],
      failure: [],
    });
  }

  /** Writes unless `check` throws for the stored session. Concurrent calls for one session share a write. */
  async replaceChecked(id: string, session: object, check: (stored: object | undefined) => void): Promise<void> {
    const pair = pairOf(id, JSON.stringify(session));
    // Fastify touches a session by saving it with a later expiry. With `disableTouch`, such a save is skipped.
    const stored = this.#settings.disableTouch ? (await this.read(id))?.session : undefined;
    if (stored !== undefined && withoutExpiry(stored) === withoutExpiry(sessionOf(pair))) return check(stored);
    const change = (value: Uint8Array | undefined): Uint8Array => {
      check(value && sessionOf({ ...pair, value }));
      return pair.value;
    };
    await this.keys.bytes().update(pair.key, change, { ttlMs: Math.max(1, this.#ttlMsOf(session)) });
  }

  /** Restarts the session's lifetime. @param leaseId the lease that `read` returned, which saves a lookup */
  async touch(id: string, session: object, leaseId: LeaseId | undefined): Promise<void> {
    if (this.#settings.disableTouch) return;
    const ttlMs = this.#ttlMsOf(session);
    if (leaseId !== undefined && (await this.#renew(leaseId)) === ttlMs) return;
    await (ttlMs > 0 ? this.keys.touch(keyOf(id), { ttlMs }) : this.items.delete(id));
  }

  async destroy(id: string): Promise<void> {
    await this.items.delete(id);
  }

  /** Keeps the lease alive, unless that was just done. Returns its full lifetime, or `undefined` if it has ended. */
  async #renew(leaseId: LeaseId): Promise<number | undefined> {
    const nowMs = environmentOf(this.keys).clock.nowMs();
    if (nowMs >= this.#renewals.untilMs) this.#renewals = { untilMs: nowMs + RENEWAL_PERIOD_MS, ttlsMs: new Map() };
    const { ttlsMs } = this.#renewals;
    try {
      const ttlMs = ttlsMs.get(leaseId) ?? (await this.keys.keepLeaseAlive(leaseId)).ttlMs;
      if (ttlMs >= 100 * RENEWAL_PERIOD_MS) ttlsMs.set(leaseId, ttlMs);
      return ttlMs;
    } catch (error) {
      if (AspenError.isCode(error, "not_found")) return undefined;
      throw error;
    }
  }

  #ttlMsOf({ cookie }: { readonly cookie?: Cookie }): number {
    // The stored `expires` may have passed while the session is in use, because a touch does not update it. So the
    // lifetime is at least the cookie's `originalMaxAge`.
    const ttlMs = cookie?.expires
      ? Math.max(msUntil(cookie.expires), cookie.originalMaxAge ?? 0)
      : this.#settings.ttlMs;
    // The lifetime is rounded up to seconds because a cookie's age varies by milliseconds, and only an unchanged
    // lifetime can be renewed without writing the value again.
    return Math.min(limits.leaseTtlMsMax, Math.ceil(ttlMs / 1_000) * 1_000);
  }
}
