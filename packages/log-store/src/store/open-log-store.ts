import { DecodeError } from "@aspenjs/codec";
import type { StorageFault } from "@aspenjs/ports";
import { isSameHash, type ChainHasher } from "../rows/chain-hasher.ts";
import { ChainWalk } from "../rows/chain-walk.ts";
import { ChainedLogStore } from "./chained-log-store.ts";
import { CheckedLogStore } from "./checked-log-store.ts";
import { LogImage } from "./log-image.ts";
import { decodeHeader, emptyHeader, type LogHeader } from "../rows/log-header.ts";
import { limits } from "../limits.ts";
import type { RowDisk } from "../rows/row-disk.ts";
import { corruptFault } from "./storage-faults.ts";

/** Ties a log to its node, so that a foreign or lost log is refused. */
export interface LogStoreIdentity {
  /**
   * Text chosen by the operator, 1 to 256 bytes in UTF-8. It is stored in the log, so that the directory of another node is
   * refused.
   */
  readonly storeId: string;
  /**
   * Set it for a node that has run before: an empty disk is then a fault instead of a new log. A node that lost its vote and
   * its log must not return under the same identity.
   */
  readonly mustExist?: boolean;
  /**
   * The caller is Aspen's own Raft, which passes only valid calls and changes no entry. The store then neither checks
   * types nor copies.
   * @internal
   */
  readonly isCallerTrusted?: boolean;
}

/** An open log, or the fault for which it was refused. */
export type OpenLogStoreOutcome =
  | { readonly kind: "opened"; readonly store: ChainedLogStore }
  | { readonly kind: "fault"; readonly fault: StorageFault };

type HeaderOutcome =
  | { readonly kind: "header"; readonly header: LogHeader }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/** Implements `openLogStore`, without its checks of arguments. */
export async function openRowDisk(
  hasher: ChainHasher,
  disk: RowDisk,
  identity: LogStoreIdentity,
): Promise<OpenLogStoreOutcome> {
  const outcome = await readOrCreateHeader(hasher, disk, identity);
  if (outcome.kind === "fault") return outcome;
  const { header } = outcome;
  if (header.storeId !== identity.storeId) {
    const problem = `this is the log of "${header.storeId}", not of "${identity.storeId}"`;
    return { kind: "fault", fault: { code: "corrupt", message: `${problem}; check the data directory` } };
  }
  const image = new LogImage(hasher, header);
  const fault = await restoreEntries(hasher, disk, image);
  if (fault !== undefined) return { kind: "fault", fault };
  disk.adopt(header);
  const Store = identity.isCallerTrusted === true ? ChainedLogStore : CheckedLogStore;
  return { kind: "opened", store: new Store(hasher, image, disk) };
}

async function readOrCreateHeader(
  hasher: ChainHasher,
  disk: RowDisk,
  identity: LogStoreIdentity,
): Promise<HeaderOutcome> {
  const read = disk.readHeader();
  if (read.kind === "fault") return read;
  if (read.kind === "missing") return createHeader(disk, identity);
  try {
    return { kind: "header", header: decodeHeader(hasher, read.bytes) };
  } catch (cause) {
    if (!(cause instanceof DecodeError)) throw cause;
    return { kind: "fault", fault: corruptFault(cause.message, cause) };
  }
}

async function createHeader(disk: RowDisk, identity: LogStoreIdentity): Promise<HeaderOutcome> {
  if (!disk.isEmpty()) return { kind: "fault", fault: corruptFault("there are entries, but the header is missing") };
  if (identity.mustExist === true) {
    return { kind: "fault", fault: corruptFault(`the log of "${identity.storeId}" must exist, but nothing is stored`) };
  }
  const header = emptyHeader(identity.storeId);
  const outcome = await disk.commit([{ header, rows: [], dead: undefined, keptThrough: 0, rowBytes: 0 }]);
  return outcome.kind === "fault" ? outcome : { kind: "header", header };
}

/** Reads every live row in order and verifies its hash: a log with a gap or a changed bit is not opened. */
async function restoreEntries(hasher: ChainHasher, disk: RowDisk, image: LogImage): Promise<StorageFault | undefined> {
  const { state, base, tip } = image.header;
  const walk = new ChainWalk(hasher, disk, state.purged.index + 1, base);
  let term = state.purged.term;
  while (walk.nextIndex <= state.last.index) {
    const step = walk.step();
    if (step.kind === "fault") return step.fault;
    if (step.kind === "broken") return corruptFault(`entry ${step.index}: ${step.reason}`);
    if (step.entry.term < term) return corruptFault(`entry ${step.entry.index}: term ${step.entry.term} goes back`);
    term = step.entry.term;
    image.restore(step.entry, step.encodedBytes);
    if (step.entry.index % limits.verifiedRowsPerSliceMax === 0) await disk.pause();
  }
  if (!isSameHash(walk.hash, tip)) {
    return corruptFault(`entry ${state.last.index}: the chain does not end at the hash in the header`);
  }
  return term === state.last.term ? undefined : corruptFault(`the header names another term for the last entry`);
}
