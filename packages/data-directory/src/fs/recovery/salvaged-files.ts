/**
 * The replacements that a recovery stages for damaged files other than the log and the state. The originals are kept.
 */
import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { basename, join } from "node:path";
import { examineBlobStore } from "@aspenjs/blobs/fs";
import { hasSoundPages, rebuildCatalog } from "@aspenjs/blobs/internal/fs";
import { salvageDocument, salvageKeys } from "@aspenjs/docs-crdt/internal/sqlite";
import { examineDocument } from "@aspenjs/docs-crdt/sqlite";
import { hasSegmentLog } from "@aspenjs/log-store/internal/segments";
import type { CatalogedDocument } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { ifPresent, makeDirectory, rm } from "@aspenjs/runtime/internal/fs";
import { createSystemRandom } from "@aspenjs/runtime/system";
import { foldWal } from "@aspenjs/state-machine/internal/sqlite";
import { generateIdentity } from "@aspenjs/transport/libp2p";
import { dataPaths, type DataPaths } from "../../data-paths.ts";
import { randomNodeId } from "../directory/identity-file.ts";
import type { IdentityRecord } from "../directory/identity-record.ts";
import { examineNodeLog } from "../directory/node-log.ts";
import { readableMembership, sqliteRecords, type SqliteRecord } from "../directory/sqlite-records.ts";
import { secretFindings } from "../examination/identity-examination.ts";
import { copyFiles } from "./kept-files.ts";
import { incompleteBlobs } from "./missing-blobs.ts";
import type { OldStateTask } from "./old-state.ts";
import { DIRECTORY_VERSION } from "../directory/directory-record.ts";

export interface SalvagedFiles {
  readonly replaced: string[];
  /** Damaged files that are moved to the folder `before-recovery`. */
  readonly outdated: string[];
  /**
   * Files that stay in place, and are also linked into `before-recovery`, because the new cluster may collect them as
   * garbage.
   */
  readonly linked: string[];
}

export const CATALOG_PATH = "blobs/catalog.sqlite";

export async function salvageFiles(
  task: OldStateTask,
  documents: readonly CatalogedDocument[],
): Promise<SalvagedFiles> {
  const {
    directory,
    copies: scratchDirectory,
    losses: { notes },
    signal,
  } = task;
  const paths = dataPaths(directory);
  const files: SalvagedFiles = { replaced: [], outdated: await damagedSecrets(paths, notes), linked: [] };
  const recordsOf = async (path: string): Promise<Iterable<SqliteRecord>> => {
    const found = ["", "-wal", "-shm", "-synced"]
      .map((end) => path + end)
      .filter((file) => existsSync(join(directory, file)));
    files.outdated.push(...found);
    await copyFiles(directory, scratchDirectory, found);
    foldWal(join(scratchDirectory, path));
    return sqliteRecords(join(scratchDirectory, path));
  };
  for (const { name, documentId, keys } of documents) {
    signal?.throwIfAborted();
    const path = `documents/${documentId}.sqlite`;
    if (!existsSync(join(directory, path))) continue;
    const found = await examineDocument({ path: join(directory, path), documentId, scratchDirectory });
    if (found.kind === "intact") continue;
    if (found.kind === "noRoom") throw noRoomError(path);
    if (found.kind === "unreadable" && !found.problem.startsWith("SQLITE_ERROR")) {
      throw new AspenError("internal", `${path} cannot be read: ${found.problem}`);
    }
    await makeDirectory(dataPaths(paths.staging).documents);
    const { lostKeys, unnamedCount } = await salvageDocument(
      { path: join(paths.staging, path), keys },
      await recordsOf(path),
    );
    files.replaced.push(path);
    const document = `the document ${JSON.stringify(name)}`;
    notes.push(`${document} was rebuilt: ${found.problem}`);
    for (const key of lostKeys) notes.push(`${document} has lost ${JSON.stringify(key)}`);
    if (unnamedCount === undefined) notes.push(`the entries of ${document} could not be counted: check them`);
    else if (unnamedCount > 0) notes.push(`${document} has lost ${unnamedCount} entries with their names`);
  }
  const below = async (folder: string): Promise<string[]> =>
    ((await ifPresent(readdir(join(directory, folder), { recursive: true }))) ?? []).map((name) => `${folder}/${name}`);
  const content = (await below("blobs/content")).filter((path) => path.includes("."));
  const blobs = await examineBlobStore({ directory: paths.blobs, scratchDirectory });
  if (blobs.kind === "noRoom") throw noRoomError(CATALOG_PATH);
  const isEmpty = blobs.kind === "missing" || (blobs.kind === "examined" && blobs.blobCount === 0);
  const damaged = blobs.kind === "examined" ? blobs.damaged : [];
  // This checks the copy of the catalog that `examineBlobStore` has left in the scratch directory.
  const isUnsound = blobs.kind === "examined" && !hasSoundPages(join(scratchDirectory, basename(CATALOG_PATH)));
  if (blobs.kind === "unreadable" || isUnsound || damaged.length > 0 || (isEmpty && content.length > 0)) {
    const staged = dataPaths(paths.staging).blobs;
    for (const path of await rebuildCatalog(paths.blobs, staged, await recordsOf(CATALOG_PATH))) {
      files.replaced.push(`blobs/${path}`);
    }
    notes.push("the catalog and the hash trees of large values were rebuilt from their content");
    for (const hash of await incompleteBlobs(staged, damaged)) notes.push(`the content of blob ${hash} is lost`);
  }
  const listed = new Set(documents.map(({ documentId }) => `documents/${documentId}`));
  const unlisted = (await below("documents")).filter(
    (path) => path.includes(".sqlite") && !listed.has(path.slice(0, path.indexOf(".sqlite"))),
  );
  return notes.length === 0 ? files : { ...files, linked: [...content, ...unlisted] };
}

/**
 * Rebuilds catalog rows for document files that a damaged state no longer lists. Each file holds its document's
 * cryptographic keys, but not its name or settings.
 */
export async function listDocumentsAgain(
  { directory, copies, losses }: OldStateTask,
  known: readonly CatalogedDocument[],
  namesById: ReadonlyMap<string, string>,
): Promise<CatalogedDocument[]> {
  const documents: CatalogedDocument[] = [];
  const knownIds = new Set(known.map(({ documentId }) => documentId));
  const files = new Set(((await ifPresent(readdir(dataPaths(directory).documents))) ?? []).sort());
  for (const file of files) {
    const documentId = basename(file, ".sqlite");
    const name = namesById.get(documentId) ?? documentId;
    if (!/^[0-9a-f]{64}\.sqlite$/.test(file) || knownIds.has(documentId) || name === "") continue;
    const parts = [file, `${file}-wal`].filter((part) => files.has(part));
    await copyFiles(
      directory,
      copies,
      parts.map((part) => `documents/${part}`),
    );
    const path = join(copies, "documents", file);
    foldWal(path);
    const keys = salvageKeys(sqliteRecords(path));
    await rm(path);
    losses.notes.push(
      `the list of documents is lost: ${file} is ${keys ? `now named "${name}", without settings` : "left out"}`,
    );
    if (keys) {
      documents.push({ name, documentId, keys, peers: [], exportedPrefixes: [], imported: undefined });
    }
  }
  return documents;
}

function noRoomError(path: string): AspenError {
  return new AspenError("resource_exhausted", `there is no room for a copy of ${path}; free disk space`, {
    retryable: false,
  });
}

/**
 * Returns the secret files that are damaged. They can be dropped, because the new cluster refuses old tickets and
 * members anyway.
 */
async function damagedSecrets({ ownSecret, secrets }: DataPaths, notes: string[]): Promise<string[]> {
  const damaged = (await secretFindings({ ownSecret, secrets })).map(({ path }) => basename(path));
  for (const name of damaged) {
    notes.push(`${name} is lost: the node uses the secret that it is given, or makes a new one`);
  }
  return damaged;
}

/**
 * Makes a new identity for a node whose own is lost. Only the node id is kept, if it is known, since a new cluster
 * needs nothing else.
 */
export async function salvageIdentity(directory: string): Promise<IdentityRecord> {
  const { log } = dataPaths(directory);
  const found = await examineNodeLog(undefined, { directory: log });
  const membership = (found.kind === "intact" ? found.membership : undefined) ?? readableMembership(directory);
  const only = membership?.nodes.length === 1 ? membership.nodes[0]?.nodeId : undefined;
  return {
    version: DIRECTORY_VERSION,
    clusterId: "(unknown)",
    founding: null,
    isLogExpected: true,
    nodeId: String(only ?? randomNodeId(createSystemRandom())),
    storeId: found.kind === "intact" ? found.storeId : "(unknown)",
    privateKey: Buffer.from((await generateIdentity()).privateKey).toString("base64"),
    logStore: found.kind === "intact" && !(await hasSegmentLog(log)) ? "lmdb" : undefined,
  };
}
