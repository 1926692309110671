/** The content of `identity.json`. */
import { isNodeId } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import { assertChecksum, withChecksum } from "@aspenjs/runtime/internal/fs";
import { LOG_STORE_KINDS, type LogStoreKind } from "../../log-store-kind.ts";
import { migratedFields } from "../migrations/directory-versions.ts";
import { DIRECTORY_VERSION, parseJsonRecord } from "./directory-record.ts";

export interface IdentityRecord {
  /** The version of the whole data directory, see `DirectoryRecord`. */
  readonly version: number;
  readonly nodeId: string;
  readonly clusterId: string;
  readonly storeId: string;
  /** libp2p's protobuf form of the Ed25519 key, in base64. */
  readonly privateKey: string;
  readonly founding: string | null;
  /** Whether the log has been created. If it has, a missing log means that the log was lost. */
  readonly isLogExpected: boolean;
  /** Present if the log is in LMDB. It is written before the log is created. */
  readonly logStore?: "lmdb" | undefined;
}

export function logStoreOf({ logStore }: { readonly logStore?: unknown }): LogStoreKind {
  return logStore === "lmdb" ? "lmdb" : "segments";
}

/**
 * Returns the `logStore` field of a new identity, which is absent for the default.
 * @throws AspenError `invalid_request`
 */
export function logStoreField(logStore: LogStoreKind = "segments"): IdentityRecord["logStore"] {
  if (LOG_STORE_KINDS.includes(logStore)) return logStore === "lmdb" ? logStore : undefined;
  throw new AspenError("invalid_request", `the log store is ${LOG_STORE_KINDS.join(" or ")}, not "${logStore}"`);
}

export function formatIdentityRecord(record: IdentityRecord): string {
  return `${JSON.stringify(withChecksum(record), undefined, 2)}\n`;
}

/**
 * Parses and validates `identity.json`, and returns it as the current version has it.
 * @throws AspenError `corrupt`, or `unsupported` for an unknown version
 */
export function parseIdentityRecord(path: string, text: string): IdentityRecord {
  const value = parseJsonRecord(path, text);
  const { version, ...fields } = value;
  if (typeof version !== "number" || !Number.isInteger(version) || version < 1 || version > DIRECTORY_VERSION) {
    throw new AspenError("unsupported", `${path} has a version that this release does not know`);
  }
  assertChecksum(path, value);
  const { nodeId, clusterId, storeId, privateKey, founding, isLogExpected, logStore } = migratedFields({
    version,
    fields,
  });
  const isWhole =
    typeof nodeId === "string" &&
    isNodeId(Number(nodeId)) &&
    typeof clusterId === "string" &&
    typeof storeId === "string" &&
    typeof privateKey === "string" &&
    (founding === null || typeof founding === "string") &&
    (logStore === undefined || logStore === "lmdb") &&
    typeof isLogExpected === "boolean";
  if (!isWhole) throw new AspenError("corrupt", `${path} is damaged`);
  return { version: DIRECTORY_VERSION, nodeId, clusterId, storeId, privateKey, founding, isLogExpected, logStore };
}
