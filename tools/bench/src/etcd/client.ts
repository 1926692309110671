import { connect as connectTcp } from "node:net";
import { connect as connectTls, type SecureContext } from "node:tls";
import { HOST } from "../harness/servers.ts";
import { GrpcConnection } from "./grpc.ts";
import {
  integerOf,
  isFromLeader,
  prefixRange,
  putRequest,
  transactionRequest,
  valuesOf,
  watchResponseOf,
  type Put,
  type WatchEvent,
} from "./messages.ts";
import type { Field } from "./protobuf.ts";

export interface EtcdWatch {
  readonly prefix: string;
  readonly onEvent: (event: WatchEvent) => void;
  /** Is called when an established watch ends, for example because the connection has closed. */
  readonly onEnd: (error: Error) => void;
}

type Send = (message: readonly Field[]) => void;

const RANGE = "/etcdserverpb.KV/Range";

/**
 * One connection to one member. It connects in the background, and neither retries nor reconnects: after a failure of the
 * connection, every call fails. Like the official client, it has one stream for all watches and one for all keep-alives.
 */
export class EtcdClient {
  readonly #connection: GrpcConnection;
  readonly #watches = new Map<number, EtcdWatch & { created: PromiseWithResolvers<void> | undefined }>();
  readonly #keepAlives: PromiseWithResolvers<number>[] = [];
  #lastWatchId = 0;
  #sendWatch: Send | undefined;
  #sendKeepAlive: Send | undefined;

  constructor(port: number, secureContext?: SecureContext) {
    this.#connection = new GrpcConnection(
      secureContext === undefined
        ? connectTcp({ host: HOST, port })
        : connectTls({ host: HOST, port, secureContext, ALPNProtocols: ["h2"] }),
    );
  }

  put(put: Put): Promise<unknown> {
    return this.#connection.call("/etcdserverpb.KV/Put", putRequest(put));
  }

  /** Writes the puts in one transaction, for which etcd allows at most 128. */
  putAll(puts: readonly Put[]): Promise<unknown> {
    return this.#connection.call("/etcdserverpb.KV/Txn", transactionRequest(puts));
  }

  /** Reads a key. The read is linearizable, unless `local` lets the member answer from its own state. */
  async get(key: string, consistency?: "local"): Promise<Buffer | undefined> {
    const request: Field[] = [[1, key]];
    if (consistency === "local") request.push([7, 1]);
    return valuesOf(await this.#connection.call(RANGE, request))[0];
  }

  /** The values of all keys with the prefix. */
  async range(prefix: string): Promise<Buffer[]> {
    return valuesOf(await this.#connection.call(RANGE, prefixRange(prefix)));
  }

  /** The caller chooses the id, because those that etcd chooses do not fit into a number. */
  grantLease(leaseId: number, ttlSeconds: number): Promise<unknown> {
    return this.call("/etcdserverpb.Lease/LeaseGrant", ttlSeconds, leaseId);
  }

  /** Renews the lease once. @returns its time to live in seconds, which is 0 if it has expired */
  async keepAlive(leaseId: number): Promise<number> {
    this.#sendKeepAlive ??= this.#connection.openStream("/etcdserverpb.Lease/LeaseKeepAlive", {
      onMessage: (message) => this.#keepAlives.shift()?.resolve(integerOf(message, 3)),
      onEnd: (error) => {
        this.#sendKeepAlive = undefined;
        for (const { reject } of this.#keepAlives.splice(0)) reject(error);
      },
    });
    const renewed = Promise.withResolvers<number>();
    this.#keepAlives.push(renewed);
    this.#sendKeepAlive([[1, leaseId]]);
    return renewed.promise;
  }

  /** Resolves when the member has created the watch, which starts after the current revision. */
  async watch(watch: EtcdWatch): Promise<void> {
    this.#sendWatch ??= this.#connection.openStream("/etcdserverpb.Watch/Watch", {
      onMessage: (message) => this.#onWatchResponse(message),
      onEnd: (error) => {
        this.#sendWatch = undefined;
        for (const watchId of this.#watches.keys()) this.#endWatch(watchId, error);
      },
    });
    const created = Promise.withResolvers<void>();
    const watchId = (this.#lastWatchId += 1);
    this.#watches.set(watchId, { ...watch, created });
    this.#sendWatch([[1, [...prefixRange(watch.prefix), [7, watchId]]]]);
    return created.promise;
  }

  async isLeader(): Promise<boolean> {
    return isFromLeader(await this.call("/etcdserverpb.Maintenance/Status"));
  }

  /** Calls any other gRPC method. The values become the fields 1, 2 and so on of the request. */
  call(path: string, ...values: readonly Field[1][]): Promise<Buffer> {
    const request = values.map((value, position): Field => [position + 1, value]);
    return this.#connection.call(path, request);
  }

  /** Rejects all pending calls, and ends the watches without calling their `onEnd`. */
  close(): void {
    this.#connection.close();
    this.#sendWatch = this.#sendKeepAlive = undefined;
    const error = new Error("the client of etcd is closed");
    for (const { reject } of this.#keepAlives.splice(0)) reject(error);
    for (const { created } of this.#watches.values()) created?.reject(error);
  }

  #onWatchResponse(message: Buffer): void {
    const { watchId, state, events } = watchResponseOf(message);
    const watch = this.#watches.get(watchId);
    if (watch === undefined) return;
    if (state === "canceled") return this.#endWatch(watchId, new Error(`etcd canceled the watch of ${watch.prefix}`));
    watch.created?.resolve();
    watch.created = undefined;
    for (const event of events) watch.onEvent(event);
  }

  #endWatch(watchId: number, error: Error): void {
    const watch = this.#watches.get(watchId);
    this.#watches.delete(watchId);
    if (watch?.created === undefined) watch?.onEnd(error);
    else watch.created.reject(error);
  }
}
