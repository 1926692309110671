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
    /** The content of large values. The folder is missing if the directory comes from a release without them. */
    blobs: join(directory, "blobs"),
    /**
     * The node's replicas of documents, one file each. The folder is missing if the directory comes from a release
     * without them.
     */
    documents: join(directory, "documents"),
    /**
     * The cluster secrets in use, and the names of retired ones. The file is missing until the cluster first rotates
     * its secret.
     */
    secrets: join(directory, "secrets.json"),
    /**
     * The cluster secret, which `aspen-node` creates if it is given none, and updates when the cluster rotates the
     * secret.
     */
    ownSecret: join(directory, "cluster.secret"),
    /** A cache of the addresses of peers. If it is missing or damaged, the node searches for its peers again. */
    peers: join(directory, "peers.book"),
    /** The staging folder for new files. It exists only during an upgrade, a restore or a recovery. */
    staging: join(directory, "upgrade"),
  };
}
