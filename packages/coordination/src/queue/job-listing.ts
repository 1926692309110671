/** The jobs of one queue, for operators. It only reads. */
import type { KeyValueStore } from "@aspenjs/api";
import { environmentOf } from "@aspenjs/api/internal";
import { scanAll } from "@aspenjs/api/views";
import { escapeName, PREFIX_DEFAULT } from "../names.ts";
import type { WaitOptions } from "../signals.ts";
import { isLost, readJob } from "./jobs/find.ts";
import { generatedId, prefixRange, QueueKeys } from "./queue-keys.ts";

export interface JobListing {
  readonly id: string;
  /** `delayed` follows from the wall clocks of the job's producer and this process. */
  readonly state: "active" | "waiting" | "delayed";
  readonly priority: number;
  readonly group: string | undefined;
  /** Those that have started. */
  readonly attempts: number;
  /** The error message of the last failed attempt. */
  readonly error: string | undefined;
  /** `undefined` if the content of a large job is gone. */
  readonly job: Uint8Array | undefined;
}

/**
 * The jobs that run, those that wait for their group, and then the others by priority and due time. Pages are read when
 * they are needed, so a job that changes its state meanwhile may be missed or listed twice.
 */
export async function* listJobs(
  store: KeyValueStore,
  name: string,
  options: WaitOptions & { readonly prefix?: string } = {},
): AsyncGenerator<JobListing, void> {
  const { prefix = PREFIX_DEFAULT, ...call } = options;
  const keys = new QueueKeys(`${prefix}queue/${escapeName("the queue name", name)}/`);
  const { clock } = environmentOf(store);
  for await (const entry of scanAll(store, { range: prefixRange(keys.jobs) }, call)) {
    const stored = await readJob({ context: { store } }, entry, call).catch((error: unknown) => {
      if (isLost(error)) return undefined;
      throw error;
    });
    const { id, at = 0, delayMs = 0, priority = 0, group, used = 0, error } = stored?.header ?? {};
    const isDelayed = delayMs > 0 && at + delayMs > clock.wallMs() && entry.key.startsWith(keys.waiting);
    const state = entry.key.startsWith(keys.active) ? "active" : isDelayed ? "delayed" : "waiting";
    // A claim and a return after a crash each raise the version of the key by one.
    const attempts = used + Math.floor(entry.version / 2);
    yield { id: id ?? generatedId(entry.key), state, priority, group, attempts, error, job: stored?.payload };
  }
}
