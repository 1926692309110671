import { createAspenNode, type AspenNode } from "@aspenjs/cluster";
import { MemoryStorage } from "@aspenjs/cluster/internal";
import type { KeyValueStateMachine } from "@aspenjs/kv";
import { createMemoryLogStore } from "@aspenjs/log-store/memory";
import { ClusterSecret } from "@aspenjs/protocol";
import { AspenError, SILENT_LOGGER, type Clock, type Random } from "@aspenjs/runtime";
import { assert } from "@aspenjs/runtime/internal";
import type { MemoryQueries } from "@aspenjs/state-machine/internal/sqlite";
import { createMemoryStateMachine, MemoryStateDisk } from "@aspenjs/state-machine/memory";
import type { MemoryNetwork } from "@aspenjs/transport/memory";
import { RestorableDocumentFiles } from "./memory-document-files.ts";

export const NODE_PEER_ID = "node";

export interface MemoryNodeParts {
  readonly network: MemoryNetwork;
  readonly clock: Clock;
  readonly testClock: Clock;
  readonly stateMachine: KeyValueStateMachine;
  readonly random: Random;
}

/**
 * A whole node on stores in memory. It is not started yet.
 * It keeps no node registry, whose writes would take revisions at times that a test does not control.
 */
export async function createMemoryNode({ network, ...parts }: MemoryNodeParts): Promise<AspenNode> {
  const stored = new MemoryStorage(1, NODE_PEER_ID, ClusterSecret.generate(parts.random)).open(parts.clock);
  const log = await createMemoryLogStore({ storeId: NODE_PEER_ID, isCallerTrusted: true });
  assert(log.kind === "opened", "a new log in memory opens");
  const created = await createAspenNode({
    ...stored,
    ...parts,
    transport: network.createTransport(NODE_PEER_ID, { gate: stored.directory }),
    logStore: log.store,
    documentFiles: new RestorableDocumentFiles(),
    software: undefined,
    logger: SILENT_LOGGER,
  });
  assert(created.kind === "created", "stores in memory have no faults");
  return created.node;
}

/** Creates a state machine in memory that also answers SQL. SQLite is loaded only at the first query. */
export function createStateMachine(): KeyValueStateMachine {
  const disk = new MemoryStateDisk();
  const machine = createMemoryStateMachine({ disk, isCallerTrusted: true });
  const closeMachine = machine.close.bind(machine);
  let queries: MemoryQueries | undefined;
  const added: Pick<KeyValueStateMachine, "sql" | "close"> = {
    sql: {
      async read(reading) {
        const sqlite = await import("@aspenjs/state-machine/internal/sqlite").catch((cause: unknown) => {
          throw new AspenError("unsupported", "SQL needs the package better-sqlite3, which did not load", { cause });
        });
        queries ??= new sqlite.MemoryQueries();
        return queries.read(disk.contents, reading);
      },
    },
    close() {
      queries?.close();
      return closeMachine();
    },
  };
  return Object.assign(machine, added);
}
