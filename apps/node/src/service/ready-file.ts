/**
 * Maintains the ready-file, which tells a supervisor during a rolling update that this node is ready, so that the next
 * one may be stopped. A readiness probe only checks the file's age, and so needs no ticket.
 */
import { lstat } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import type { KeyValueStore } from "@aspenjs/kv";
import type { NodeMetrics } from "@aspenjs/ports";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { ifPresent, rm, systemErrorCode, writeFile } from "@aspenjs/runtime/internal/fs";
import { limits } from "../limits.ts";

export interface WatchedNode {
  readonly store: Pick<KeyValueStore, "scan">;
  metrics(): Pick<NodeMetrics, "leader" | "appliedIndex">;
  isDependable(): boolean;
}

const ANY_KEY = { range: { kind: "prefix", prefix: "" }, limit: 1, keysOnly: true } as const;

/**
 * Removes the ready-file of an earlier process, and checks that the path can be written.
 * @throws AspenError `invalid_request` if it cannot be written, or the path names something that a node did not write
 */
export async function resetReadyFile(path: string): Promise<void> {
  try {
    const found = await ifPresent(lstat(path));
    if (found !== undefined && (!found.isFile() || found.size > 0)) {
      throw new AspenError(
        "invalid_request",
        `the ready-file ${path} exists and is not an empty file; choose another path`,
      );
    }
    await writeFile(path, "");
    await rm(path);
  } catch (error) {
    if (error instanceof AspenError) throw error;
    const problem = `the ready-file ${path} cannot be written (${systemErrorCode(error)})`;
    throw new AspenError("invalid_request", `${problem}; choose a path in a directory that this user can write to`);
  }
}

/**
 * Returns a readiness check. The node is ready if it has caught up with the log and the stored content, and is a voter
 * unless all voters' places are taken.
 */
export function readinessCheck(node: WatchedNode, signal: AbortSignal): () => Promise<boolean> {
  let earlierIndex: number | undefined;
  return async () => {
    const before = earlierIndex;
    earlierIndex = undefined;
    if (node.metrics().leader === undefined || !node.isDependable()) return false;
    try {
      // A quorum confirms a linearizable read, so the index of its answer covers everything that was committed before.
      const { appliedIndex } = await node.store.scan(ANY_KEY, { deadlineMs: limits.readyReadMsMax, signal });
      earlierIndex = appliedIndex;
      // The node is compared with the index of the previous check. Another node may have answered the read, and under a
      // constant load this node would always be slightly behind the newest index.
      return node.metrics().appliedIndex >= (before ?? appliedIndex);
    } catch (error) {
      if (error instanceof AspenError) return false;
      throw error;
    }
  };
}

/**
 * Touches the ready-file periodically while the node is ready, and removes it otherwise. When the signal aborts, it
 * removes the file and resolves.
 */
export async function keepReadyFile(path: string, node: WatchedNode, logger: Logger, stop: AbortSignal): Promise<void> {
  const check = readinessCheck(node, stop);
  let state = "the node is not ready";
  for (let isLast = false; !isLast;) {
    isLast = stop.aborted;
    const earlier = state;
    try {
      const isReady = !isLast && (await check());
      await (isReady ? writeFile(path, "") : rm(path, { force: true }));
      state = isReady ? "the node is ready" : "the node is not ready";
      if (state !== earlier && !stop.aborted) logger.log("info", state);
    } catch (error) {
      state = "the ready-file cannot be renewed";
      if (state !== earlier && !stop.aborted) logger.log("warn", state, { reason: String(error) });
    }
    await delay(limits.readyCheckEveryMs, undefined, { signal: stop }).catch(() => undefined);
  }
}
