import { isDeepStrictEqual } from "node:util";
import type { CallOptions } from "@aspenjs/kv";
import { refusalOfOptions } from "@aspenjs/kv/internal";
import type { LogStore, StorageFault } from "@aspenjs/ports";
import type { RaftFailure, RaftNode, RaftNodeOptions } from "@aspenjs/raft";
import { createUncheckedNode, reasonOf } from "@aspenjs/raft/internal";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { bindToContext, onAbort, outsideContext, sleep, waitAtMost } from "@aspenjs/runtime/internal";
import { readArguments, submissionOf } from "./arguments.ts";
import { runCall, withOutcome, type CallDeps } from "./calls/call.ts";
import { Confirmer } from "./calls/confirmer.ts";
import { Proposer } from "./calls/proposer.ts";
import { Submitter } from "./calls/submitter.ts";
import { sessionName } from "./machine/session-version.ts";
import { Group, type GroupDeps } from "./group/group.ts";
import { nodeIdOf } from "./group/node-id.ts";
import { limits } from "./limits.ts";
import { Replica, type ReplicaDeps } from "./machine/replica.ts";
import type { Replicated, SubmitOptions } from "./replicated.ts";
import { encodeEntry } from "./wire/entry.ts";

export interface NodeDeps
  extends Omit<GroupDeps, "stopped" | "onFailed">, Omit<ReplicaDeps, "confirm" | "onBatch" | "onChange" | "onFailed"> {
  /** The machine's initial state in serialized form. */
  readonly initial: Uint8Array;
  readonly snapshot: Uint8Array | undefined;
  readonly logStore: LogStore;
  readonly logger: Logger;
  /** Returns a fault once the directory is gone. */
  readonly guard?: Record<"findLoss" | "findLossQuickly", () => StorageFault | undefined>;
  /** Closes the log, and whatever else was opened for the node. */
  readonly release: () => Promise<void>;
  readonly onWaiting: (reason: string, waitedMs: number) => void;
  readonly raft?: Partial<RaftNodeOptions>;
}

/** The parts that exist once the stores have been read. */
interface Parts {
  readonly replica: Replica;
  readonly group: Group;
  readonly raft: RaftNode<undefined>;
  readonly proposer: Proposer;
  readonly confirmer: Confirmer;
  readonly submitter: Submitter;
}

/**
 * Starts a node with the given transport and stores, and resolves when it is usable. If it rejects, it has closed them.
 */
export function startNode(deps: NodeDeps, options: CallOptions): Promise<Replicated<unknown, unknown, unknown>> {
  return ReplicatedNode.start(deps, options);
}

export function faultError({ code, message, cause }: StorageFault): AspenError {
  if (code === "corrupt" || code === "disk_full") return new AspenError(code, message, { cause });
  return new AspenError(code === "in_use" ? "conflict" : "internal", message, { cause });
}

async function readIndex(raft: RaftNode<undefined>): Promise<boolean> {
  try {
    await raft.readIndex("quorum");
    return true;
  } catch (error) {
    if (!(error instanceof AspenError)) throw error;
    return false;
  }
}

class ReplicatedNode implements Replicated<unknown, unknown, unknown> {
  readonly #deps: NodeDeps;
  readonly #nodeId: number;
  readonly #session: string;
  readonly #stopping = new AbortController();
  readonly #calls: CallDeps;
  readonly #changeListeners = new Set<() => void>();
  #parts: Parts | undefined;
  #closed: Promise<void> | undefined;
  #failure: AspenError | undefined;
  /** Grows whenever the user's state may have changed. */
  #version = 0;

  constructor(deps: NodeDeps) {
    this.#deps = deps;
    this.#nodeId = nodeIdOf(deps.transport.localPeerId);
    this.#session = sessionName(deps.random, deps.machine);
    this.#calls = { clock: deps.clock, stopped: this.#stopping.signal };
  }

  get isLeader(): boolean {
    return !this.#calls.stopped.aborted && this.#running.proposer.isLeading;
  }

  /** This method is static, so that users do not get a `start` that would assemble the node a second time. */
  static async start(deps: NodeDeps, options: CallOptions): Promise<ReplicatedNode> {
    const node = new ReplicatedNode(deps);
    await node.#start(options);
    return node;
  }

  async #start(options: CallOptions): Promise<void> {
    const { transport, clock, onWaiting } = this.#deps;
    const obstacle = () => this.#parts?.group.obstacle() ?? "";
    const reportAfter = (waitedMs: number): void => {
      cancelReport = clock.setTimer(limits.waitingRoundMs, () => {
        reportAfter(waitedMs + limits.waitingRoundMs);
        onWaiting(obstacle(), waitedMs);
      });
    };
    let cancelReport = (): void => {};
    reportAfter(limits.waitingRoundMs);
    try {
      const parts = (this.#parts = await this.#assemble());
      await transport.start();
      parts.raft.start();
      parts.group.start(parts.raft);
      void this.#watchDirectory();
      await runCall(this.#calls, options, (hasEnded) => this.#openSession(parts, hasEnded));
      parts.group.isStarting = false;
    } catch (error) {
      const message = `${reasonOf(error)}. ${obstacle()}`;
      await this.close();
      throw AspenError.isCode(error, "timeout")
        ? new AspenError("timeout", message, { retryable: error.retryable, cause: error.cause })
        : error;
    } finally {
      cancelReport();
    }
  }

  submit(command: unknown, options: SubmitOptions = {}): Promise<unknown> {
    try {
      const submission = submissionOf(command, options);
      const { replica, submitter } = this.#running;
      if (replica.state.user.unsavedCharacters > limits.unsavedCharactersMax && replica.isUnsaveable) {
        throw new AspenError("resource_exhausted", "the state cannot be saved: correct save and load, and restart");
      }
      const deadlineMs = options.deadlineMs ?? limits.callDeadlineMs;
      // The call leaves the caller's async context, because the first command starts the loop that also sends all later
      // commands.
      return outsideContext(() => submitter.submit(submission, { ...options, deadlineMs }));
    } catch (error) {
      return Promise.reject(error instanceof AspenError ? withOutcome(error, "not_applied") : error);
    }
  }

  async read(first?: unknown, second?: unknown): Promise<unknown> {
    const { select, options } = readArguments("read", first, second, ["signal", "deadlineMs"]);
    const deadlineMs = options.deadlineMs ?? limits.callDeadlineMs;
    let value: unknown;
    const take = (): void => void (value = this.readLocal(select));
    await runCall(this.#calls, { ...options, deadlineMs }, async (hasEnded) => {
      while (!hasEnded() && !(await this.#catchUp(take))) await this.#pause();
    });
    return value;
  }

  readLocal(first?: unknown): unknown {
    return this.#running.replica.state.user.copy(readArguments("readLocal", first, undefined, []).select);
  }

  changes(first?: unknown, second?: unknown): AsyncGenerator<unknown, void> {
    return this.#changes(typeof first === "function" ? bindToContext(first as () => unknown) : first, second);
  }

  async *#changes(first: unknown, second: unknown): AsyncGenerator<unknown, void> {
    const { select, options } = readArguments("changes", first, second, ["signal"]);
    const { stopped } = this.#calls;
    let last: { readonly version: number; readonly value?: unknown } | undefined;
    while (!stopped.aborted && options.signal?.aborted !== true) {
      if (last?.version === this.#version) {
        const { promise, resolve } = Promise.withResolvers<void>();
        this.#changeListeners.add(resolve);
        const removers = [onAbort(stopped, resolve), onAbort(options.signal, resolve)];
        await promise;
        this.#changeListeners.delete(resolve);
        for (const remove of removers) remove();
        continue;
      }
      const value = this.readLocal(select);
      const isNew = last === undefined || select === undefined || !isDeepStrictEqual(value, last.value);
      last = { version: this.#version, value: select === undefined ? undefined : structuredClone(value) };
      if (isNew) yield value;
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  close(): Promise<void> {
    return refusalOfOptions("close", arguments) ?? (this.#closed ??= this.#close());
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #running(): Parts {
    const { stopped } = this.#calls;
    if (this.#parts === undefined || stopped.aborted) throw stopped.reason as AspenError;
    return this.#parts;
  }

  async #assemble(): Promise<Parts> {
    const deps = this.#deps;
    const nodeId = this.#nodeId;
    const session = this.#session;
    const onFailed = (error: unknown) => this.#fail(error);
    const confirm = (through?: number): Promise<boolean> => confirmer.confirm(through);
    const replica = new Replica(
      {
        ...deps,
        confirm,
        onFailed,
        onBatch: (batch) => submitter.noteApplied(batch),
        onChange: () => {
          // The leader confirms the outcomes at once, which saves its own commands a round of heartbeats.
          if (proposer.isLeading) confirm().catch(onFailed);
          this.#version += 1;
          for (const listener of this.#changeListeners) listener();
        },
      },
      deps.snapshot,
    );
    const group = new Group({ ...deps, ...this.#calls, onFailed });
    const created = await createUncheckedNode(
      {
        ...deps,
        stateMachine: replica,
        peers: group,
        findLoss: deps.guard?.findLossQuickly,
        listener: {
          onRoleChanged: (role, _term, leader) => proposer.noteLeader(leader, role === "leader"),
          onFailed: (failure: RaftFailure) =>
            onFailed(failure.kind === "bug" ? failure.error : faultError(failure.fault)),
        },
      },
      {
        nodeId,
        messageProtocol: "/aspen/replicate/raft/1",
        snapshotProtocol: "/aspen/replicate/snapshot/1",
        compactionEntries: limits.compactionEntries,
        compactionBytes: limits.compactionBytes,
        ...deps.raft,
      },
    );
    if (created.kind === "fault") throw faultError(created.fault);
    const raft = created.node;
    const proposer = new Proposer(deps.transport, group, raft, confirm);
    const confirmer = new Confirmer({ ...deps, nodeId, session, replica, proposer, readIndex: () => readIndex(raft) });
    const catchUp = () => this.#catchUp();
    const submitter: Submitter = new Submitter({ ...this.#calls, nodeId, session, proposer, catchUp, onFailed });
    return { replica, group, raft, proposer, confirmer, submitter };
  }

  /**
   * Opens a session for this run of the node, which replaces the session of the node's previous run. Success also shows
   * that this node is up to date and can write.
   */
  async #openSession({ replica, proposer }: Parts, hasEnded: () => boolean): Promise<void> {
    const nodeId = this.#nodeId;
    const session = this.#session;
    while (!hasEnded()) {
      if (proposer.isReady && (await this.#catchUp())) {
        const previous = replica.state.sessionOf(nodeId)?.session;
        if (previous === session) return;
        const initial = replica.state.isInitialized ? undefined : this.#deps.initial;
        await proposer.propose(encodeEntry({ kind: "open", nodeId, session, previous, initial }));
        if ((await this.#catchUp()) && replica.state.sessionOf(nodeId)?.session === session) return;
      }
      await this.#pause();
    }
  }

  /**
   * Tries once to catch up with the leader, and waits until the applied commands are confirmed.
   * @param take called after catching up and before that wait, to read the state that is then confirmed
   * @returns whether the local state has everything that was committed before the call
   */
  async #catchUp(take?: () => void): Promise<boolean> {
    const parts = this.#parts;
    if (parts === undefined || !(await readIndex(parts.raft))) return false;
    take?.();
    return await parts.confirmer.confirm();
  }

  /** Waits before a retry. It does not listen for the node's stop signal, because very many calls may wait at once. */
  #pause(): Promise<void> {
    return sleep(this.#deps.clock, limits.retryMs);
  }

  /** Stops a node whose directory is gone, even if it has nothing to write. */
  async #watchDirectory(): Promise<void> {
    const { guard, clock } = this.#deps;
    const { stopped } = this.#calls;
    if (guard === undefined) return;
    while (!stopped.aborted) {
      const loss = guard.findLoss();
      if (loss !== undefined) return this.#fail(loss.cause);
      await sleep(clock, limits.directoryCheckMs, stopped);
    }
  }

  #fail(noticed: unknown): void {
    if (this.#calls.stopped.aborted) return;
    // A missing directory is reported as such, because the error of the component that fails first would hide that
    // cause.
    const error = this.#deps.guard?.findLoss()?.cause ?? noticed;
    this.#failure = error instanceof AspenError ? error : new AspenError("internal", reasonOf(error), { cause: error });
    const failure = this.#failure;
    // The failure is reported to `onError` even if closing fails, because `close` gives that error to its own caller.
    // During the start nothing is reported, because the start rejects with the failure.
    const report = () => void (this.#parts?.group.isStarting === false && this.#deps.onError(failure));
    void this.close().then(report, report);
  }

  async #close(): Promise<void> {
    this.#stopping.abort(this.#failure ?? new AspenError("shutting_down", "this node is closed", { retryable: false }));
    // Yield first, because Raft may be reporting a failure from within its own turn, and must finish that before it is
    // stopped.
    await Promise.resolve();
    try {
      if (this.#failure === undefined && this.#parts?.group.isStarting === false) {
        // The snapshot is taken before Raft stops, because it needs a log entry that confirms the last commands.
        await waitAtMost(this.#deps.clock, limits.closingMs, this.#parts.replica.takeSnapshot());
      }
      this.#parts?.confirmer.stop();
      await this.#parts?.raft.stop();
      await this.#deps.transport.stop();
      await this.#parts?.group.stop();
      // Takes a final snapshot, so that the next start has no commands to replay. A new version of the program may have
      // another `apply`, and replaying old commands with it could produce another state.
      if (this.#failure === undefined) await this.#parts?.replica.takeSnapshot();
      await this.#parts?.replica.close();
    } finally {
      await this.#deps.release();
    }
  }
}
