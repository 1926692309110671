import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { openSegmentLogStore } from "@aspenjs/log-store/segments";
import type { LogStore, PeerId } from "@aspenjs/ports";
import { AspenError, type Logger } from "@aspenjs/runtime";
import {
  assertChecksum,
  DirectoryGuard,
  ifPresent,
  ignoreInGit,
  makeDirectory,
  outlastShortage,
  readFile,
  replaceFile,
  withChecksum,
} from "@aspenjs/runtime/internal/fs";
import { lockDirectory } from "@aspenjs/runtime/internal/locks";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import type { PeerEntry } from "../group/group.ts";
import { faultError } from "../node.ts";

/** The version of the whole directory's format: `replicate.json`, the entries of the log, and the snapshot. */
const FORMAT = 1;
const RECORD_FILE = "replicate.json";
const SNAPSHOT_FILE = "snapshot";
/**
 * File names that a directory may have and still count as empty. The file system, the lock or an interrupted first
 * start may leave them.
 */
const HARMLESS_NAMES = /^(\..*|lost\+found|claim|replicate\.json\.new)$/;
/** How long to wait for the directory's lock, in case the process that holds it is just ending. */
const LOCK_TIMEOUT_MS = 1_000;

interface DirectoryRecord {
  readonly format: number;
  /** The node's Ed25519 private key, in base64. */
  readonly privateKey: string;
  /** The group's initial members and this node's configured peers. It is set once the node belongs to a group. */
  readonly group?: { readonly founders: readonly PeerId[]; readonly peers: readonly PeerEntry[] };
}

export interface Directory {
  readonly privateKey: Uint8Array;
  readonly initialMembers: readonly PeerId[] | undefined;
  readonly guard: DirectoryGuard;
  readonly logStore: LogStore;
  readonly snapshot: Uint8Array | undefined;
  readonly writeInitialMembers: (initialMembers: readonly PeerId[]) => Promise<void>;
  readonly writeSnapshot: (bytes: Uint8Array) => Promise<void>;
  readonly release: () => Promise<void>;
}

/** Locks the directory of a node and reads it, or creates it. */
export async function openDirectory(path: string, peers: readonly PeerEntry[], logger: Logger): Promise<Directory> {
  await makeDirectory(path);
  const unlock = await lockDirectory(path, "aspen-replicate", LOCK_TIMEOUT_MS);
  if (unlock === undefined) {
    throw new AspenError(
      "conflict",
      `${path} is open already: close the other node, or give this one its own directory`,
      { details: { reason: "alreadyOpen" } },
    );
  }
  try {
    const record = (await readRecord(path)) ?? (await createRecord(path));
    if (record.group !== undefined) assertSamePeers(path, record.group.peers, peers);
    const snapshot = await ifPresent(readFile(join(path, SNAPSHOT_FILE)));
    const privateKey = Buffer.from(record.privateKey, "base64");
    // The log's id is the end of the node's public key, which is the last part of the private key. A node in a group
    // may have voted, so it must not start with a new log.
    const identity = { storeId: privateKey.subarray(-16).toString("hex"), mustExist: record.group !== undefined };
    // The log need not copy its entries, because the user's machine sees only values that are parsed from them.
    const opened = await openSegmentLogStore({
      directory: join(path, "log"),
      ...identity,
      logger,
      isCallerTrusted: true,
    });
    if (opened.kind === "fault") throw faultError(opened.fault);
    const guard = new DirectoryGuard(path);
    guard.watch([RECORD_FILE, "log"], "log/claim");
    // These files are written by their paths, which may lead into another node's directory by now.
    const write = (work: () => Promise<void>): Promise<void> => {
      const loss = guard.findLoss();
      return loss === undefined ? outlastShortage(work, { logger }) : Promise.reject(loss.cause);
    };
    return {
      privateKey,
      guard,
      initialMembers: record.group?.founders,
      logStore: opened.store,
      snapshot,
      writeInitialMembers: (founders) => write(() => writeRecord(path, { ...record, group: { founders, peers } })),
      writeSnapshot: (bytes) => write(() => replaceFile(join(path, SNAPSHOT_FILE), bytes)),
      release: async () => {
        try {
          await opened.store.close();
        } finally {
          await unlock();
        }
      },
    };
  } catch (error) {
    await unlock();
    throw error;
  }
}

async function readRecord(directory: string): Promise<DirectoryRecord | undefined> {
  const path = join(directory, RECORD_FILE);
  const text = await ifPresent(readFile(path, "utf8"));
  if (text === undefined) return undefined;
  let record: Partial<DirectoryRecord>;
  try {
    record = { ...(JSON.parse(text) as object) };
  } catch {
    // The parser's error is dropped, because it could quote the private key. The check below reports the damage.
    record = {};
  }
  if (typeof record.format === "number" && record.format > FORMAT) {
    const problem = `${directory} has format ${record.format}, and this release reads format ${FORMAT}`;
    throw new AspenError("unsupported", `${problem}: use the release of Aspen that wrote it`);
  }
  if (record.format !== FORMAT || typeof record.privateKey !== "string") {
    throw new AspenError("corrupt", `${path} is damaged`);
  }
  assertChecksum(path, record);
  return record as DirectoryRecord;
}

async function createRecord(directory: string): Promise<DirectoryRecord> {
  const names = (await readdir(directory)).filter((name) => !HARMLESS_NAMES.test(name));
  if (names.includes("identity.json")) {
    const problem = `${directory} holds a key-value store of Aspen, which is for open() or aspen-node`;
    throw new AspenError("invalid_request", `${problem}: give replicate a directory of its own`);
  }
  if (names.length > 0 && names.every((name) => name === "log" || name === SNAPSHOT_FILE)) {
    throw new AspenError("corrupt", `${directory} has lost ${RECORD_FILE}`);
  }
  if (names.length > 0) {
    throw new AspenError(
      "invalid_request",
      `${directory} has other files, such as ${names[0]}: give replicate a new or empty directory`,
    );
  }
  // The directory is hidden from git, because the record holds the node's private key.
  await ignoreInGit(directory, ["*"]);
  const { privateKey } = await generateIdentity();
  const record = { format: FORMAT, privateKey: Buffer.from(privateKey).toString("base64") };
  await writeRecord(directory, record);
  return record;
}

function writeRecord(directory: string, record: DirectoryRecord): Promise<void> {
  return replaceFile(join(directory, RECORD_FILE), `${JSON.stringify(withChecksum(record), undefined, 2)}\n`);
}

function assertSamePeers(directory: string, stored: readonly PeerEntry[], given: readonly PeerEntry[]): void {
  const addressesOf = (peers: readonly PeerEntry[]) =>
    peers
      .map(({ address }) => address.toLowerCase())
      .sort()
      .join();
  if (addressesOf(stored) === addressesOf(given)) return;
  const before = stored.length === 0 ? "without peers" : `with the peers ${stored.map(({ name }) => name).join(", ")}`;
  throw new AspenError(
    "invalid_request",
    `${directory} was first started ${before}, and the peers of a group cannot change. Start it like that again. For ` +
      "other peers, read the state, and start a new group in empty directories with that state as initial; commands after that read are lost",
  );
}
