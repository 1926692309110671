/** The dialogs that change a queue or one of its jobs. */
import { coordinate, type JobInfo, type JobState, type Queue } from "@aspenjs/coordination";
import { decodeText, formatCount, nextSleep, parseDuration, sleepText } from "@aspenjs/operator/internal";
import type { QueueListing } from "@aspenjs/queue/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Resources } from "../../cluster/resources.ts";
import { limits } from "../../limits.ts";
import type { Dialog, FieldValues, Review } from "../../state/dialog.ts";
import type { RowActions } from "../pages/page.ts";
import { type GivenPrefix, placeOf, quoted } from "./place.ts";

export interface QueueAddress {
  readonly name: string;
  readonly given: GivenPrefix;
}

type QueueCall<Result> = (queue: Queue<string>, options: { readonly signal: AbortSignal }) => Promise<Result>;

/**
 * A codec that shows any job as text, because the dashboard does not know the queue's real codec. Of a large job it
 * keeps only the start.
 */
const AS_TEXT = {
  encode: (job: string): Uint8Array => new TextEncoder().encode(job),
  decode: (bytes: Uint8Array): string => {
    if (bytes.byteLength <= limits.previewBytes) return decodeText(bytes) ?? `(${bytes.byteLength} bytes, not text)`;
    return `(the start of ${bytes.byteLength} bytes)\n${new TextDecoder().decode(bytes.subarray(0, limits.previewBytes))}`;
  },
};

export async function withQueue<Result>(
  { name, given }: QueueAddress,
  resources: Resources,
  use: QueueCall<Result>,
): Promise<Result> {
  const { store, prefix } = placeOf(resources, given);
  await using coordination = coordinate(store, { prefix });
  return await use(coordination.queue(name, { codec: AS_TEXT }), { signal: resources.signal });
}

function dialogOf(address: QueueAddress, title: string, review: string | QueueCall<Review>, act: QueueCall<string>) {
  return (): Dialog => ({
    title,
    review: (_values, resources) =>
      typeof review === "string" ? { lines: [review] } : withQueue(address, resources, review),
    act: async (_values, context) => ({ kind: "done", text: await withQueue(address, context, act) }),
  });
}

export function queueActions(address: QueueAddress, { isPaused, dead }: QueueListing): RowActions {
  const name = quoted(address.name);
  const pause = isPaused
    ? `The jobs of ${name} start again.`
    : `No job of ${name} starts until you resume it. Jobs that run continue.`;
  const retry = `Adds all dead jobs of ${name} again, with all their attempts. It has ${formatCount(dead)}.`;
  return {
    pause: dialogOf(address, isPaused ? "Resume a queue" : "Pause a queue", pause, async (queue, options) => {
      await queue[isPaused ? "resume" : "pause"](options);
      return isPaused ? "the queue is resumed" : "the queue is paused; p resumes it";
    }),
    retryAll: dialogOf(address, "Retry all dead jobs", retry, async (queue, options) => {
      const count = await queue.dead.retryAll(options);
      return `${formatCount(count)} retried${count < dead ? "; a job stays dead while another one has its id" : ""}`;
    }),
    retrySome: () => retrySomeDialog(address),
  };
}

function retrySomeDialog(address: QueueAddress): Dialog {
  const withinMsOf = ({ within = "" }: FieldValues): number =>
    within.trim() === "" ? Infinity : parseDuration(within.trim());
  return {
    title: "Retry some dead jobs",
    fields: [
      { name: "error", label: "Error", hint: "a text that its message contains; empty for any" },
      { name: "within", label: "Died within", hint: "such as 2h; empty for any time" },
    ],
    review: (values) => {
      const { error = "", within = "" } = values;
      const byError = error === "" ? "" : ` whose error contains ${quoted(error)}`;
      const byTime = withinMsOf(values) === Infinity ? "" : `, if they have died within ${within.trim()}`;
      return { lines: [`Adds the dead jobs of ${quoted(address.name)}${byError} again${byTime}.`] };
    },
    act: async (values, context) => {
      const filter = {
        error: values["error"] ?? "",
        since: Math.max(0, context.host.clock.wallMs() - withinMsOf(values)),
      };
      const count = await withQueue(address, context, (queue, options) =>
        queue.dead.retryAll({ ...filter, ...options }),
      );
      return { kind: "done", text: `${formatCount(count)} retried` };
    },
  };
}

export function unscheduleAction(address: QueueAddress, id: string): () => Dialog {
  const line = `Deletes the schedule ${quoted(id)} of ${quoted(address.name)}. A program that defines it at its start brings it back.`;
  return dialogOf(address, "Stop a schedule", line, async (queue, options) => {
    if (await queue.unschedule(id, options)) return "the schedule is stopped";
    throw new AspenError("not_found", "the schedule no longer exists");
  });
}

export function clearAction(address: QueueAddress, state: JobState): () => Dialog {
  const kind = state === "delayed" ? "delayed and sleeping" : state;
  const line = `Deletes all ${kind} jobs of ${quoted(address.name)}, also those that a filter hides. This cannot be undone.`;
  return dialogOf(
    address,
    `Clear ${state} jobs`,
    async (queue, options) => {
      const count = await queue.count(state, options);
      return { lines: [line, `It has ${count} now.`], proof: String(count) };
    },
    async (queue, options) => `${formatCount(await queue.clear({ states: [state], ...options }))} deleted`,
  );
}

export function jobActions(address: QueueAddress, info: JobInfo, wallMs: number): RowActions {
  const { id, state, endedAtMs: failedAtMs = 0 } = info;
  const job = `${quoted(id)} of the queue ${quoted(address.name)}`;
  const action = (verb: string, line: string, done: string, call: QueueCall<boolean>) =>
    dialogOf(address, `${verb} a job`, line, async (queue, options) => {
      if (await call(queue, options)) return `the job ${done}`;
      throw new AspenError("not_found", `the job is no longer ${state}`);
    });
  if (state === "completed" || state === "cancelled") return {};
  if (state === "dead") {
    const retry = `Adds ${job} again, with all its attempts.`;
    const remove = `Deletes every dead letter with the id ${job}. This cannot be undone.`;
    return {
      retry: action("Retry", retry, "waits again", (queue, options) =>
        queue.dead.retry(id, { failedAtMs, ...options }),
      ),
      delete: action("Delete", remove, "is deleted", (queue, options) => queue.dead.remove(id, options)),
    };
  }
  const sleep = nextSleep(info);
  const wakeShown: QueueCall<boolean> = async (queue, options) => {
    // The job may begin another sleep while the dialog is open. The read lets the user know, and naming the sleep in
    // `wake` protects one that begins after the read.
    const latest = await queue.get(id, options);
    if ((latest && nextSleep(latest))?.name !== sleep?.name) {
      throw new AspenError("conflict", "the job has moved on meanwhile, and was not woken");
    }
    return queue.wake(id, { sleep: sleep?.name ?? false, ...options });
  };
  const line =
    sleep === undefined
      ? `Makes ${job} due now.`
      : `The job ${job} is in the ${sleepText(sleep, wallMs, (atMs) => new Date(atMs).toJSON())}. ` +
        "This ends that sleep now, and the job goes on as if the time had passed.";
  const wake = action("Wake", line, "is due", wakeShown);
  const cancel = `Cancels ${job}. If it runs, its signal aborts. This cannot be undone.`;
  return {
    retry: state === "delayed" ? wake : undefined,
    delete: action("Cancel", cancel, "is cancelled", (queue, options) => queue.cancel(id, options)),
  };
}
