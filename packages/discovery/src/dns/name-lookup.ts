/**
 * One round of DNS queries. Text records of `_dnsaddr.NAME` contain addresses with peer ids, or point to another name.
 * SRV records contain hosts and ports without peer ids. The hosts are resolved by the same resolver, because the one of
 * the system may not know them.
 */
import type { PeerId } from "@aspenjs/ports";
import { limits } from "../limits.ts";
import { isAddress, parseDnsaddr, type NamedAddress } from "../peer-address.ts";

/** The part of `node:dns/promises` that is used here. */
interface RecordResolver {
  resolveTxt(name: string): Promise<string[][]>;
  resolveSrv(name: string): Promise<{ name: string; port: number }[]>;
  resolve4(host: string): Promise<string[]>;
  resolve6(host: string): Promise<string[]>;
}

export interface FailedLookup {
  readonly name: string;
  readonly error: unknown;
}

interface LookupResult {
  readonly found: readonly NamedAddress[];
  readonly failures: readonly FailedLookup[];
}

const DNSADDR_LABEL = "_dnsaddr.";
const NAME_REFERENCE = /^\/dnsaddr\/([^/]+)$/;

/** A query to send. If `peerId` is given, answers about other peers are ignored. */
interface PendingQuery {
  readonly name: string;
  readonly peerId: PeerId | undefined;
}

/** Follows names that point to other names. It queries each name once, and at most `dnsLookupsMax` names. */
export async function lookUpAddresses(resolver: RecordResolver, names: readonly string[]): Promise<LookupResult> {
  const found: NamedAddress[] = [];
  const failures: FailedLookup[] = [];
  const pending: PendingQuery[] = names.map((name) => ({ name, peerId: undefined }));
  const sent = new Set<string>();
  for (let next = pending.shift(); next !== undefined && sent.size < limits.dnsLookupsMax; next = pending.shift()) {
    const { name, peerId } = next;
    const query = `${name} ${peerId}`;
    if (sent.has(query)) continue;
    sent.add(query);
    try {
      for (const named of await namedAddresses(resolver, name)) {
        if (peerId !== undefined && named.peerId !== peerId) continue;
        const reference = NAME_REFERENCE.exec(named.address)?.[1];
        if (reference === undefined) found.push(named);
        else pending.push({ name: reference, peerId: named.peerId });
      }
    } catch (error) {
      failures.push({ name, error });
    }
  }
  return { found, failures };
}

export async function lookUpServices(resolver: RecordResolver, services: readonly string[]): Promise<LookupResult> {
  const found: NamedAddress[] = [];
  const failures: FailedLookup[] = [];
  for (const name of services.slice(0, limits.dnsLookupsMax)) {
    try {
      const records = (await resolver.resolveSrv(name)).slice(0, limits.desiredPeersMax);
      const addresses = await Promise.all(records.map((record) => hostAddresses(resolver, record)));
      for (const address of addresses.flat()) if (isAddress(address)) found.push({ address, peerId: undefined });
    } catch (error) {
      failures.push({ name, error });
    }
  }
  return { found, failures };
}

/**
 * Resolves the host of an SRV record to addresses. A host that this resolver does not know is returned by name, because
 * the dialling machine may know it from its hosts file.
 */
async function hostAddresses(
  resolver: RecordResolver,
  { name, port }: { readonly name: string; readonly port: number },
): Promise<readonly string[]> {
  const [v4, v6] = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
  const hosts = [
    ...(v4.status === "fulfilled" ? v4.value.map((host) => `/ip4/${host}`) : []),
    ...(v6.status === "fulfilled" ? v6.value.map((host) => `/ip6/${host}`) : []),
  ];
  return (hosts.length > 0 ? hosts : [`/dns/${name}`]).map((host) => `${host}/tcp/${port}`);
}

async function namedAddresses(resolver: RecordResolver, name: string): Promise<readonly NamedAddress[]> {
  const records = await resolver.resolveTxt(`${DNSADDR_LABEL}${name}`);
  return records.flatMap((strings) => parseDnsaddr(strings.join("")) ?? []);
}
