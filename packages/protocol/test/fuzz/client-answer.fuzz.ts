import { DecodeError } from "@aspenjs/codec";
import { bytesOfHex, defineTarget, throwing } from "@aspenjs/fuzz";
import * as fc from "fast-check";
import { decodeClientAnswer, encodeClientAnswer, protocolLimits } from "../../src/index.ts";
import { operationOf, REQUEST_KINDS } from "../../src/operations/operation-table.ts";
import { commandResult } from "../values/command-values.ts";
import { documentAnswers } from "../values/document-values.ts";
import {
  blobAnswers,
  clusterState,
  getLeaseResult,
  getMultiResult,
  getResult,
  termAnswer,
  witnessedResult,
  leaseStatus,
  listLeasesResult,
  nodeMetrics,
  nodeActivity,
  nodeObservation,
  queryResult,
  registeredNodes,
  scanResult,
  secretRotationStatus,
} from "../values/message-values.ts";

interface Answered {
  readonly kind: (typeof REQUEST_KINDS)[number];
  readonly answer: unknown;
}

/** The position of the kind in the bytes: after the head of the row and the version. */
const KIND_AT = 2;
/** Numbers from 24 have a byte of their own after this head. */
const ONE_BYTE_FOLLOWS = 0x18;

function kindIn(bytes: Uint8Array): Answered["kind"] {
  const head = bytes[KIND_AT] ?? 0;
  const position = head === ONE_BYTE_FOLLOWS ? bytes[KIND_AT + 1] : head;
  return REQUEST_KINDS.find((kind) => operationOf(kind).tag === position) ?? "hello";
}

function encode({ kind, answer }: Answered): Uint8Array {
  const write = encodeClientAnswer as (kind: string, answer: unknown) => Uint8Array;
  return write(kind, answer);
}

function answers(kind: Answered["kind"], answer: fc.Arbitrary<unknown>): fc.Arbitrary<Answered> {
  return answer.map((value) => ({ kind, answer: value }));
}

export const target = defineTarget<Answered>({
  name: "protocol/client-answer",
  decodes: "answers to clients, by the kind of the request",
  covers: [
    "decodeClientAnswer",
    "decodeScanAnswer",
    "readClusterId",
    "readLeaseStatus",
    "readLegalMembership",
    "readRegisteredNodes",
    "readSqlTable",
  ],
  frameBytesMax: protocolLimits.clientAnswerBytesMax,
  amplification: { times: 4, reason: "a full page has more cells for its bytes than any other message" },
  seeds: () =>
    bytesOfHex(
      "860100626331010282830162703181622f61830262703280",
      "860100f601f680",
      "8301018200830007f6",
      "8301018103",
      "83010219012c",
      "8301038102",
      "86010400090886616b4105030902f6",
      "860104020908f6",
      // Version 2: a get, a scan and a write, with entries that expire.
      "88020400090888616b4105030902f61903e81907d01905dc07",
      "8b02050009088188616b4105030902f61903e81907d001f4f61905dc07",
      "850201820083040af61905dc00",
      "8901050009088186616b4105030902f601f5623031",
      "83010b03",
      "83010e820107",
      "83010f820181622f61",
      "83011063616263",
      "8601120009088286616b410503090219012cf6",
      "8301138319012c19ea6019e678",
      "83011818840119012c828402011905dc8438f91901f4030084030200f683021903e88182622f6101",
      "8801140009088319012c19ea6019e67802816161",
      "880114000908f601816161",
      "870115000908818319012c19ea6019e678f5",
      "87011600090882616161628601f6617881483fe0000000000000410581742d39323233333732303336383534373735383038",
    ),
  // Durations that lose precision as milliseconds; empty text; 1 and 0.5 as REAL.
  dictionary: bytesOfHex(
    "1b001f6809e6db9b37",
    "1b001ffffffffffffd",
    "60",
    "81483ff0000000000000",
    "81483fe0000000000000",
  ),
  values: fc.oneof(
    answers("write", commandResult),
    answers("get", getResult),
    answers("scan", scanResult),
    answers("getMulti", getMultiResult),
    answers("getWitnessed", witnessedResult),
    answers("getTerm", termAnswer),
    answers("getTime", fc.option(fc.nat(), { nil: undefined })),
    answers("keepLeaseAlive", leaseStatus),
    answers("setLifetime", fc.boolean()),
    answers(
      "writeBatch",
      fc.array(
        fc.oneof(fc.nat(), fc.record({ isError: fc.boolean(), bytes: fc.uint8Array() }, { noNullPrototype: true })),
      ),
    ),
    answers("getLease", getLeaseResult),
    answers("listLeases", listLeasesResult),
    answers("query", queryResult),
    answers("rotateSecret", secretRotationStatus),
    answers("currentState", clusterState),
    answers("getMetrics", nodeMetrics),
    answers("observeLinks", nodeObservation),
    answers("listNodes", registeredNodes),
    answers("activity", nodeActivity),
    answers("exchangeFeatures", blobAnswers.exchangeFeatures),
    answers("listBlobs", blobAnswers.listBlobs),
    answers("blobStatus", blobAnswers.blobStatus),
    answers("deleteBlob", blobAnswers.deleteBlob),
    answers("collectBlobs", blobAnswers.collectBlobs),
    answers("verifyBlobs", blobAnswers.verifyBlobs),
    answers("readDocument", documentAnswers.readDocument),
    answers("scanDocument", documentAnswers.scanDocument),
    answers("followDocument", documentAnswers.followDocument),
    answers("synchronizeDocument", documentAnswers.synchronizeDocument),
    answers("ensureDocument", documentAnswers.ensureDocument),
    answers("pageDocuments", documentAnswers.pageDocuments),
    answers("listHeldBack", documentAnswers.listHeldBack),
    answers("keyOrigin", documentAnswers.keyOrigin),
    answers("issueTicket", fc.string({ unit: "grapheme", maxLength: 20 })),
  ),
  decode: throwing((bytes) => {
    const kind = kindIn(bytes);
    return { kind, answer: decodeClientAnswer(kind, bytes) };
  }, DecodeError),
  encode: { form: "canonical", write: encode },
  canaries: [
    {
      name: "durations that milliseconds do not hold",
      file: "packages/protocol/src/fields/duration.ts",
      find: "row.integer(name, microsecondsMin, MICROSECONDS_MAX) /",
      replace: "row.integer(name, microsecondsMin) /",
    },
    {
      name: "cells after an answer",
      file: "packages/protocol/src/requests/client-answer.ts",
      find: "  row.end();\n  return answer;",
      replace: "  return answer;",
    },
    {
      name: "a membership that contradicts itself",
      file: "packages/protocol/src/nodes/cluster-state.ts",
      find: "  if (problem !== undefined) throw new DecodeError(problem);\n  return membership;",
      replace: "  if (problem !== undefined) throw new Error(problem);\n  return membership;",
    },
    {
      name: "cells after the status of a lease",
      file: "packages/protocol/src/fields/lease.ts",
      find: "  row.end();\n  return status;",
      replace: "  return status;",
    },
    {
      name: "empty keys of a lease",
      file: "packages/protocol/src/requests/read-answer.ts",
      find: 'row.list("keys", limits.scanLimitMax, readKey)',
      replace: 'row.list("keys", limits.scanLimitMax, (items) => items.text("key", limits.keyBytesMax))',
    },
    {
      name: "a row of a query that lacks cells",
      file: "packages/protocol/src/requests/sql-values.ts",
      find: "columns.length > 0 && cells.length % columns.length === 0",
      replace: "columns.length > 0",
    },
    {
      name: "a REAL in two forms",
      file: "packages/protocol/src/requests/sql-values.ts",
      find: "Number.isNaN(value) || Number.isSafeInteger(value)",
      replace: "Number.isNaN(value)",
    },
    {
      name: "cells after the observation of a peer",
      file: "packages/protocol/src/nodes/node-observation.ts",
      find: "    row.end();\n",
      replace: "",
    },
    {
      name: "cells behind a nested record",
      file: "packages/protocol/src/operations/field.ts",
      find: "    row.end();\n",
      replace: "",
    },
  ],
});
