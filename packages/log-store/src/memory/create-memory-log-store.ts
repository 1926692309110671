import { anExactObject, optional, withMethods } from "@aspenjs/runtime/internal";
import { loadChainHasher } from "../rows/chain-hasher.ts";
import { openRowDisk, type LogStoreIdentity, type OpenLogStoreOutcome } from "../store/open-log-store.ts";
import { CONTEXT_NAMES, IDENTITY_FIELDS } from "../store/log-options.ts";
import { MemoryDisk } from "./memory-disk.ts";

/** The disk of an in-memory log, and which node it belongs to. */
export interface MemoryLogStoreOptions extends LogStoreIdentity {
  /** A simulated disk that keeps the log after the store is closed. Without one, closing the store discards the log. */
  readonly disk?: MemoryDisk;
}

const checkOptions = anExactObject(
  { ...IDENTITY_FIELDS, disk: optional(withMethods("a MemoryDisk", "openOwnSession")) },
  CONTEXT_NAMES,
);

/** Opens the log on a memory disk, or creates it. Rows, checks and faults are those of the stores on disks. */
export async function createMemoryLogStore(options: MemoryLogStoreOptions): Promise<OpenLogStoreOutcome> {
  checkOptions(options, "options");
  const hasher = await loadChainHasher();
  const session = (options.disk ?? new MemoryDisk()).openOwnSession(hasher);
  if (session === undefined) {
    return { kind: "fault", fault: { code: "in_use", message: "another store has this disk open" } };
  }
  const outcome = await openRowDisk(hasher, session, options);
  if (outcome.kind === "fault") await session.close();
  return outcome;
}
