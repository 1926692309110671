import type { NodeId } from "@aspenjs/ports";
import { AspenError, type Random } from "@aspenjs/runtime";
import { assert, utf8ByteLength } from "@aspenjs/runtime/internal";
import { isPresent, replaceFile, outlastShortage } from "@aspenjs/runtime/internal/fs";
import { protocolLimits } from "@aspenjs/protocol";
import { generateIdentity, readIdentity } from "@aspenjs/transport/libp2p";
import type { LogStoreKind } from "../../log-store-kind.ts";
import { FOUNDING_LEARNED, type IdentityStore, type NodeIdentity } from "../../node-identity.ts";
import { dataPaths } from "../../data-paths.ts";
import { addMissingChecksum } from "../migrations/identity-checksum.ts";
import {
  formatIdentityRecord,
  logStoreField,
  logStoreOf,
  parseIdentityRecord,
  type IdentityRecord,
} from "./identity-record.ts";
import { readPrivateFile } from "./private-file.ts";
import { markerOf } from "./foreign-parts.ts";
import { DIRECTORY_VERSION } from "./directory-record.ts";

export interface IdentityFileOptions {
  /** The node's data directory, which this process has locked. */
  readonly directory: string;
  /** The cluster id to store at the first start. Later starts ignore it. */
  readonly clusterId: string;
  readonly random: Random;
  /**
   * The node id to store at the first start, by default a random one. If a later start gives one, it must match the
   * stored id.
   */
  readonly nodeId: NodeId | undefined;
  /** The log store to record at the first start. At later starts, `assertLogStore` checks it. */
  readonly logStore?: LogStoreKind | undefined;
}

/** Keeps a node's identity in `identity.json` of its data directory. */
export class IdentityFile implements IdentityStore {
  readonly identity: Omit<NodeIdentity, "clusterId"> & { clusterId: string };
  readonly privateKey: Uint8Array;
  readonly #path: string;
  #record: IdentityRecord;
  #isBootstrapping = false;

  private constructor(path: string, record: IdentityRecord) {
    this.#path = path;
    this.#record = record;
    this.privateKey = new Uint8Array(Buffer.from(record.privateKey, "base64"));
    this.identity = {
      nodeId: Number(record.nodeId),
      peerId: readIdentity(this.privateKey).peerId,
      storeId: record.storeId,
      clusterId: record.clusterId,
    };
  }

  /**
   * Reads the identity, or creates it at the first start.
   * @throws AspenError `corrupt`, `forbidden`, or `invalid_request` if the file belongs to another node
   */
  static async open(options: IdentityFileOptions): Promise<IdentityFile> {
    const path = dataPaths(options.directory).identity;
    const text = await readPrivateFile(path);
    if (text === undefined) return IdentityFile.#create(path, options);
    const file = new IdentityFile(path, parseIdentityRecord(path, text));
    const { nodeId } = file.identity;
    if (options.nodeId !== undefined && options.nodeId !== nodeId) {
      throw new AspenError("invalid_request", `${path} is node ${nodeId}'s, not node ${options.nodeId}'s`);
    }
    await addMissingChecksum(text, () => file.#update(file.#record));
    return file;
  }

  static async #create(path: string, options: IdentityFileOptions): Promise<IdentityFile> {
    const { directory, clusterId, random, nodeId } = options;
    if (utf8ByteLength(clusterId) > protocolLimits.clusterIdBytesMax) {
      throw new AspenError("invalid_request", `"${clusterId.slice(0, 32)}…" is longer than the id of a cluster`);
    }
    await assertUnused(directory);
    const { privateKey } = await generateIdentity();
    const record: IdentityRecord = {
      version: DIRECTORY_VERSION,
      nodeId: String(nodeId ?? randomNodeId(random)),
      clusterId,
      storeId: Buffer.from(random.bytes(16)).toString("hex"),
      privateKey: Buffer.from(privateKey).toString("base64"),
      founding: null,
      isLogExpected: false,
      logStore: logStoreField(options.logStore),
    };
    await replaceFile(path, formatIdentityRecord(record));
    return new IdentityFile(path, record);
  }

  /** The format version of the data directory. */
  get version(): number {
    return this.#record.version;
  }

  get logStore(): LogStoreKind {
    return logStoreOf(this.#record);
  }

  get founding(): string | undefined {
    return this.#record.founding ?? undefined;
  }

  get isLogExpected(): boolean {
    return this.#record.isLogExpected;
  }

  get canLearnClusterId(): boolean {
    return this.#record.founding === null && !this.#isBootstrapping;
  }

  async learnClusterId(clusterId: string): Promise<void> {
    assert(this.canLearnClusterId || this.founding !== undefined, "no first agreement is on its way to the disk");
    this.identity.clusterId = clusterId;
    this.#record = { ...this.#record, clusterId, founding: FOUNDING_LEARNED };
    await this.#update(this.#record);
  }

  /**
   * Replaces the cluster id. Call it only before the node starts, and only if the node has never been part of a
   * cluster.
   */
  async replaceClusterId(clusterId: string): Promise<void> {
    assert(this.canLearnClusterId, "the node has neither learned an id nor begun to bootstrap a cluster");
    await this.#update({ ...this.#record, clusterId });
    this.identity.clusterId = clusterId;
  }

  async recordFounding(digest: string): Promise<void> {
    this.#isBootstrapping = true;
    await this.#update({ ...this.#record, founding: digest });
  }

  async recordLogMade(): Promise<void> {
    if (!this.#record.isLogExpected) await this.#update({ ...this.#record, isLogExpected: true });
  }

  async #update(record: IdentityRecord): Promise<void> {
    await outlastShortage(() => replaceFile(this.#path, formatIdentityRecord(record)));
    this.#record = record;
  }
}

/** A log without an identity holds the votes of a lost node: a new identity must not take them over. */
async function assertUnused(directory: string): Promise<void> {
  const paths = dataPaths(directory);
  const { log, state, identity } = paths;
  for (const path of [log, state, markerOf(paths, "log")]) {
    if (!(await isPresent(path))) continue;
    const advice = "put it back from a copy, if there is one";
    throw new AspenError("corrupt", `${identity} is gone, but ${path} is there: ${advice}`);
  }
}

/** Returns a node id of 53 random bits, so that two nodes of a cluster are very unlikely to get the same one. */
export function randomNodeId(random: Random): NodeId {
  return random.below(2 ** 32) * 2 ** 21 + random.below(2 ** 21 - 1) + 1;
}
