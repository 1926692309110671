import { join } from "node:path";

/** The result of `dataPaths`. */
export type DataPaths = Readonly<ReturnType<typeof dataPaths>>;

/** The files of a node's data directory. */
export function dataPaths(directory: string) {
  return {
    identity: join(directory, "identity.json"),
    /** An empty file that is locked while a process uses the directory. */
    lock: join(directory, "node.lock"),
    log: join(directory, "log"),
    state: join(directory, "state"),
    /** The content of large values. Missing in directories of releases without large values. */
    blobs: join(directory, "blobs"),
    /** Copies of documents, a file each. Missing in directories of releases without documents. */
    documents: join(directory, "documents"),
    /** The node's secrets and the names of retired ones. Missing while the cluster has its first secret. */
    secrets: join(directory, "secrets.json"),
    /** Created by `aspen-node` when it is given no secret, and updated when the cluster replaces the secret. */
    ownSecret: join(directory, "cluster.secret"),
    /** Addresses of peers. It may be missing or damaged: then the peers are searched for again. */
    peers: join(directory, "peers.book"),
    /** Exists only while the directory is upgraded. */
    staging: join(directory, "upgrade"),
  };
}
