import { limits, type KeyValuePair, type KeyValueStore } from "@aspenjs/kv";
import { computedLifetime } from "@aspenjs/kv/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Namespace } from "@aspenjs/store-kit";
import { environmentOf, keyspaceOf, restartLifetime } from "@aspenjs/store-kit/internal";
import { queuedNamespaceOf, type AdapterOptions, type ClientSource } from "./client.ts";
import { itemOf, Items, keyOf, pairOf } from "./items.ts";
import type { Lazy } from "./lazy.ts";
import { SessionRenewals, type Lifetime, type SessionHead } from "./session-renewals.ts";
import { dateOf, msUntil } from "./system/dates.ts";

const DAY_MS = 86_400_000;
/**
 * A session is renewed at most this often in its lifetime. Its time to live is longer by the time between two renewals, the
 * "slack", so that a skipped renewal cannot end the session early.
 */
const RENEWALS_PER_LIFETIME = 100;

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

interface Session {
  readonly cookie?: Cookie;
}

function sessionOf(pair: KeyValuePair): Session {
  return JSON.parse(itemOf(pair).content.toString()) as Session;
}

function withoutExpiry({ cookie, ...data }: Session): string {
  return JSON.stringify([data, { ...cookie, expires: undefined, originalExpires: undefined }]);
}

/** Returns the cookie's expiry in milliseconds since 1970, or 0 if it has none. */
function expiryMsOf({ cookie }: Session): number {
  return dateOf(cookie?.expires ?? 0).getTime();
}

function hasFixedExpiry({ cookie }: Session): boolean {
  return Boolean(cookie?.expires) && !cookie?.originalMaxAge;
}

/** Adds the slack to an expiry that follows from `maxAge`. A date that the application has chosen stays as it is. */
function withSlack(session: Session, slackMs: number): Session {
  const { cookie } = session;
  if (!cookie?.expires || Math.abs(msUntil(cookie.expires) - (cookie.originalMaxAge ?? 0)) > slackMs) return session;
  return { ...session, cookie: { ...cookie, expires: dateOf(expiryMsOf(session) + slackMs) } };
}

/** Checks the options of a session store, and returns its sessions. @throws AspenError `invalid_request` */
export function sessionsOf(client: ClientSource, options: SessionStoreOptions): Lazy<Sessions> {
  const keys = queuedNamespaceOf(client, options, "sessions", ["ttlMs", "disableTouch"]);
  const { disableTouch = false } = options;
  if (typeof disableTouch !== "boolean") throw new AspenError("invalid_request", "disableTouch must be true or false");
  const ttlMs = computedLifetime(options.ttlMs ?? DAY_MS).ttlMs ?? Infinity;
  return keys.map((namespace) => new Sessions(namespace, { ttlMs, disableTouch }));
}

/** The renewals are remembered for one cluster, because a restored one has not seen them. */
class ClusterRenewals extends SessionRenewals {
  constructor(store: KeyValueStore) {
    super((head) => restartLifetime(store, head), environmentOf(store).clock);
  }
}

/** The session storage behind the stores for Express and Fastify. Each session is stored as JSON. */
export class Sessions {
  readonly keys: Namespace;
  readonly items: Items;
  readonly #settings: Settings;

  constructor(keys: Namespace, settings: Settings) {
    this.keys = keys;
    this.items = new Items(this.keys);
    this.#settings = settings;
  }

  async read(id: string): Promise<{ session: object; head: SessionHead } | undefined> {
    const { entry } = await this.keys.get({ key: keyOf(id) });
    if (entry === undefined) return undefined;
    const { value: _value, ...head } = entry;
    return { session: sessionOf(entry), head };
  }

  async write(id: string, session: object): Promise<void> {
    await this.items.put(id, JSON.stringify(session), this.#lifetimeOf(session).ttlMs);
  }

  /** Writes only if the session still exists. */
  async replace(id: string, session: object): Promise<void> {
    const { key, value } = pairOf(id, JSON.stringify(session));
    const { ttlMs } = this.#lifetimeOf(session);
    await this.keys.write({
      kind: "transaction",
      compares: [{ key, target: "modRevision", operator: ">", number: 0 }],
      success: [ttlMs > 0 ? { kind: "set", key, value, ttlMs } : { kind: "delete", key }],
      failure: [],
    });
  }

  /** Writes unless `check` throws for the stored session. Concurrent calls for one session share a write. */
  async replaceChecked(id: string, session: object, check: (stored: object | undefined) => void): Promise<void> {
    let pair = pairOf(id, JSON.stringify(session));
    const saved = sessionOf(pair);
    const { ttlMs, slackMs } = this.#lifetimeOf(saved);
    const found = await this.read(id);
    // Fastify touches a session by saving it with a later expiry. It also rejects a session whose stored expiry has
    // passed, so that date needs the same slack as the key.
    if (found !== undefined && withoutExpiry(found.session) === withoutExpiry(saved)) {
      check(found.session);
      if (this.#settings.disableTouch) return;
      const spareMs = expiryMsOf(found.session) - expiryMsOf(saved);
      if (spareMs === 0 && hasFixedExpiry(saved)) return;
      if (spareMs >= 0 && spareMs <= slackMs && (await this.#renew(found.head, { ttlMs, slackMs }))) return;
      pair = pairOf(id, JSON.stringify(withSlack(saved, slackMs)));
    }
    const change = (value: Uint8Array | undefined): Uint8Array => {
      check(value && sessionOf({ ...pair, value }));
      return pair.value;
    };
    await this.keys.bytes().update(pair.key, change, { ttlMs: Math.max(1, ttlMs) });
  }

  /** Restarts the session's lifetime. @param head what `read` returned, which saves a lookup */
  async touch(id: string, session: object, head: SessionHead | undefined): Promise<void> {
    if (this.#settings.disableTouch) return;
    const { ttlMs, slackMs } = this.#lifetimeOf(session);
    if (await this.#renew(head, { ttlMs, slackMs })) return;
    await (ttlMs > 0 ? this.keys.touch(keyOf(id), { ttlMs }) : this.items.delete(id));
  }

  async destroy(id: string): Promise<void> {
    await this.items.delete(id);
  }

  /** Returns `false` if the session needs a new time to live. */
  async #renew(head: SessionHead | undefined, lifetime: Lifetime): Promise<boolean> {
    const renewals = keyspaceOf(this.keys).pinned().state.get(ClusterRenewals);
    return head !== undefined && (await renewals.ensure(head, lifetime));
  }

  #lifetimeOf(session: Session): Lifetime {
    const neededMs = this.#neededMsOf(session);
    if (this.#settings.disableTouch || hasFixedExpiry(session)) return { ttlMs: neededMs, slackMs: 0 };
    const ttlMs = Math.min(limits.leaseTtlMsMax, neededMs + neededMs / RENEWALS_PER_LIFETIME);
    return { ttlMs, slackMs: ttlMs - neededMs };
  }

  #neededMsOf({ cookie }: Session): number {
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
