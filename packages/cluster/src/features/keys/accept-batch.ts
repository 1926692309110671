/**
 * Checks the writes of one request, and proposes them in their order. Each succeeds or fails alone. Most writes need
 * only checks that take no time. Neighbouring writes of that kind go into the log as one group, with the bytes in which
 * they have arrived.
 */
import { mustDecode } from "@aspenjs/codec/internal";
import { assertWriteCommand, keySetOfWrite } from "@aspenjs/kv/internal";
import { decodeBatchItems, type BatchItem } from "@aspenjs/protocol/internal";
import { writtenBlobs } from "../../clients/written-blobs.ts";
import { batchWeightOf } from "../../core/replication/batch-weight.ts";
import { failed, fitsBatch, type WriteOutcome } from "../../core/replication/write-batcher.ts";
import { assertInScope } from "../../core/tickets/key-scope.ts";
import type { ShownTicket } from "../../core/tickets/ticket-checker.ts";
import { acceptWrite, lacksLevel, type IncomingWrite, type WriteDeps } from "./accept-write.ts";

type Outcomes = readonly WriteOutcome[];

/**
 * Checks and proposes the writes of a batch.
 * @param items the encoded writes, as in `log-batch.ts` of the protocol
 * @throws AspenError `invalid_request` if they cannot be read
 */
export async function acceptBatch(deps: WriteDeps, items: Uint8Array, ticket: ShownTicket): Promise<Outcomes> {
  return ([] as WriteOutcome[]).concat(...(await Promise.all(proposeAll(deps, items, ticket))));
}

/**
 * This function awaits nothing, so that the decoded writes become garbage at once. If they lived until their commit, V8
 * would begin to allocate all decoded writes in its old generation, which only a full collection empties.
 */
function proposeAll(deps: WriteDeps, items: Uint8Array, ticket: ShownTicket): Promise<Outcomes>[] {
  const writes = mustDecode(decodeBatchItems, items, "invalid_request", (why) => `not a batch of writes: ${why}`);
  // Writes under a ticket with key prefixes cannot go into the log as encoded, because their session and lease numbers
  // must be translated first. A closed fence lets only some writes pass.
  const mayGroup = ticket.keyPrefixes.length === 0 && !deps.fence.isClosed;
  const outcomes: Promise<Outcomes>[] = [];
  let group = { start: 0, end: 0, writeCount: 0, weight: 0 };
  const endGroup = (next: number): void => {
    const { start, end, writeCount, weight } = group;
    if (writeCount > 0) {
      outcomes.push(deps.state.proposeGroup({ kind: "items", bytes: items.subarray(start, end), writeCount, weight }));
    }
    group = { start: next, end: next, writeCount: 0, weight: 0 };
  };
  for (const write of writes) {
    const weight = batchWeightOf(write.command);
    if (!fitsBatch(group.weight + weight, write.end - group.start)) endGroup(group.end);
    const fits = mayGroup && fitsBatch(weight, write.end - group.start);
    try {
      if (fits && admitAtOnce(deps, write)) {
        group.end = write.end;
        group.writeCount += 1;
        group.weight += weight;
      } else {
        endGroup(write.end);
        const cells = items.subarray(write.start, write.end);
        outcomes.push(acceptOne(deps, { ...write, cells, ticket, mayShareEntry: true }));
      }
    } catch (error) {
      endGroup(write.end);
      outcomes.push(Promise.resolve([failed(error)]));
    }
  }
  endGroup(items.byteLength);
  return outcomes;
}

/**
 * Runs the checks of `acceptWrite` synchronously.
 * @returns `false` if the write references blobs or may need a higher write level, whose checks are asynchronous
 * @throws AspenError
 */
function admitAtOnce({ state, space, sweeper }: WriteDeps, { command, start, end }: BatchItem): boolean {
  assertWriteCommand(command);
  if (writtenBlobs(command) !== undefined || lacksLevel(state, command)) return false;
  space?.admitWrite(command, end - start);
  sweeper.noteWrite(command);
  return true;
}

/** Checks and proposes a write that cannot be grouped with its neighbours. @throws AspenError */
function acceptOne(deps: WriteDeps, write: IncomingWrite): Promise<Outcomes> {
  assertInScope(write.ticket.keyPrefixes, keySetOfWrite(write.command));
  return acceptWrite(deps, write).then(
    (result) => [result],
    (error: unknown) => [failed(error)],
  );
}
