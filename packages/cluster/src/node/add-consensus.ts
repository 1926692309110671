// Building a node, step 2 of 3: adds Raft to the opened parts, and what must be wired into Raft from the start, such as
// the clock of the log and the guard of disk space. `default/open-parts.ts` is step 1, and `add-features.ts` is next.
import type { CommandResult } from "@aspenjs/kv";
import type { StorageFault } from "@aspenjs/ports";
import type { RaftListener } from "@aspenjs/raft";
import { createUncheckedNode } from "@aspenjs/raft/internal";
import { ReferencedBlobs } from "../content/blobs/referenced-blobs.ts";
import { ClientLoad } from "../core/network/client-load.ts";
import { ComparisonPoint } from "../core/replication/comparison-point.ts";
import { ConsensusGateway, type ConsensusGatewayDeps } from "../core/replication/consensus-gateway.ts";
import { LogClock } from "../core/replication/log-clock.ts";
import { NextApply } from "../core/replication/next-apply.ts";
import { TermGate } from "../core/replication/term-gate.ts";
import { WriteTrace } from "../core/replication/trace-step.ts";
import { WriteFence } from "../core/replication/write-fence.ts";
import { assertSupportsRequiredLevel } from "../core/replication/write-level-keeper.ts";
import { SpaceGuard } from "../core/space/space-guard.ts";
import { StorageWatch } from "../core/space/storage-watch.ts";
import { raftOptions, resolveNodeConfig, type NodeConfig } from "../foundation/node-config.ts";
import type { AspenNodeParts } from "../foundation/node-parts.ts";
import { InstanceRoster } from "../membership/peers/instance-roster.ts";
import { KnownPeers } from "../membership/peers/known-peers.ts";
import { BackgroundFaults } from "../tasks/background-faults.ts";
import { BackgroundShare } from "../tasks/background-share.ts";
import { addFeatures } from "./add-features.ts";
import { AspenNode } from "./aspen-node.ts";

/** A node that is ready to be started, or the fault of storage that prevented creating it. */
export type CreateAspenNodeOutcome =
  | { readonly kind: "created"; readonly node: AspenNode }
  | { readonly kind: "fault"; readonly fault: StorageFault };

/**
 * Creates a node over any transport, log store and state machine. It does not listen before `start`.
 * @throws AspenError `invalid_request`: the configuration is inconsistent; `unsupported`: the state machine lacks a
 * member that a node requires
 */
export async function createAspenNode(
  given: AspenNodeParts,
  overrides: Partial<NodeConfig> = {},
): Promise<CreateAspenNodeOutcome> {
  assertSupportsRequiredLevel(given.stateMachine);
  const { identity } = given.identityStore;
  const { nodeId } = identity;
  const config = resolveNodeConfig(nodeId, overrides);
  const parts = { ...given, logger: given.logger.child({ nodeId }) };
  const { transport, directory, logStore, stateMachine, discovery, clock, random, logger, observer } = parts;
  // All features need Raft, so Raft is created before the node that it reports to, which is filled in below. Raft
  // reports nothing before its start.
  const reportTo: { node?: AspenNode } = {};
  const storageWatch = new StorageWatch(parts.storageGuard, (failure) => reportTo.node?.noteFailure(failure));
  const space = new SpaceGuard({ ...parts, nodeId, config });
  const logClock = new LogClock(parts.testClock ?? clock, stateMachine);
  const blobs = referencedBlobs(parts, config);
  const comparisonPoint = new ComparisonPoint(stateMachine);
  const knownPeers = discovery && new KnownPeers({ ...parts, ...discovery, nodeId });
  const dialMembers = (): void => dialMembersOf(parts, knownPeers);
  const listener: RaftListener = {
    onRoleChanged: (role, term, leader) => {
      if (role === "leader") logClock.start();
      reportTo.node?.noteRole(role, term, leader);
      observer?.onRoleChanged?.(role, term, leader);
    },
    onMembershipChanged: (stored) => {
      reportTo.node?.noteMembership();
      directory.update(stored.membership);
      dialMembers();
      observer?.onMembershipChanged?.(stored);
    },
    onApplied: (index) => {
      reportTo.node?.noteApplied();
      observer?.onApplied?.(index);
    },
    onFailed: (failure) => storageWatch.fail(failure),
  };
  const clientLoad = new ClientLoad(transport);
  const background = new BackgroundShare(clock);
  const traced = new WriteTrace(parts.traceStep);
  const created = await createUncheckedNode<CommandResult>(
    {
      logStore: traced.logStore(logStore),
      stateMachine: traced.stateMachine(comparisonPoint.observe(blobs?.observe() ?? stateMachine)),
      transport,
      peers: directory,
      clock,
      random,
      logger: logger.child({ part: "raft" }),
      listener,
      room: space,
      findLoss: parts.storageGuard?.findLossQuickly,
      electionGraceMs: () => clientLoad.electionGraceMs,
      onForwardedRead: background.noteRequest,
      background,
    },
    raftOptions(nodeId, config),
  );
  if (created.kind === "fault") return created;
  const raft = created.node;
  const gate = new TermGate({ raft, proposer: traced.proposer(raft) });
  const { state, ...forClients } = gatewaysOf(gate, { machine: stateMachine, logClock, background });
  space.attach(raft);
  const consensus = { raft, gate, state, ...forClients, logClock, comparisonPoint, background };
  const foundation = { ...consensus, space, storageWatch, clientLoad, config, knownPeers, dialMembers };
  const shared = { nodeId, identity, faults: new BackgroundFaults(logger), roster: new InstanceRoster(state) };
  reportTo.node = new AspenNode(addFeatures({ ...parts, ...foundation, ...shared, nextApply: new NextApply() }, blobs));
  return { kind: "created", node: reportTo.node };
}

function dialMembersOf({ transport, directory, identityStore }: AspenNodeParts, knownPeers?: KnownPeers): void {
  if (knownPeers !== undefined) knownPeers.dialMembers();
  else transport.setDesiredPeers(directory.addressesOfOthers(identityStore.identity.nodeId));
}

function gatewaysOf(gate: TermGate, shared: Omit<ConsensusGatewayDeps, "raft">) {
  const fence = new WriteFence(gate);
  const state = new ConsensusGateway({ ...shared, raft: gate });
  return { state, fence, clientState: new ConsensusGateway({ ...shared, raft: fence }) };
}

function referencedBlobs({ blobStore, stateMachine, clock }: AspenNodeParts, config: NodeConfig) {
  if (blobStore === undefined) return undefined;
  return new ReferencedBlobs({ store: blobStore, machine: stateMachine, clock, graceMs: config.blobGraceMs });
}
