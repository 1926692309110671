import { coordinationPrefixOf } from "@aspenjs/coordination/internal";
import type { KeyValueStore } from "@aspenjs/kv";
import { CoordinationReader } from "@aspenjs/prometheus/internal";
import { decodeClientTicket } from "@aspenjs/protocol";
import { createSystemClock } from "@aspenjs/runtime/system";
import type { ConnectOptions, Host } from "../../terminal/host.ts";

interface ReaderOptions extends ConnectOptions {
  /** The key prefix of queues and locks. By default it is derived from the key prefixes of the ticket. */
  readonly prefix: string | undefined;
  readonly note: (text: string) => void;
}

/** Returns a reader of queues and locks that connects again for each reading. */
export function createCoordinationReader(host: Host, { prefix, note, ...options }: ReaderOptions): CoordinationReader {
  const outcome = decodeClientTicket(options.ticket.trim());
  return new CoordinationReader({
    clock: { ...createSystemClock(), nowMs: () => host.nowMs() },
    async connect() {
      const client = await host.connect(options);
      // The listing functions handle large values themselves, so they take the plain store type, without its checks.
      return { store: client.store as unknown as KeyValueStore, close: () => client.close() };
    },
    prefix: prefix ?? coordinationPrefixOf(outcome.kind === "accepted" ? outcome.ticket.keyPrefixes : []),
    note,
  });
}
