/**
 * Checks the write of a client, and proposes it. Its arguments are validated here, so every replica applies what
 * passes.
 */
import type { CommandResult, TransactionOperation, WriteCommand } from "@aspenjs/kv";
import { assertWriteCommand, WRITE_LEVELS, writeLevelIn } from "@aspenjs/kv/internal";
import type { ValueBlob } from "@aspenjs/ports";
import type { SessionReference } from "@aspenjs/protocol";
import { logCommandCells } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";
import { writtenBlobs } from "../../clients/written-blobs.ts";
import type { ConsensusGateway } from "../../core/replication/consensus-gateway.ts";
import type { WriteFence } from "../../core/replication/write-fence.ts";
import type { SpaceGuard } from "../../core/space/space-guard.ts";
import type { ShownTicket } from "../../core/tickets/ticket-checker.ts";
import type { KeySweeper } from "../expiry/key-sweeper.ts";
import { LeaseAccess } from "../leases/lease-access.ts";
import type { SessionNumbers } from "./session-numbers.ts";

interface LargeValueWriter {
  /** Calls `propose` once enough members have the blobs that the write refers to. @throws AspenError */
  write(
    blobs: readonly ValueBlob[],
    ticket: ShownTicket,
    propose: () => Promise<CommandResult>,
  ): Promise<CommandResult>;
}

export interface WriteDeps {
  /** Proposes through the fence. */
  readonly state: ConsensusGateway;
  /** For sessions, and for transactions that only read, which a read-only cluster still serves. */
  readonly unfenced: ConsensusGateway;
  readonly fence: Pick<WriteFence, "isClosed" | "admit" | "assertNotRejecting">;
  readonly space?: Pick<SpaceGuard, "admitWrite">;
  readonly sweeper: Pick<KeySweeper, "noteWrite">;
  readonly sessions: SessionNumbers;
  /** `undefined` on a node that rejects large values. */
  readonly largeValues: LargeValueWriter | undefined;
}

export interface IncomingWrite {
  readonly session: SessionReference | undefined;
  readonly command: WriteCommand;
  /** The session and the command as the client has encoded them. */
  readonly cells: Uint8Array;
  /** The client's ticket, which has been checked to cover the keys of the command. */
  readonly ticket: ShownTicket;
  /** Whether the write may share a log entry with others, because it arrived in a batch. */
  readonly mayShareEntry: boolean;
}

/**
 * Checks a write and proposes it. It throws or rejects with `AspenError`. It is not `async`, so that most writes wait
 * for no extra promise here.
 */
export function acceptWrite(deps: WriteDeps, write: IncomingWrite): Promise<CommandResult> {
  const { space, largeValues } = deps;
  const { command, cells, ticket } = write;
  assertWriteCommand(command);
  space?.admitWrite(command, cells.byteLength);
  deps.sweeper.noteWrite(command);
  const blobs = writtenBlobs(command);
  if (blobs === undefined) return propose(deps, write);
  if (largeValues === undefined) {
    throw new AspenError(
      "invalid_request",
      "a value of this form is a reference to a blob, and this node stores no blobs",
    );
  }
  return largeValues.write(blobs, ticket, () => propose(deps, write));
}

function propose(deps: WriteDeps, write: IncomingWrite): Promise<CommandResult> {
  const { command, cells, ticket, mayShareEntry } = write;
  // Most writes need no check of leases or of their session, and go into the log as the client has encoded them.
  if (ticket.keyPrefixes.length === 0 && command.kind !== "leaseRevoke" && !lacksLevel(deps.state, command)) {
    return gatewayOf(deps, command).proposeWrite(command, cells, mayShareEntry);
  }
  return proposeChecked(deps, write);
}

async function proposeChecked(
  deps: WriteDeps,
  { command, session: given, ticket, mayShareEntry }: IncomingWrite,
): Promise<CommandResult> {
  const { state, sessions } = deps;
  // A follower or a new leader may only not have applied the level yet.
  if (lacksLevel(state, command)) await state.freshen("linearizable");
  if (lacksLevel(state, command)) {
    const message = `the step touch needs write level ${WRITE_LEVELS.deadlines}. Upgrade all members of the cluster`;
    throw new AspenError("unsupported", message, { details: { outcome: "not_applied" } });
  }
  const session = given && (await sessions.resolve(given, ticket.keyPrefixes));
  const access = new LeaseAccess(state, ticket.keyPrefixes);
  if (command.kind === "leaseGrant") return access.grant(command, session);
  if (command.kind === "leaseRevoke") return access.revoke(command, session);
  if (command.kind === "transaction") access.assertVisibleLifetimes(command);
  await access.assertUsableIn(command);
  const cells = logCommandCells(session === undefined ? { action: command } : { action: command, session });
  return gatewayOf(deps, command).proposeWrite(command, cells, mayShareEntry);
}

/** Whether the write has a step that some member cannot apply, as far as this node has applied the write level. */
export function lacksLevel({ machine }: ConsensusGateway, command: WriteCommand): boolean {
  return hasTouch(command) && writeLevelIn(machine) < WRITE_LEVELS.deadlines;
}

function hasTouch(write: WriteCommand | TransactionOperation): boolean {
  if (write.kind === "transaction") return write.success.some(hasTouch) || write.failure.some(hasTouch);
  return write.kind === "touch";
}

function gatewayOf({ state, unfenced, fence }: WriteDeps, command: WriteCommand): ConsensusGateway {
  return command.kind === "transaction" && fence.isClosed && isRead(command) ? unfenced : state;
}

/** A move of no keys is a read too: queues ask for log time that way. */
function isRead(step: TransactionOperation): boolean {
  if (step.kind === "transaction") return step.success.every(isRead) && step.failure.every(isRead);
  return step.kind === "get" || step.kind === "scan" || (step.kind === "move" && step.limit === 0);
}
