/**
 * A linearizable read in one round trip. The client asks the leader for the entry, and other voters (the witnesses) for their
 * term at the same time ("Reads with witnesses" in SPEC.md).
 */
import { assert, limits, type GetResult, type NodeId, type PeerId, type Term } from "@aspenjs/api";
import { emptyMessage, type MessageCodec } from "../fields/message-codec.ts";
import { readPeerId } from "../fields/node-identity.ts";
import { integerCell } from "../fields/scalars.ts";
import { READ_ANSWER_CODECS } from "./read-answer.ts";

/** The feature of nodes that answer `getWitnessed` and `getTerm`. */
export const WITNESSED_READS = "witnessedReads";

export interface GetWitnessedRequest {
  readonly kind: "getWitnessed";
  readonly key: string;
  /** The peers that the client asks for their term. */
  readonly witnesses: readonly PeerId[];
}

export interface GetTermRequest {
  readonly kind: "getTerm";
}

export interface GetWitnessedAnswer extends GetResult {
  /** The term that the witnesses must confirm. `undefined` when the node has confirmed the read with a quorum itself. */
  readonly term: Term | undefined;
}

export interface TermAnswer {
  readonly term: Term;
  /** The leader of this term, if the node knows it. */
  readonly leader: NodeId | undefined;
}

export interface WitnessRequestByKind {
  readonly getWitnessed: GetWitnessedRequest;
  readonly getTerm: GetTermRequest;
}

export interface WitnessAnswerByKind {
  readonly getWitnessed: GetWitnessedAnswer;
  readonly getTerm: TermAnswer;
}

export const WITNESS_REQUEST_CODECS: {
  readonly [Kind in keyof WitnessRequestByKind]: MessageCodec<WitnessRequestByKind[Kind]>;
} = {
  getWitnessed: {
    cells: ({ key, witnesses }) => {
      assert(witnesses.length <= limits.peersMax, "the witnesses of a read fit their bound");
      return [key, witnesses];
    },
    read: (row) => ({
      kind: "getWitnessed",
      key: row.text("key", limits.keyBytesMax),
      witnesses: row.list("witnesses", limits.peersMax, readPeerId),
    }),
  },
  getTerm: emptyMessage({ kind: "getTerm" }),
};

export const WITNESS_ANSWER_CODECS: {
  readonly [Kind in keyof WitnessAnswerByKind]: MessageCodec<WitnessAnswerByKind[Kind]>;
} = {
  getWitnessed: {
    cells: (answer) => [
      answer.term === undefined ? null : integerCell("a term", answer.term),
      ...READ_ANSWER_CODECS.get.cells(answer),
    ],
    read: (row) => ({
      term: row.optional((cells) => cells.integer("term")),
      ...READ_ANSWER_CODECS.get.read(row),
    }),
  },
  getTerm: {
    cells: ({ term, leader }) => [integerCell("a term", term), leader ?? null],
    read: (row) => ({ term: row.integer("term"), leader: row.optional((cells) => cells.integer("leader", 1)) }),
  },
};
