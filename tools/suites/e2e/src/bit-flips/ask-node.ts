/** Runs a node on a directory in this process, and collects its answers. */
import { inspect } from "node:util";
import type { AspenClient } from "@aspenjs/client";
import { connect } from "@aspenjs/client/libp2p";
import type { AspenNode } from "@aspenjs/cluster";
import { openDefaultNode } from "@aspenjs/cluster/default";
import { AspenError, type Logger } from "@aspenjs/runtime";
import { within } from "../bounded-wait.ts";
import { QUESTIONS } from "./questions.ts";
import type { Sample } from "./sample-directories.ts";

export interface Answers {
  readonly isStarted: boolean;
  readonly answers: ReadonlyMap<string, unknown>;
  /** The code and message of each error, by question. */
  readonly refusals: ReadonlyMap<string, string>;
  /** The errors in the node's log. A client gets only "internal error" for a bug, and the log has its stack. */
  readonly loggedErrors: readonly string[];
}

/**
 * This is the longest deadline that an SQL query may have. The first query needs much time, because it waits for a
 * flush, a verification of the state file and the start of a process.
 */
const DEADLINE_MS = 30_000;
const STEP_MS_MAX = 60_000;
const CONFIG = { heartbeatMs: 10, electionMsMin: 50, electionMsMax: 100, failoverMsMax: 0 };

export async function askNode(dataDirectory: string, sample: Sample, isSqlAsked = true): Promise<Answers> {
  const answers = new Map<string, unknown>();
  const refusals = new Map<string, string>();
  const loggedErrors: string[] = [];
  const logger: Logger = {
    log(level, message, fields) {
      if (level === "error") loggedErrors.push(`${message}: ${inspect(fields)}`);
    },
    child: () => logger,
  };
  const failed = new AbortController();
  let node: AspenNode | undefined;
  let client: AspenClient | undefined;
  try {
    node = await openDefaultNode({
      dataDirectory,
      secret: sample.secret,
      listen: ["/ip4/127.0.0.1/tcp/0"],
      config: CONFIG,
      logger,
      onFailed: () => failed.abort(),
    });
    await within(STEP_MS_MAX, "the node starts", node.start());
    const connecting = connect(node.issueTicket({ access: "admin" }), {
      deadlineMs: DEADLINE_MS,
      signal: failed.signal,
    });
    client = await within(STEP_MS_MAX, "the client connects", connecting);
  } catch (error) {
    refusals.set("start", textOf(error));
  }
  for (const [name, question] of QUESTIONS) {
    if (client === undefined) break;
    if (!isSqlAsked && name.startsWith("sql")) continue;
    try {
      const asked = question(client, { deadlineMs: DEADLINE_MS, signal: failed.signal }, sample);
      answers.set(name, await within(DEADLINE_MS, "no answer", asked));
    } catch (error) {
      // A `not_found` error claims that something does not exist, so it counts as an answer and not as a refusal.
      if (AspenError.isCode(error, "not_found")) answers.set(name, textOf(error));
      else refusals.set(name, failed.signal.aborted ? "stopped: the node has failed" : textOf(error));
      if (!(error instanceof AspenError) || error.code === "timeout" || failed.signal.aborted) break;
    }
  }
  const onHang = (error: unknown): void => void refusals.set("hang", textOf(error));
  await within(STEP_MS_MAX, "the client closes", Promise.resolve(client?.close())).catch(onHang);
  const stopped = node?.stop().catch((error: unknown) => void refusals.set("stop", textOf(error)));
  await within(STEP_MS_MAX, "the node stops", Promise.resolve(stopped)).catch(onHang);
  return { isStarted: client !== undefined, answers, refusals, loggedErrors };
}

function textOf(error: unknown): string {
  return error instanceof AspenError ? `${error.code}: ${error.message}` : `untyped: ${String(error)}`;
}
