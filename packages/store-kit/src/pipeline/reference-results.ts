import type { KeyValueStore } from "@aspenjs/kv";
import { withDetails } from "./call.ts";
import type { Keyspace } from "./keyspace.ts";
import { PlainPipeline } from "./pipeline.ts";

/**
 * Returns methods whose results have only the references to large values. The keyspace of a client has such methods. An
 * application's wrapper calls the client's public store instead, which must be asked for references. Otherwise a job whose
 * content is lost would fail the transaction that claims it, and could never be made dead.
 */
export function referenceResults({ store, pipeline }: Keyspace): Pick<KeyValueStore, "write" | "scan" | "watch"> {
  if (!(pipeline instanceof PlainPipeline)) return store;
  return {
    write: (command, options) =>
      store.write(command, command.kind === "transaction" ? withDetails(options, { omitsLargeValues: true }) : options),
    scan: (request, options) => store.scan({ ...request, omitLargeValues: true }, options),
    watch: (request, options) => store.watch({ ...request, omitLargeValues: true }, options),
  };
}
