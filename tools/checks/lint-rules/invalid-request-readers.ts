/**
 * The files outside `migrations` that may test an error for the code `invalid_request`, each with its reason. None takes the
 * code as the sign of an old peer: `isUnknownRequest` answers that question.
 */
export const INVALID_REQUEST_READERS: Readonly<Record<string, string>> = {
  "apps/cli/src/commands/coordination/queue/work.ts": "lists the errors after which a worker keeps running",
  "apps/cli/src/commands/kv/transfer/run-import.ts": "recognizes a malformed line of a local file",
  "apps/cli/src/error-message.ts": "lists the errors that a wrong ticket can cause",
  "apps/cli/src/exit-code.ts": "chooses the exit code for wrong usage",
  "apps/node/src/node-options.ts": "reports a wrong setting",
  "apps/node/src/program.ts": "chooses the exit code for wrong usage",
  "packages/adapters/src/nestjs/processor-worker.ts": "adds an example to the error of a wrong option",
  "packages/adapters/src/nestjs/queues.ts": "adds an example to the error of a wrong option",
  "packages/blobs/src/transfer/blob-server.ts": "chooses the local errors that a peer may see",
  "packages/client/src/blobs/value-streams.ts": "lists the errors that every other node would repeat",
  "packages/cluster/src/tasks/retry-log.ts": "lists the errors that are logged as warnings",
  "packages/coordination/src/locks/election.ts": "leaves the rejection of a wrong call unhandled, so that it is seen",
  "packages/data-directory/src/backups/read-destination.ts": "recognizes bytes that are no backup",
  "packages/data-directory/src/fs/directory/private-file.ts": "reports a file that cannot be parsed as damaged",
  "packages/discovery/src/testing/discovery-cases.ts": "expects that a wrong address is rejected",
  "packages/docs-crdt/src/sync/document-server.ts": "chooses the local errors that a peer may see",
  "packages/embedded/src/documents/running-sync.ts": "lists the errors that a quick retry would repeat",
  "packages/log-store/src/testing/cases/log-assertions.ts": "expects that a wrong call is rejected",
  "packages/protocol/src/secrets/secret-option.ts": "recognizes a text that is not an encoded secret",
  "packages/queue/src/queue-parts.ts": "adds advice to the error of a wrong option",
  "packages/queue/src/schedules/scheduler.ts": "keeps one invalid schedule from stopping the others",
  "packages/runtime/src/errors/error-code.ts": "defines the codes",
};
