/**
 * Messages between admitted nodes over `/aspen/cluster/1`, outside consensus: rows `[version, kind, ...fields]`. A
 * response repeats the kind of its message. SPEC.md, section 6.
 */
import { assert } from "@aspenjs/runtime/internal";
import { DecodeError, decodeRow, encodeRow, type Row, type RowReader } from "@aspenjs/codec";
import { protocolLimits } from "../limits.ts";
import { exchangeTable, type AnswersByKind, type Exchange, type RequestsByKind } from "../operations/exchange.ts";
import { PEER_EXCHANGES } from "./peer-exchanges.ts";

type MessageByKind = RequestsByKind<typeof PEER_EXCHANGES>;
type AnswerByKind = AnswersByKind<typeof PEER_EXCHANGES>;

export type ClusterMessageKind = keyof MessageByKind;
export type ClusterMessage = MessageByKind[ClusterMessageKind];
export type ClusterMessageAnswerOf<Message extends ClusterMessage> = AnswerByKind[Message["kind"]];

export type PrepareInitMessage = MessageByKind["prepareInit"];
export type JoinAsLearnerMessage = MessageByKind["joinAsLearner"];
export type ReportMessage = MessageByKind["report"];
export type TryAddressesMessage = MessageByKind["tryAddresses"];
export type NodeDescription = AnswerByKind["describe"];

const VERSION = 1;
const TABLE = exchangeTable(PEER_EXCHANGES, { tags: [19], advice: "this node is too old for the cluster" });

const exchangeOf = TABLE.find as <Kind extends ClusterMessageKind>(
  kind: Kind,
) => Exchange<MessageByKind[Kind], AnswerByKind[Kind]>;

export function encodeClusterMessage(message: ClusterMessage): Uint8Array {
  const { tag, request } = exchangeOf(message.kind);
  return encoded(tag, request.cells(message));
}

/** @throws DecodeError on anything that `encodeClusterMessage` does not write */
export function decodeClusterMessage(bytes: Uint8Array): ClusterMessage {
  const { row, kind } = open(bytes);
  const message = exchangeOf(kind).request.read(row, "message");
  row.end();
  return message;
}

export function encodeClusterMessageAnswer<Kind extends ClusterMessageKind>(
  kind: Kind,
  answer: AnswerByKind[Kind],
): Uint8Array {
  const exchange = exchangeOf(kind);
  return encoded(exchange.tag, exchange.answer.cells(answer));
}

/** The response to a message of this kind. @throws DecodeError on anything that the encoder does not write */
export function decodeClusterMessageAnswer<Kind extends ClusterMessageKind>(
  kind: Kind,
  bytes: Uint8Array,
): AnswerByKind[Kind] {
  const { row, kind: answered } = open(bytes);
  if (answered !== kind) throw new DecodeError(`an answer to ${answered}, not to ${kind}`);
  const answer = exchangeOf(kind).answer.read(row, "answer");
  row.end();
  return answer;
}

function encoded(tag: number, cells: Row): Uint8Array {
  const bytes = encodeRow([VERSION, tag, ...cells]);
  assert(bytes.byteLength <= protocolLimits.clusterMessageBytesMax, "an encoded message fits its bound");
  return bytes;
}

function open(bytes: Uint8Array): { readonly row: RowReader; readonly kind: ClusterMessageKind } {
  const row = decodeRow(bytes, protocolLimits.clusterMessageBytesMax);
  row.integer("version", VERSION, VERSION);
  return { row, kind: TABLE.readKind(row) };
}
