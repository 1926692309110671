/**
 * Notices two rate limiters of one client that would count in the same keys. The libraries' stores in memory never share
 * counts, so that is a mistake unless the application has named the counts, as with the option `namespace`.
 */
import type { ClientNamespace } from "@aspenjs/coordination";
import { AspenError } from "@aspenjs/runtime";
import { keyspaceOf } from "@aspenjs/store-kit/internal";
import { isClient, type ClientSource } from "./client.ts";
import type { Lazy } from "./lazy.ts";

/** The counts that a limiter is about to use. */
export interface Counts {
  readonly source: ClientSource;
  readonly namespace: string;
  /** What keeps counts apart within the namespace, such as the length of a window. */
  readonly scope: string;
  /** Whether the application has named the counts, and so may share them on purpose. */
  readonly isNamed: boolean;
  /** The limiter. It may claim the same counts again. */
  readonly owner: { readonly isClosed?: boolean } & object;
  /** How to name the counts, for the error message. */
  readonly example: string;
}

/** The first limiter in each place, by client. A client that is not open yet is represented by its promise or function. */
const OWNERS = new WeakMap<object, Map<string, Counts["owner"]>>();

/**
 * Claims the counts, and returns `keys`. Two functions may turn out to return the same client, so the claim is repeated
 * when the client is open. If it fails then, each use of the result rejects.
 * @throws AspenError `invalid_request` if the counts have no name, and another limiter uses them
 */
export function withOwnCounts(keys: Lazy<ClientNamespace>, counts: Counts): Lazy<ClientNamespace> {
  const { source, namespace } = counts;
  const claimIn = (opened: ClientNamespace): ClientNamespace => {
    const { root, prefix } = keyspaceOf(opened);
    claim(root, prefix, counts);
    return opened;
  };
  if (isClient(source)) {
    claimIn(source.namespace(namespace));
    return keys;
  }
  claim(source, namespace, counts);
  return keys.map(claimIn);
}

function claim(client: object, prefix: string, { scope, isNamed, owner, example }: Counts): void {
  const owners = OWNERS.getOrInsertComputed(client, () => new Map());
  const place = JSON.stringify([prefix, scope]);
  const first = owners.get(place);
  if (first === undefined || first.isClosed === true) owners.set(place, owner);
  else if (first !== owner && !isNamed) throw sharedCountsError(example);
}

export function sharedCountsError(example: string): AspenError {
  const remedy = `Give it a name of its own, or give both the same name to share them. Example: ${example}`;
  return new AspenError("invalid_request", `this rate limiter would share its counts with an earlier one. ${remedy}`);
}
