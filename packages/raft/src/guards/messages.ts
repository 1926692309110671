import { anInteger, someBytes } from "@aspenjs/runtime/internal";
import { ROUND_MAX } from "../wire/promise-flag.ts";
import type { AppendOutcome, Message } from "../core/message.ts";
import * as codec from "../wire/message-codec.ts";
import { assertConsecutive, entry, flag, integer, logId } from "./log-values.ts";
import { checked, listOf, maybe, unionOf } from "./take.ts";

const term = integer;
const ofRound = { term, round: checked(anInteger({ max: ROUND_MAX })), isPromiseWanted: maybe(flag) };
const outcome = unionOf<AppendOutcome>({
  matched: { index: integer },
  conflict: { previousIndex: integer, hint: logId },
});
const entries = listOf(entry, codec.messageLimits.entriesMax);
const anyMessage = unionOf<Message>({
  preVoteRequest: { term, campaign: integer, last: logId },
  preVoteResponse: { term, campaign: integer, isGranted: flag },
  voteRequest: { term, last: logId, isTransfer: flag },
  voteResponse: { term, isGranted: flag },
  appendRequest: { ...ofRound, sequence: integer, previous: logId, entries, committed: integer },
  appendResponse: { ...ofRound, sequence: integer, promisedMs: maybe(integer), outcome },
  heartbeatRequest: { ...ofRound, committed: integer },
  heartbeatResponse: { ...ofRound, promisedMs: maybe(integer) },
  timeoutNowRequest: { term },
  readIndexRequest: { term, requestId: integer },
  readIndexResponse: { term, requestId: integer, readIndex: maybe(integer) },
});
const SOME_BYTES = someBytes();
const DECODABLE_BYTES = someBytes({ bytesMax: codec.messageLimits.bytesMax });

export function takeMessage(value: unknown, name: string): Message {
  const message = anyMessage(value, name);
  if (message.kind === "appendRequest") {
    assertConsecutive(message.entries, { term: 0, index: message.previous.index }, message.term);
  }
  return message;
}

/**
 * Encodes a message of the core for sending to another node.
 * @throws AspenError `invalid_request`, `value_too_large`, `batch_too_large`
 */
export function encodeMessage(message: Message): Uint8Array {
  const bytes = codec.encodeMessage(takeMessage(message, "message"));
  DECODABLE_BYTES(bytes, "message");
  return bytes;
}

/**
 * Reads a message that another node has sent.
 * @param sharesBytes the commands of entries are views of the given bytes, which must not change; by default they are
 * copies
 * @throws DecodeError if the bytes are no message
 * @throws AspenError `invalid_request` if an argument has another type
 */
export function decodeMessage(bytes: Uint8Array, sharesBytes = false): Message {
  SOME_BYTES(bytes, "bytes");
  return codec.decodeMessage(bytes, flag(sharesBytes, "sharesBytes"));
}
