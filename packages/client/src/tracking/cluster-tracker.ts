/**
 * Finds the cluster of a client that has `peers` and the secret, and finds it again after an outage or a restore. The
 * tracker surveys the nodes regularly, and carries out what `cluster-choice.ts` decides. It keeps its state while a
 * lazy client is stopped.
 */
import type { NodeRecord, Transport } from "@aspenjs/ports";
import type { ClusterSecret } from "@aspenjs/protocol";
import { AspenError, type Clock, type Random } from "@aspenjs/runtime";
import { sleep, throwIfAborted, waitAtMost } from "@aspenjs/runtime/internal";
import type { ConnectClientOptions, Tracker } from "../connect-client.ts";
import type { ClusterAccess } from "../connections/cluster-access.ts";
import { limits } from "../limits.ts";
import type { RemoteClientParts } from "../remote-client.ts";
import { choose, isSameCluster, NO_CHOICE } from "./cluster-choice.ts";
import { Introductions } from "./introductions.ts";
import { MemberTransport } from "./member-transport.ts";
import { problemOf } from "./survey-problem.ts";
import { Surveyor, type SurveyorOptions } from "./surveyor.ts";

/** The time between surveys while the cluster serves and no connection fails. */
const PERIOD_MS = 10_000;
/**
 * The minimum pause between surveys. A random time of up to the same length is added, so that clients do not all survey
 * at once.
 */
const PAUSE_MS = 250;
/**
 * The client logs one warning when it has been unable to use the cluster for this long. An idle worker makes no calls,
 * so no error would tell its owner about the outage.
 */
const QUIET_OUTAGE_MS = 30_000;

export interface ClusterTrackerOptions extends Pick<SurveyorOptions, "peers" | "resolve"> {
  readonly secret: ClusterSecret;
  readonly deadlineMs: number | undefined;
  /** A clock whose timers do not keep the process alive. */
  readonly clock: Clock;
  readonly random: Random;
  readonly warn: (warning: AspenError) => void;
}

export interface Start {
  /** The clock for the waits of the start, which decides whether they keep the process alive. */
  readonly clock: Clock;
  readonly signal: AbortSignal | undefined;
  readonly onWaiting?: (reason: string) => void;
}

/** The objects that last from one start of the client to its stop. */
interface Run {
  readonly transport: Transport;
  readonly members: MemberTransport;
  readonly introductions: Introductions;
  readonly surveyor: Surveyor;
  readonly stopped: AbortSignal;
}

export class ClusterTracker implements Tracker {
  readonly #options: ClusterTrackerOptions;
  #client: { readonly parts: RemoteClientParts; readonly access: ClusterAccess } | undefined;
  #choice = NO_CHOICE;
  #epoch = new AbortController();
  #members: readonly NodeRecord[] = [];
  #ticket = "";
  /** Why the latest survey has found no cluster to use. */
  #problem: AspenError | undefined;
  /** Resolves when a connection has failed since the latest survey began. */
  #trouble = Promise.withResolvers<void>();

  constructor(options: ClusterTrackerOptions) {
    this.#options = options;
  }

  readonly currentEpoch = (): AbortSignal => this.#epoch.signal;

  get clusterId(): string | undefined {
    return this.#choice.own?.clusterId;
  }

  attach(parts: RemoteClientParts, access: ClusterAccess): void {
    this.#client = { parts, access };
  }

  /**
   * Waits until the cluster serves, and returns the ticket and transport for it. A failure stops the transport. @throws
   * AspenError
   */
  async start(
    transport: Transport,
    start: Start,
  ): Promise<Pick<ConnectClientOptions, "ticket" | "transport" | "obstacle">> {
    const { secret, random, warn } = this.#options;
    const stopping = new AbortController();
    const introductions = new Introductions(transport, secret, random);
    const members = new MemberTransport({
      transport,
      introductions,
      own: () => this.#choice.own,
      onTrouble: () => this.#trouble.resolve(),
      stop: () => {
        stopping.abort();
        return transport.stop();
      },
    });
    const surveyor = new Surveyor({ ...this.#options, transport, introductions });
    const run = { transport, members, introductions, surveyor, stopped: stopping.signal };
    try {
      await this.#find(run, start);
    } catch (error) {
      await members.stop();
      throw error;
    }
    this.#follow(run).catch((cause: unknown) =>
      warn(new AspenError("internal", "the client no longer looks up its peers; restart the program", { cause })),
    );
    return { ticket: this.#ticket, transport: members, obstacle: () => this.#problem };
  }

  async #find(run: Run, { clock, signal, onWaiting }: Start): Promise<void> {
    const { deadlineMs = limits.deadlineMsDefault, warn } = this.#options;
    const firstEndMs = clock.nowMs() + deadlineMs;
    let hasWarned = false;
    for (let endMs = firstEndMs; clock.nowMs() < endMs;) {
      const isFound = await waitAtMost(clock, endMs - clock.nowMs(), this.#survey(run), signal);
      throwIfAborted(signal);
      if (isFound === true) return;
      const problem = this.#problem;
      if (isFound === undefined || problem === undefined) break;
      if (!problem.retryable) throw problem;
      onWaiting?.(problem.message);
      // The peers and the secret are right, so the client waits as the instances do. A restore can take minutes.
      if (problem.details["reason"] === "forming" && this.#options.deadlineMs === undefined) {
        endMs = clock.nowMs() + deadlineMs;
        if (!hasWarned && clock.nowMs() > firstEndMs) warn(problem);
        hasWarned = clock.nowMs() > firstEndMs;
      }
      await sleep(clock, Math.max(0, Math.min(this.#pauseMs(), endMs - clock.nowMs())), signal);
    }
    const { message = "no node at peers answers", details } = this.#problem ?? {};
    throw new AspenError("unavailable", `the deadline of ${deadlineMs} ms passed; ${message}`, {
      details: { ...details, deadlineMs, outcome: "not_applied" },
    });
  }

  async #follow(run: Run): Promise<void> {
    const { clock, warn } = this.#options;
    let warnAtMs = Infinity;
    for (let isFound = true; ; isFound = await this.#survey(run)) {
      if (isFound) warnAtMs = clock.nowMs() + PERIOD_MS + QUIET_OUTAGE_MS;
      else if (clock.nowMs() >= warnAtMs && this.#problem !== undefined) {
        warnAtMs = Infinity;
        const { message, details } = this.#problem;
        warn(
          new AspenError("unavailable", `the client has lost its cluster, and keeps trying: ${message}`, { details }),
        );
      }
      await sleep(clock, this.#pauseMs(), run.stopped);
      if (isFound) await waitAtMost(clock, PERIOD_MS, this.#trouble.promise, run.stopped);
      if (run.stopped.aborted) return;
    }
  }

  #pauseMs(): number {
    return PAUSE_MS + this.#options.random.below(PAUSE_MS);
  }

  /** Returns whether the client has a cluster that serves. */
  async #survey({ transport, members, introductions, surveyor, stopped }: Run): Promise<boolean> {
    this.#trouble = Promise.withResolvers();
    const survey = await surveyor.survey(this.#choice.own, this.#members);
    if (stopped.aborted) return false;
    const busy = transport.connectedPeers.filter((each) => !survey.visits.some(({ peerId }) => peerId === each));
    const { choice, verdict } = choose(this.#choice, survey.visits, busy, this.#options.clock.nowMs());
    this.#choice = choice;
    if (verdict === "replaced") for (const peerId of members.connectedPeers) void members.disconnect(peerId);
    const own = survey.visits.filter((visit) => isSameCluster(choice.own, visit));
    const serving = own.find(({ isServing }) => isServing);
    this.#problem = serving ? undefined : problemOf(verdict, survey);
    if (own[0] !== undefined) {
      this.#members = serving?.members ?? this.#members;
      this.#ticket = introductions.ticket(
        own[0].clusterId,
        own.map(({ address }) => address),
      );
      this.#client?.access.use(this.#ticket, undefined);
      this.#client?.access.endpoints.learnNodes(this.#members);
    }
    if (verdict === "replaced") this.#endEpoch();
    return serving !== undefined;
  }

  /** Ends all that the client has begun in the old cluster, in one tick. */
  #endEpoch(): void {
    const what = "the cluster was replaced, as by a restore, and this client now uses the new one";
    const error = new AspenError(
      "unavailable",
      `${what}; the calls, locks, watches and handlers that it had begun have ended, and its workers resume by themselves`,
      {
        retryable: false,
        details: { reason: "clusterReplaced", outcome: "unknown" },
      },
    );
    if (this.#client !== undefined) {
      const { driver, session, watches, log, streams } = this.#client.parts;
      session.reset();
      driver.minimumRevision.reset();
      for (const part of [driver, watches, log, streams]) part.failAll(error);
    }
    // The signal aborts last, because its listeners run code of the application, whose calls belong to the new epoch.
    const ended = this.#epoch;
    this.#epoch = new AbortController();
    ended.abort(error);
    this.#options.warn(error);
  }
}
