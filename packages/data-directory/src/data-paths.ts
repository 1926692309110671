import { join } from "node:path";

/** The parts of a data directory. */
export interface DataPaths {
  readonly identity: string;
  /** An empty file that is locked while a process uses the directory. */
  readonly lock: string;
  readonly log: string;
  readonly state: string;
  /** The content of large values. Missing in directories of releases without large values. */
  readonly blobs: string;
  /** Copies of documents, a file each. Missing in directories of releases without documents. */
  readonly documents: string;
  /** The node's secrets and the names of retired ones. Missing while the cluster has its first secret. */
  readonly secrets: string;
  /** Created by `aspen-node` when it is given no secret, and updated when the cluster replaces the secret. */
  readonly ownSecret: string;
  /** Addresses of peers. It may be missing or damaged: then the peers are searched for again. */
  readonly peers: string;
  /** Exists only while the directory is upgraded. */
  readonly staging: string;
}

/** The files of a node's data directory. */
export function dataPaths(directory: string): DataPaths {
  return {
    identity: join(directory, "identity.json"),
    lock: join(directory, "node.lock"),
    log: join(directory, "log"),
    state: join(directory, "state"),
    blobs: join(directory, "blobs"),
    documents: join(directory, "documents"),
    secrets: join(directory, "secrets.json"),
    ownSecret: join(directory, "cluster.secret"),
    peers: join(directory, "peers.book"),
    staging: join(directory, "upgrade"),
  };
}
