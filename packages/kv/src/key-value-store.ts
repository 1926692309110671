import type { CallOptions } from "./call-options.ts";
import type { LeaseId, LeaseStatus } from "./leases/lease.ts";
import type { GetLeaseRequest, GetLeaseResult, ListLeasesRequest, ListLeasesResult } from "./reads/lease-read.ts";
import type { GetMultiRequest, GetMultiResult, GetRequest, GetResult, ScanRequest, ScanResult } from "./reads/read.ts";
import type { Watch, WatchRequest } from "./watches/watch.ts";
import type { CheckedCommand, RefusedFields } from "./writes/refused-fields.ts";
import type { WriteResultOf } from "./writes/write-command.ts";

/**
 * A linearizable key-value store. Keys are ordered by their UTF-8 bytes.
 * Every method rejects with `AspenError`; any other error is a bug.
 */
export interface KeyValueStore {
  /** Takes effect exactly once, even if the store retries internally. */
  write<Command extends CheckedCommand>(command: Command, options?: CallOptions): Promise<WriteResultOf<Command>>;
  get(request: GetRequest, options?: CallOptions): Promise<GetResult>;
  getMulti(request: GetMultiRequest, options?: CallOptions): Promise<GetMultiResult>;
  scan(request: ScanRequest & RefusedFields["scan"], options?: CallOptions): Promise<ScanResult>;
  /**
   * Renews the lease: its full time to live starts again with this call. Cheaper than a write, because the keep-alives
   * of many callers share one log entry. Rejects with `not_found` when the lease has ended.
   */
  keepLeaseAlive(leaseId: LeaseId, options?: CallOptions): Promise<LeaseStatus>;
  getLease(request: GetLeaseRequest, options?: CallOptions): Promise<GetLeaseResult>;
  listLeases(request?: ListLeasesRequest, options?: CallOptions): Promise<ListLeasesResult>;
  /**
   * Resolves when the watch has started; every later write is reported. The deadline applies to the start only; the
   * signal ends the watch at any time. Rejects with `compacted` (details: `firstRevision`) when `fromRevision` is no
   * longer kept.
   */
  watch(request: WatchRequest, options?: CallOptions): Promise<Watch>;
  /**
   * The date by the clocks of the cluster, in milliseconds since 1970; `undefined` if the cluster does not tell it. A
   * store with this method takes `expiresAt` and `dueAt`. For other stores, convenience methods and primitives use the
   * local clock.
   */
  readonly clusterTime?: ((options?: CallOptions) => Promise<number | undefined>) | undefined;
}
