/** Bugs to plant into the handling of write batches, from the client through the log to its subscribers. */
import type { Canary } from "@aspenjs/canary";

const BATCHER = "packages/cluster/src/core/replication/write-batcher.ts";
const REPLICA = "packages/state-machine/src/replica-state.ts";

export const BATCH_CANARIES: readonly (Canary & { readonly why: string })[] = [
  {
    name: "batch-applied-in-reverse",
    why: "the writes of a batch take effect from the last to the first",
    file: REPLICA,
    find: "payload.commands.map((command) => this.#applyCommand(index, command, table))",
    replace: "payload.commands.toReversed().map((command) => this.#applyCommand(index, command, table)).toReversed()",
  },
  {
    name: "batch-skips-the-session",
    why: "the session does not learn of a write in a batch, so a retry takes effect again",
    file: REPLICA,
    find: "this.#applyCommand(index, command, table))",
    replace: "this.#applyCommand(index, { ...command, command: { ...command.command, session: undefined } }, table))",
  },
  {
    name: "batch-results-in-reverse",
    why: "a write gets the result of another write of its batch",
    file: BATCHER,
    find: "const { results } = batch;",
    replace: "const results = batch.results.toReversed();",
  },
  {
    name: "batch-fails-with-one-write",
    why: "all writes of a batch get the refusal of one of them, although they took effect",
    file: BATCHER,
    find: "const { results } = batch;",
    replace:
      'const results = batch.results.map((result) => batch.results.find(({ kind }) => kind === "refused") ?? result);',
  },
  {
    name: "lost-batch-called-refused",
    why: "a client reports that the writes of a batch were not applied when only its answer was lost",
    file: "packages/client/src/writes/write-batches.ts",
    find: 'else this.#listener.onFailed(write, { endpoint, failure: { kind: "failed", error: result } });',
    replace:
      'else write.call.fail(new AspenError(result.code, result.message, { details: { outcome: "not_applied" } }));',
  },
  {
    name: "retry-overtakes-a-write",
    why: "a repeated write overtakes an earlier write to its key",
    file: "packages/client/src/pipeline/call-pipeline.ts",
    find: ": this.#keySets.ofWrite(command);",
    replace: ": { keys: [] };",
  },
  {
    name: "subscriber-misses-a-write",
    why: "a subscriber of the log gets only the first writes of a batch",
    file: "packages/cluster/src/features/streams/log/log-filter.ts",
    find: "commandsOfEntry(payload.command).map(",
    replace: "commandsOfEntry(payload.command).slice(0, 3).map(",
  },
];
