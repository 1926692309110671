/** One client of a fleet: its own connection, a lease that it renews, and watches. */
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "@aspenjs/client/libp2p";
import { EtcdClient } from "../etcd/client.ts";

export type Target =
  | { readonly system: "aspen"; readonly ticket: string }
  | { readonly system: "etcd"; readonly port: number };

export interface MemberOptions {
  readonly number: number;
  readonly ttlSeconds: number;
  /** Is called with the value of each write below `SHARED_PREFIX`. */
  readonly onChange: (value: string) => void;
  readonly onFault: (what: "lease" | "watch", error: unknown) => void;
}

/** Writes the member's key, which is bound to its lease. */
export type Register = () => Promise<unknown>;

export const SHARED_PREFIX = "all/";
export const MEMBER_PREFIX = "members/";
export const WATCH_COUNT = 10;
const DEADLINE_MS = 60_000;
/** How often a lease is renewed within its time to live. The official client of etcd uses the same number. */
const ETCD_RENEWALS_PER_TTL = 3;

export function join(target: Target, options: MemberOptions): Promise<Register> {
  return target.system === "aspen" ? joinAspen(target.ticket, options) : joinEtcd(target.port, options);
}

function prefixesOf(number: number): string[] {
  return Array.from({ length: WATCH_COUNT }, (_, index) => (index === 0 ? SHARED_PREFIX : `own/${number}/${index}/`));
}

async function joinAspen(ticket: string, { number, ttlSeconds, onChange, onFault }: MemberOptions): Promise<Register> {
  const client = await connect(ticket, { deadlineMs: DEADLINE_MS });
  const lease = await client.lease({ ttlMs: ttlSeconds * 1_000 });
  lease.signal.addEventListener("abort", () => onFault("lease", lease.signal.reason));
  const watches = prefixesOf(number).map((prefix) => client.store.watch({ filter: { kind: "prefix", prefix } }));
  for (const watch of await Promise.all(watches)) {
    const read = async (): Promise<void> => {
      for await (const { changes } of watch) {
        for (const change of changes) if (change.kind === "put") onChange(Buffer.from(change.entry.value).toString());
      }
    };
    read().catch((error: unknown) => onFault("watch", error));
  }
  const value = new Uint8Array(1);
  return () => client.store.write({ kind: "set", key: MEMBER_PREFIX + number, value, leaseId: lease.id });
}

async function joinEtcd(port: number, { number, ttlSeconds, onChange, onFault }: MemberOptions): Promise<Register> {
  const client = new EtcdClient(port);
  const leaseId = number + 1;
  await client.grantLease(leaseId, ttlSeconds);
  const renew = async (): Promise<void> => {
    do await sleep((ttlSeconds * 1_000) / ETCD_RENEWALS_PER_TTL);
    while ((await client.keepAlive(leaseId)) > 0);
    throw new Error("the lease has expired");
  };
  renew().catch((error: unknown) => onFault("lease", error));
  const onEnd = (error: Error): void => onFault("watch", error);
  await Promise.all(
    prefixesOf(number).map((prefix) =>
      client.watch({ prefix, onEvent: ({ value }) => onChange(value.toString()), onEnd }),
    ),
  );
  return () => client.put({ key: MEMBER_PREFIX + number, value: new Uint8Array(1), leaseId });
}
