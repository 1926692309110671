/** Random requests, responses and messages between nodes, within the bounds of the wire. */
import {
  limits,
  type GetLeaseResult,
  type GetMultiResult,
  type LeaseStatus,
  type ListLeasesResult,
  type NodeActivity,
  type NodeObservation,
  type OwnReach,
  type RegisteredNode,
  type ScanResult,
  type SqlCell,
  type SqlQueryResult,
} from "@aspenjs/kv";
import {
  BLOB_STATES,
  CLOCK_STANDINGS,
  PEER_CONTACTS,
  READ_CONSISTENCIES,
  REGISTERED_STATUSES,
} from "@aspenjs/kv/internal";
import type { ClusterState, NodeMetrics } from "@aspenjs/ports";
import { NODE_ROLES } from "@aspenjs/ports/internal";
import { utf8ByteLength } from "@aspenjs/runtime/internal";
import * as fc from "fast-check";
import {
  ClusterSecret,
  protocolLimits,
  type ClientRequest,
  type RequestKind,
  type SecretRotation,
  type SecretRotationStatus,
} from "../../src/index.ts";
import { TICKET_ACCESSES } from "../../src/tickets/client-ticket.ts";
import type { ReportMessage, TryAddressesMessage } from "../../src/nodes/cluster-message.ts";
import type { RequestByKind } from "../../src/operations/operation-table.ts";
import { ROTATION_STEPS } from "../../src/secrets/secret-rotation.ts";
import { keyRange, keyValueEntry, sessionReference, writeCommand } from "./command-values.ts";
import { documentRequests } from "./document-values.ts";

const plain = { noNullPrototype: true } as const;
/** A grapheme may have dozens of bytes; the shortest bound of a text is that of a release. */
const text = fc
  .string({ unit: "grapheme", maxLength: 20 })
  .filter((value) => utf8ByteLength(value) <= protocolLimits.releaseBytesMax);
const key = fc.string({ unit: "grapheme", minLength: 1, maxLength: 20 });
const value = fc.uint8Array({ maxLength: 40 });
const integer = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER });
const optionalInteger = fc.option(integer, { nil: undefined });
const consistency = fc.constantFrom(...READ_CONSISTENCIES);
/** Durations that were measured in whole microseconds. */
const milliseconds = fc.nat().map((microseconds) => microseconds / 1_000);
const optionalMilliseconds = fc.option(milliseconds, { nil: undefined });

const logId = fc.record({ term: fc.maxSafeNat(), index: fc.maxSafeNat() }, plain);
const addresses = fc.array(text, { maxLength: 4 });
export const nodeRecord = fc.record({ nodeId: integer, peerId: text, addresses }, plain);

const optionalEntry = fc.option(keyValueEntry, { nil: undefined });
const label = { consistency, appliedIndex: fc.maxSafeNat(), revision: fc.maxSafeNat() };

export const clusterState: fc.Arbitrary<ClusterState> = fc
  .record({
    clusterId: text,
    term: fc.maxSafeNat(),
    leader: optionalInteger,
    membershipLogId: logId,
    ids: fc.uniqueArray(integer, { minLength: 1, maxLength: 6 }).map((ids) => ids.sort((left, right) => left - right)),
    voterCount: fc.integer({ min: 1, max: 6 }),
    addresses,
  })
  .map(({ ids, voterCount, addresses: nodeAddresses, ...state }) => ({
    ...state,
    membership: {
      voters: ids.slice(0, voterCount),
      outgoingVoters: ids.slice(0, 1),
      learners: ids.slice(voterCount),
      nodes: ids.map((nodeId) => ({ nodeId, peerId: `peer-${nodeId}`, addresses: nodeAddresses })),
    },
  }));

const latency = fc.record({ count: fc.nat(), p50Ms: milliseconds, p99Ms: milliseconds, maxMs: milliseconds }, plain);

export const nodeMetrics: fc.Arbitrary<NodeMetrics> = fc.record(
  {
    nodeId: integer,
    role: fc.constantFrom(...NODE_ROLES),
    term: fc.maxSafeNat(),
    vote: optionalInteger,
    leader: optionalInteger,
    lastLogId: logId,
    committedIndex: fc.maxSafeNat(),
    appliedIndex: fc.maxSafeNat(),
    snapshotLogId: logId,
    purgedLogId: logId,
    peers: fc.array(
      fc.record(
        {
          nodeId: integer,
          matchIndex: fc.maxSafeNat(),
          replication: fc.constantFrom("probe" as const, "replicate" as const, "snapshot" as const),
          lastContactMs: optionalMilliseconds,
        },
        plain,
      ),
      { maxLength: 3 },
    ),
    quorumAckAgeMs: optionalMilliseconds,
    proposalsInFlight: fc.nat(),
    readsWaiting: fc.nat(),
    applyLatency: latency,
    logWriteLatency: latency,
  },
  plain,
);

const peerClock = fc.record(
  {
    offsetMs: fc.integer().map((microseconds) => microseconds / 1_000),
    roundTripMs: milliseconds,
    exchanges: fc.nat(),
    standing: fc.constantFrom(...CLOCK_STANDINGS),
  },
  plain,
);

const contact = fc.constantFrom(...PEER_CONTACTS);

const ownReach: fc.Arbitrary<OwnReach> = fc.record(
  {
    nodeId: integer,
    ageMs: milliseconds,
    addresses: fc.array(fc.record({ address: text, contact }, plain), { maxLength: 3 }),
  },
  plain,
);

export const nodeObservation: fc.Arbitrary<NodeObservation> = fc.record(
  {
    nodeId: integer,
    diskAvailableBytes: fc.option(fc.maxSafeNat(), { nil: undefined }),
    peers: fc.array(
      fc.record(
        {
          nodeId: integer,
          contact,
          contactAgeMs: milliseconds,
          clock: fc.option(peerClock, { nil: undefined }),
        },
        plain,
      ),
      { maxLength: 3 },
    ),
    reach: fc.option(ownReach, { nil: undefined }),
  },
  plain,
);

export const nodeActivity: fc.Arbitrary<NodeActivity> = fc.record(
  {
    nodeId: integer,
    uptimeMs: milliseconds,
    memoryBytes: fc.option(fc.maxSafeNat(), { nil: undefined }),
    writes: latency,
    reads: latency,
    watchCount: integer,
    leaderChanges: fc.array(fc.record({ term: integer, leader: optionalInteger, ageMs: milliseconds }, plain), {
      maxLength: 3,
    }),
  },
  plain,
);

const nodeSoftware = fc.record({ release: text, dataVersion: integer }, plain);

export const registeredNodes: fc.Arbitrary<readonly RegisteredNode[]> = fc
  .uniqueArray(
    fc.record(
      {
        nodeId: integer,
        peerId: text,
        addresses,
        status: fc.constantFrom(...REGISTERED_STATUSES),
        software: fc.option(nodeSoftware, { nil: undefined }),
        lastSeenWallMs: fc.option(fc.maxSafeNat(), { nil: undefined }),
      },
      plain,
    ),
    { maxLength: 4, selector: ({ nodeId }) => nodeId },
  )
  .map((nodes) => nodes.toSorted((left, right) => left.nodeId - right.nodeId));

export const report: fc.Arbitrary<ReportMessage> = fc.record(
  { kind: fc.constant("report" as const), addresses, software: nodeSoftware, isStopping: fc.boolean() },
  plain,
);

export const tryAddresses: fc.Arbitrary<TryAddressesMessage> = fc.record(
  { kind: fc.constant("tryAddresses" as const), addresses },
  plain,
);

export const getResult = fc.record({ ...label, entry: optionalEntry }, plain);

export const witnessedResult = fc.record(
  { term: fc.option(fc.maxSafeNat(), { nil: undefined }), ...label, entry: optionalEntry },
  plain,
);

export const termAnswer = fc.record({ term: fc.maxSafeNat(), leader: fc.option(integer, { nil: undefined }) }, plain);

export const scanResult: fc.Arbitrary<ScanResult> = fc
  .record(
    {
      ...label,
      entries: fc.array(keyValueEntry, { maxLength: 4 }),
      count: fc.nat(),
      isTruncated: fc.boolean(),
      continuation: text,
    },
    plain,
  )
  .map(({ continuation, ...page }) => (page.isTruncated ? { ...page, continuation } : page));

export const getMultiResult: fc.Arbitrary<GetMultiResult> = fc.record(
  { ...label, entries: fc.array(optionalEntry, { maxLength: 4 }) },
  plain,
);

export const leaseStatus: fc.Arbitrary<LeaseStatus> = fc.record(
  {
    leaseId: integer,
    ttlMs: fc.integer({ min: limits.leaseTtlMsMin, max: limits.leaseTtlMsMax }),
    remainingMs: fc.maxSafeNat(),
  },
  plain,
);

export const getLeaseResult: fc.Arbitrary<GetLeaseResult> = fc.record(
  {
    ...label,
    lease: fc.option(leaseStatus, { nil: undefined }),
    keyCount: fc.maxSafeNat(),
    keys: fc.array(key, { maxLength: 4 }),
  },
  plain,
);

export const listLeasesResult: fc.Arbitrary<ListLeasesResult> = fc.record(
  { ...label, leases: fc.array(leaseStatus, { maxLength: 4 }), isTruncated: fc.boolean() },
  plain,
);

const sqlValue: fc.Arbitrary<SqlCell> = fc.oneof(
  fc.constant(null),
  fc.maxSafeInteger(),
  fc.bigInt({ min: 2n ** 53n, max: 2n ** 63n - 1n }),
  fc.bigInt({ min: -(2n ** 63n), max: -(2n ** 53n) }),
  fc.double({ noNaN: true }).filter((number) => !Number.isSafeInteger(number)),
  fc.string({ unit: "grapheme", maxLength: 20 }),
  fc.uint8Array({ maxLength: 20 }),
);

export const queryResult: fc.Arbitrary<SqlQueryResult> = fc.integer({ min: 1, max: 4 }).chain((width) =>
  fc.record(
    {
      ...label,
      columns: fc.array(fc.string({ unit: "grapheme", maxLength: 10 }), { minLength: width, maxLength: width }),
      rows: fc.array(fc.array(sqlValue, { minLength: width, maxLength: width }), { maxLength: 5 }),
    },
    plain,
  ),
);

export const clusterSecret = fc
  .uint8Array({ minLength: 32, maxLength: 40 })
  .map((bytes) => ClusterSecret.fromBytes(bytes));

const secretName = fc.uint8Array({ minLength: 16, maxLength: 16 }).map((name) => Buffer.from(name).toString("hex"));
const nodeIds = fc.uniqueArray(integer, { maxLength: 4 }).map((ids) => ids.toSorted((left, right) => left - right));
const settledSecret = { current: secretName, retired: fc.array(secretName, { maxLength: 3 }) };

export const secretRotation: fc.Arbitrary<SecretRotation> = fc.oneof(
  fc.record({ phase: fc.constant("settled" as const), ...settledSecret }, plain),
  fc.record(
    {
      phase: fc.constantFrom("offered" as const, "shared" as const),
      ...settledSecret,
      next: secretName,
      holders: nodeIds,
    },
    plain,
  ),
);

export const secretRotationStatus: fc.Arbitrary<SecretRotationStatus> = fc.record(
  { rotation: secretRotation, missing: nodeIds },
  plain,
);

const pageLimit = fc.nat({ max: limits.scanLimitMax });

export const blobHash = fc
  .uint8Array({ minLength: 32, maxLength: 32 })
  .map((bytes) => Buffer.from(bytes).toString("hex"));
const blobSize = fc.nat({ max: limits.blobBytesMax });
export const valueBlob = fc.record({ hash: blobHash, byteLength: blobSize }, plain);
const blobState = fc.constantFrom(...BLOB_STATES);
const features = fc.array(text, { maxLength: 4 });
const collection = { removedBlobs: fc.maxSafeNat(), removedBytes: fc.maxSafeNat(), keptBlobs: fc.maxSafeNat() };
export const memberCollection = fc.record(collection, plain);
export const blobVerification = fc.record(
  {
    isRunning: fc.boolean(),
    verifiedBytes: fc.maxSafeNat(),
    totalBytes: fc.maxSafeNat(),
    damagedBlobs: fc.maxSafeNat(),
  },
  plain,
);
export const ticketId = fc
  .uint8Array({ minLength: 16, maxLength: 16 })
  .map((bytes) => Buffer.from(bytes).toString("hex"));

export const blobAnswers = {
  exchangeFeatures: fc.record({ features, inlineValueBytesMax: fc.nat({ max: limits.valueBytesMax }) }, plain),
  listBlobs: fc.record(
    {
      blobs: fc.array(
        fc.record({ hash: blobHash, byteLength: blobSize, keyCount: fc.maxSafeNat(), state: blobState }, plain),
        { maxLength: 3 },
      ),
      isTruncated: fc.boolean(),
    },
    plain,
  ),
  blobStatus: fc.option(
    fc.record(
      {
        hash: blobHash,
        byteLength: blobSize,
        keyCount: fc.maxSafeNat(),
        copies: fc.array(fc.record({ nodeId: integer, state: fc.option(blobState, { nil: undefined }) }, plain), {
          maxLength: 3,
        }),
      },
      plain,
    ),
    { nil: undefined },
  ),
  deleteBlob: fc.nat({ max: limits.peersMax }),
  collectBlobs: fc.array(fc.record({ nodeId: integer, ...collection }, plain), { maxLength: 3 }),
  verifyBlobs: fc.array(
    fc.record({ nodeId: integer, verification: fc.option(blobVerification, { nil: undefined }) }, plain),
    { maxLength: 3 },
  ),
};

const requestByKind: { readonly [Kind in RequestKind]: fc.Arbitrary<Omit<RequestByKind[Kind], "kind">> } = {
  ...documentRequests,
  hello: fc.record({ ticket: value }, plain),
  write: fc.oneof(
    fc.record({ command: writeCommand }, plain),
    fc.record({ session: sessionReference, command: writeCommand }, plain),
  ),
  openSession: fc.constant({}),
  closeSession: fc.record({ session: sessionReference }, plain),
  get: fc.record({ key, consistency }, plain),
  getWitnessed: fc.record(
    { key, witnesses: fc.array(fc.stringMatching(/^[a-zA-Z0-9]{1,52}$/), { maxLength: 3 }) },
    plain,
  ),
  getTerm: fc.constant({}),
  getTime: fc.constant({}),
  scan: fc.record(
    {
      range: keyRange,
      limit: pageLimit,
      reverse: fc.boolean(),
      keysOnly: fc.boolean(),
      consistency,
      continuation: fc.option(text, { nil: undefined }),
    },
    plain,
  ),
  init: fc.record({ members: fc.array(nodeRecord, { maxLength: 4 }) }, plain),
  addLearner: fc.record({ node: nodeRecord, waitForCatchUp: fc.boolean() }, plain),
  promoteLearner: fc.record({ nodeId: integer, replace: optionalInteger, force: fc.boolean() }, plain),
  changeMembership: fc.record(
    { voters: fc.array(integer, { maxLength: 5 }), retainRemovedAsLearners: fc.boolean() },
    plain,
  ),
  removeNode: fc.record({ nodeId: integer }, plain),
  transferLeadership: fc.record({ nodeId: optionalInteger }, plain),
  currentState: fc.constant({}),
  getMetrics: fc.constant({}),
  triggerSnapshot: fc.constant({}),
  getLeader: fc.constant({}),
  issueTicket: fc.record(
    {
      access: fc.constantFrom(...TICKET_ACCESSES),
      keyPrefixes: fc.array(text, { maxLength: 4 }),
      ttlMs: fc.option(fc.integer({ min: 1, max: 86_400_000 }), { nil: undefined }),
    },
    plain,
  ),
  joinTicket: fc.constant({}),
  checkState: fc.constant({}),
  checkStateDetails: fc.constant({}),
  checkBackups: fc.constant({}),
  checkChanges: fc.constant({}),
  describeNode: fc.constant({}),
  resumeWrites: fc.constant({}),
  describeBackups: fc.constant({}),
  requestBackup: fc.record({ after: fc.option(fc.string({ maxLength: 20 }), { nil: undefined }) }, plain),
  observeLinks: fc.constant({}),
  exchangeFeatures: fc.record({ features }, plain),
  listBlobs: fc.record(
    {
      after: fc.option(blobHash, { nil: undefined }),
      limit: fc.integer({ min: 1, max: protocolLimits.listedBlobsMax }),
    },
    plain,
  ),
  blobStatus: fc.record({ hash: blobHash }, plain),
  deleteBlob: fc.record({ hash: blobHash }, plain),
  collectBlobs: fc.record({ isDryRun: fc.boolean() }, plain),
  verifyBlobs: fc.record({ isStarting: fc.boolean() }, plain),
  listNodes: fc.constant({}),
  activity: fc.constant({}),
  revokeTicket: fc.record(
    {
      ticketId: fc.uint8Array({ minLength: 16, maxLength: 16 }).map((id) => Buffer.from(id).toString("hex")),
      expiresAtMs: fc.option(fc.maxSafeNat(), { nil: undefined }),
    },
    plain,
  ),
  rotateSecret: fc.oneof(
    fc.record({ step: fc.constant("look" as const), secretName: fc.constant(undefined) }, plain),
    fc.record({ step: fc.constantFrom(...ROTATION_STEPS).filter((step) => step !== "look"), secretName }, plain),
  ),
  getMulti: fc.record({ keys: fc.array(key, { minLength: 1, maxLength: 4 }), consistency }, plain),
  setLifetime: fc.record({ key, modRevision: integer, ttlMs: fc.constantFrom(undefined, 60_000) }, plain),
  writeBatch: fc.record({ items: fc.uint8Array() }, plain),
  keepLeaseAlive: fc.record({ leaseId: integer }, plain),
  getLease: fc.record({ leaseId: integer, keysLimit: pageLimit, consistency }, plain),
  listLeases: fc.record({ after: fc.maxSafeNat(), limit: pageLimit, consistency }, plain),
  query: fc.record(
    {
      sql: fc.string({ unit: "grapheme", maxLength: 40 }),
      parameters: fc.array(sqlValue, { maxLength: 5 }),
      consistency,
    },
    plain,
  ),
};

export const clientRequest: fc.Arbitrary<ClientRequest> = fc.oneof(
  ...Object.entries(requestByKind).map(([kind, fields]) =>
    (fields as fc.Arbitrary<object>).map((request) => ({ kind, ...request }) as ClientRequest),
  ),
);
