import type { EtcdClient } from "../etcd/client.ts";
import { EtcdCluster } from "../etcd/cluster.ts";
import type { Locker, System } from "./system.ts";

const LEASE_TTL_SECONDS = 3_600;

/** The lock service of etcd. */
export async function startEtcd(): Promise<System> {
  const cluster = await EtcdCluster.start();
  const client = cluster.connect(await cluster.leader());
  let lastLeaseId = 0;
  return {
    locker: () => lockerOf(client, (lastLeaseId += 1)),
    close: async () => {
      client.close();
      cluster.servers.stop();
    },
  };
}

/** Callers with the same lease would share the lock, so each has its own. */
async function lockerOf(client: EtcdClient, leaseId: number): Promise<Locker> {
  await client.grantLease(leaseId, LEASE_TTL_SECONDS);
  return async (name) => {
    await client.call("/v3lockpb.Lock/Lock", name, leaseId);
    return () => client.call("/v3lockpb.Lock/Unlock", `${name}/${leaseId.toString(16)}`);
  };
}
