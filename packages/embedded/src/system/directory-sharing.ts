/**
 * Step 3 of `open` (see `../open.ts`): lets several callers of `open` share one data directory. The caller that gets
 * the directory's lock runs the node. The others connect to it over a local socket, and compete for the lock when that
 * socket closes.
 *
 * Invariants
 * EN1  The lock of the directory alone decides which caller runs the node.
 * EN2  A caller that shares a directory runs its node, is connected to it, or is trying to do one of the two. So a node
 *      runs for as long as one of them lives, even if it makes no call.
 */
import type { Duplex } from "node:stream";
import { AspenError, type Clock } from "@aspenjs/runtime";
import { sleep, waitAtMost } from "@aspenjs/runtime/internal";
import { dialDirectory, OwnerSilence, readLine, writeLine } from "@aspenjs/transport/internal/system";
import type { KnownDirectory } from "./known-directory.ts";
import { assertRunsWith } from "./running-settings.ts";
import { ThreadHandle, type NodeEvents } from "./thread-handle.ts";
import { asAspenError, type Progress, type Ready, type ThreadStart } from "./thread-messages.ts";

const POLL_MS = 20;
const RETRY_MS = 500;
const CHECK_MS = 2_000;
/** How long a directory may be locked by a process that does not answer, before `open` gives up. */
const UNRESPONSIVE_MS_MAX = 20_000;
/** How long `close` waits for a takeover that this caller has promised. */
const PROMISED_TAKEOVER_MS = 5_000;
/** The possible reasons why the process that has locked a directory does not respond on its local socket. */
const NOT_SHARED_REASON = "That process does not share it: it is aspen-node, is suspended, or has another /tmp";
const SHARING =
  "To use it from several processes, or from a module that is loaded again, give every open { shared: true }";

export class DirectorySharing {
  #start: ThreadStart;
  /** The caller's own options. `#start` has those of the running node once the caller has joined it. */
  readonly #given: ThreadStart["settings"];
  readonly #known: KnownDirectory;
  readonly #events: NodeEvents;
  readonly #clock: Clock;
  readonly #isBackground: boolean;
  readonly #stopping = new AbortController();
  #thread: ThreadHandle | undefined;
  #stream: Duplex | undefined;
  #isClosing = false;
  /** The latest takeover that this caller has promised to a closing node (EN4). */
  #promised: Promise<void> | undefined;
  /** What a running takeover waits for. */
  #takeoverReason: string | undefined;

  /** @param isBackground if true, neither the node nor the sockets to it keep the process alive */
  constructor(start: ThreadStart, known: KnownDirectory, events: NodeEvents, clock: Clock, isBackground: boolean) {
    this.#start = start;
    this.#given = start.settings;
    this.#known = known;
    const onWaiting = (reason: string): void => {
      if (this.#takeoverReason !== undefined) this.#takeoverReason = reason;
      events.onWaiting(reason);
    };
    this.#events = { ...events, onWaiting };
    this.#clock = clock;
    this.#isBackground = isBackground;
  }

  /**
   * Why calls get no response during a takeover. Their own errors would only name an address that cannot be dialled.
   */
  get obstacle(): AspenError | undefined {
    if (this.#takeoverReason === undefined) return undefined;
    const problem = `the node in ${this.#start.directory} is being taken over from a process that has ended or closed it`;
    return new AspenError("unavailable", `${problem}: ${this.#takeoverReason}`);
  }

  /**
   * Starts the directory's node, or joins the one that another caller runs, and resolves when it is ready.
   * @throws AspenError
   */
  async reach(): Promise<Ready> {
    this.#known.assertPresent();
    const ready = await this.#runOrJoin();
    this.#known.noteReached(ready.nodeId);
    return ready;
  }

  async #runOrJoin(): Promise<Ready> {
    const { isShared, isTakeover, directory } = this.#start;
    const { signal } = this.#stopping;
    for (let conflictMs = Infinity; ;) {
      const other = isShared ? await this.#joinRunningNode() : undefined;
      signal.throwIfAborted();
      if (other !== undefined) return other;
      this.#known.assertPresent();
      this.#thread = new ThreadHandle(this.#start, this.#events, this.#isBackground);
      try {
        return await this.#thread.ready;
      } catch (error) {
        if (!AspenError.isCode(error, "conflict") || error.details["reason"] !== "alreadyOpen") throw error;
        conflictMs = Math.min(conflictMs, this.#clock.nowMs());
        if (!isShared) throw new AspenError("conflict", `${error.message}. ${SHARING}`, { details: error.details });
        if (!isTakeover && this.#clock.nowMs() - conflictMs > UNRESPONSIVE_MS_MAX) {
          throw new AspenError("conflict", `${error.message}. ${NOT_SHARED_REASON}`, { details: error.details });
        }
      }
      const winner = await this.#joinRunningNode();
      if (winner !== undefined) return winner;
      this.#events.onWaiting(`another process has opened ${directory}, and does not answer yet`);
      await sleep(this.#clock, RETRY_MS, signal);
    }
  }

  /**
   * Opens a stream to the node, and waits if the node is moving to another process.
   * @throws the reason of the signal; AspenError
   */
  async openStream(signal: AbortSignal, silence?: OwnerSilence): Promise<Duplex> {
    for (;;) {
      signal.throwIfAborted();
      if (this.#thread?.isReady === true) return this.#thread.openStream();
      // A copy of the directory has the same identity, so the client would accept a node that runs in it (EN3).
      this.#known.assertPresent();
      const socket = await dialDirectory(this.#start.directory, signal, silence, this.#isBackground);
      if (socket !== undefined) return socket;
      await sleep(this.#clock, POLL_MS, signal);
    }
  }

  /** @param spentMs how much of `handOverMs` the job handlers have used */
  async stop(spentMs: number): Promise<void> {
    this.#isClosing = true;
    if (this.#promised !== undefined) await this.#keepPromise(this.#promised);
    this.#stopping.abort(new AspenError("shutting_down", "the client is closed"));
    this.#stream?.destroy();
    await this.#thread?.stop(spentMs);
  }

  /** Waits for the next node, because the previous one has left its hand-over to it (EN4). */
  async #keepPromise(takeover: Promise<void>): Promise<void> {
    const ended = takeover.then(() => true);
    if (await waitAtMost(this.#clock, PROMISED_TAKEOVER_MS, ended)) return;
    const problem = `the hand-over may be incomplete: ${this.#takeoverReason ?? "the previous node has not stopped"}`;
    const message = `${this.#start.directory}: ${problem}. Keep this disk, and start the instance on it again`;
    process.emitWarning(message, { type: "AspenWarning", code: "ASPEN_HAND_OVER" });
  }

  /**
   * Connects to the node of another caller, and waits until it is ready.
   * @returns `undefined` if no other caller runs the node
   */
  async #joinRunningNode(): Promise<Ready | undefined> {
    const { signal } = this.#stopping;
    const stream = (this.#stream = await this.#dialPatiently(signal));
    if (stream === undefined) return undefined;
    const closed = new Promise((resolve) => void stream.once("close", resolve));
    writeLine(stream, { canTakeOver: true });
    for (let reason: string | undefined; ;) {
      const reading = new AbortController();
      void this.#checkOwner(reason, reading.signal);
      // A failed read counts as "no node", because the other process may end at any moment.
      const progress = (await readLine(stream, signal).catch(() => undefined)) as Progress | undefined;
      reading.abort();
      if (progress === undefined) return undefined;
      if (progress.kind === "waiting") this.#events.onWaiting((reason = progress.reason));
      else {
        const ready = await this.#adoptSettings(progress);
        const takeover = closed.then(() => this.#takeOver());
        // Once the node is ready, it sends only one more message on this stream: when it closes, it asks whether
        // this caller will run the node next (see `successors.ts`).
        stream.once("data", () => {
          if (this.#isClosing) return;
          this.#promised = takeover;
          writeLine(stream, {});
        });
        return ready;
      }
    }
  }

  /**
   * Dials the process that runs the node periodically, to notice if it is suspended. Silence on the stream would not
   * show that, because a starting node only reports changes.
   */
  async #checkOwner(reason: string | undefined, signal: AbortSignal): Promise<void> {
    try {
      for (;;) {
        await sleep(this.#clock, CHECK_MS, signal);
        if (signal.aborted) return;
        (await this.#dialPatiently(signal))?.destroy();
        if (reason !== undefined && !signal.aborted) this.#events.onWaiting(reason);
      }
    } catch (error) {
      if (!signal.aborted) this.#events.onWaiting(asAspenError(error).message);
    }
  }

  /**
   * Dials the node's process. A process that does not answer still holds the lock, so this waits until it responds or
   * ends.
   */
  async #dialPatiently(signal: AbortSignal): Promise<Duplex | undefined> {
    const silence = new OwnerSilence(({ message }) => this.#events.onWaiting(message));
    for (;;) {
      try {
        return await dialDirectory(this.#start.directory, signal, silence, this.#isBackground);
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof AspenError) || error.details["silentPid"] === undefined) throw error;
        this.#events.onWaiting(error.message);
      }
      await sleep(this.#clock, RETRY_MS, signal);
    }
  }

  async #adoptSettings(ready: Ready): Promise<Ready> {
    const { directory, isTakeover } = this.#start;
    if (!ready.isShared && !isTakeover) {
      const details = { reason: "alreadyOpen" };
      throw new AspenError("conflict", `${directory} is open already. ${SHARING}`, { details });
    }
    await assertRunsWith(directory, this.#given, ready.settings);
    // A later takeover uses the options of the running node. A script that gives only the directory thus keeps the node
    // listening.
    this.#start = { ...this.#start, settings: ready.settings, isTakeover: true };
    return { ...ready, warning: undefined };
  }

  /**
   * Runs or rejoins the node after its previous owner has ended, so that a node runs as long as any caller lives (EN2).
   */
  async #takeOver(): Promise<void> {
    const { signal } = this.#stopping;
    try {
      signal.throwIfAborted();
      this.#takeoverReason = "the node is starting";
      await this.reach();
    } catch (error) {
      if (!signal.aborted) this.#events.onFailed(asAspenError(error));
    } finally {
      this.#takeoverReason = undefined;
    }
  }
}
