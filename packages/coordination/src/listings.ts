/** Lists the locks, semaphores, elections and services in a store, for the tools of operators. Nothing here writes. */
import type { CallOptions, KeyValueEntry, KeyValueStore } from "@aspenjs/kv";
import {
  entriesUnder,
  escapeName,
  jsonOrNothing,
  PREFIX_DEFAULT,
  unescapeName,
} from "@aspenjs/store-kit/internal/primitives";
import { type Claimants, claimantsOf } from "./locks/claimants.ts";
import { EXCLUSIVE_WEIGHT } from "./locks/wait-queue.ts";
import { semaphoreOf } from "./locks/semaphore.ts";

const WAIT_QUEUE_KINDS = ["lock", "semaphore", "election"] as const;

export interface ListingOptions extends CallOptions {
  /** The prefix of the primitives' keys, as it was given to `coordinate`. */
  readonly prefix?: string;
  /** Restricts the listing to the one primitive of this kind and name. */
  readonly only?: { readonly kind: WaitQueueListing["kind"] | "service"; readonly name: string };
}

/** Guesses the prefix of the primitives' keys for a client whose access ticket is limited to these key prefixes. */
export function coordinationPrefixOf(keyPrefixes: readonly string[]): string {
  const [first] = keyPrefixes;
  if (first === undefined || keyPrefixes.some((prefix) => PREFIX_DEFAULT.startsWith(prefix))) return PREFIX_DEFAULT;
  const named = keyPrefixes.find((prefix) => prefix.includes(PREFIX_DEFAULT));
  if (named !== undefined) return named.slice(0, named.indexOf(PREFIX_DEFAULT)) + PREFIX_DEFAULT;
  return `${first}${first.endsWith("/") ? "" : "/"}${PREFIX_DEFAULT}`;
}

/** A lock, a semaphore or an election, with its holders and waiters. The only holder of an election is its leader. */
export interface WaitQueueListing extends Claimants {
  readonly kind: (typeof WAIT_QUEUE_KINDS)[number];
  readonly name: string;
  /** The number of permits. Only a semaphore has it. */
  readonly limit?: number;
}

export interface InstanceListing {
  readonly id: string;
  /** The value that the instance has registered, or `undefined` if its key does not hold JSON. */
  readonly value: unknown;
  readonly key: string;
  readonly leaseId: number | undefined;
}

export interface ServiceListing {
  readonly name: string;
  readonly instances: readonly InstanceListing[];
}

/** All locks, semaphores and elections that are in use, by kind and then by name. */
export async function listWaitQueues(store: KeyValueStore, options: ListingOptions = {}): Promise<WaitQueueListing[]> {
  const ofKind = async (kind: WaitQueueListing["kind"]): Promise<WaitQueueListing[]> =>
    (await groupsOf(store, kind, options)).map(({ name, prefix, entries }) => ({
      kind,
      name,
      ...(kind === "semaphore" ? semaphoreOf(prefix, entries, 0) : claimantsOf(entries, EXCLUSIVE_WEIGHT)),
    }));
  return (await Promise.all(WAIT_QUEUE_KINDS.map(ofKind))).flat();
}

/** All services that have instances, by name. */
export async function listServices(store: KeyValueStore, options: ListingOptions = {}): Promise<ServiceListing[]> {
  return (await groupsOf(store, "service", options)).map(({ name, prefix, entries }) => ({
    name,
    instances: entries.map(({ key, value, leaseId }) => ({
      id: key.slice(prefix.length),
      value: jsonOrNothing(value),
      key,
      leaseId,
    })),
  }));
}

async function groupsOf(
  store: KeyValueStore,
  kind: string,
  { prefix: root = PREFIX_DEFAULT, only, ...options }: ListingOptions,
): Promise<{ name: string; prefix: string; entries: KeyValueEntry[] }[]> {
  const start = `${root}${kind}/`;
  if (only !== undefined && only.kind !== kind) return [];
  const wanted = only === undefined ? start : `${start}${escapeName("the name", only.name)}/`;
  const groups = Map.groupBy(await entriesUnder(store, wanted, options), ({ key }) =>
    key.slice(0, key.indexOf("/", start.length) + 1),
  );
  // A key that has no `NAME/` after the kind belongs to no primitive, and is left out.
  groups.delete("");
  return Array.from(groups, ([prefix, entries]) => ({
    name: unescapeName(prefix.slice(start.length, -1)),
    prefix,
    entries,
  }));
}
