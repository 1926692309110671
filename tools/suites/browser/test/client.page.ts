import { connect, coordinate, open, openMemory, replicate, type AspenClient } from "@aspenjs/embedded";
import { keyValueStoreCases } from "@aspenjs/store-tests";

type Lock = Awaited<ReturnType<AspenClient["lock"]>>;

/** The deadline of a call is generous, because the machine may be busy. */
const DEADLINE_MS = 60_000;
const LARGE_BYTES = 3 * 1_048_576;

let aspen: AspenClient;
let lock: Lock;
let mirror: Awaited<ReturnType<AspenClient["mirror"]>>;
const changes: string[] = [];

export async function start(ticket: string | undefined, deadlineMs = DEADLINE_MS): Promise<void> {
  aspen = await connect(ticket, { deadlineMs });
}

/**
 * Connects with a function that fetches new tickets. The test provides it as the global `issueTicket`, in place of a
 * web application's route.
 */
export async function startWithRenewal(): Promise<void> {
  aspen = await connect(Reflect.get(globalThis, "issueTicket") as () => Promise<string>, { deadlineMs: DEADLINE_MS });
}

export const close = (): Promise<void> => aspen.close();
export const get = (key: string): Promise<string | undefined> => aspen.get(key);
export const put = async (key: string, value: string): Promise<void> => void (await aspen.put(key, value));

export async function follow(prefix: string): Promise<void> {
  const watch = await aspen.watch(prefix);
  mirror = await aspen.mirror(prefix);
  void (async () => {
    try {
      for await (const change of watch) changes.push(change.key);
    } catch (error) {
      changes.push(`failed: ${String(error)}`);
    }
  })();
}

export const followed = () => ({ changes, mirrored: [...mirror.getSnapshot().keys()] });

export async function takeLock(name: string, ttlMs: number): Promise<void> {
  lock = await coordinate(aspen.store, { ttlMs }).lock(name);
  // When a frozen page resumes, this records whether the lock counts as held, before any timer or message runs.
  const { document } = globalThis as unknown as { document: EventTarget };
  document.addEventListener("resume", () => (wasHeldOnResume = holdsLock()), { once: true });
}

let wasHeldOnResume: boolean | undefined;
export const holdsLock = (): boolean => !lock.signal.aborted;
export const heldLockOnResume = (): boolean | undefined => wasHeldOnResume;
export const releaseLock = (): Promise<void> => lock.release();

/** Writes a large value from a stream, reads it back whole and as a stream, and returns whether each result matches. */
export async function copyLargeValue(key: string): Promise<boolean[]> {
  const bytes = Uint8Array.from({ length: LARGE_BYTES }, (_, index) => index % 251);
  const isSame = (other: Uint8Array | undefined): boolean =>
    other?.byteLength === LARGE_BYTES && other.every((byte, index) => byte === bytes[index]);
  await aspen.store.putStream({ key, source: new Blob([bytes]).stream() });
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  for await (const chunk of (await aspen.store.getStream({ key })) ?? []) chunks.push(new Uint8Array(chunk));
  return [isSame(await aspen.bytes().get(key)), isSame(new Uint8Array(await new Blob(chunks).arrayBuffer()))];
}

export async function countTogether(key: string, count: number): Promise<void> {
  const numbers = aspen.json<number>();
  await Promise.all(Array.from({ length: count }, () => numbers.update(key, (value = 0) => value + 1)));
}

export async function startNodes(): Promise<unknown[]> {
  const calls = [open({ directory: "data" }), openMemory(), replicate({} as never, { directory: "data" })];
  return Promise.all(calls.map((call) => call.then(undefined, (error: Error) => error.message)));
}

/** Runs `start` and `get` of this script in a worker. */
export function getInWorker(ticket: string, key: string): Promise<unknown> {
  const { Worker } = globalThis as unknown as { Worker: new (url: string, options: object) => MessagePort };
  const worker = new Worker("/page.js", { type: "module", name: JSON.stringify([ticket, key]) });
  return new Promise((resolve, reject) => {
    worker.addEventListener("message", (event) => resolve(event.data));
    worker.addEventListener("error", () => reject(new Error("the worker failed")));
  });
}

if ("WorkerGlobalScope" in globalThis) {
  const scope = globalThis as unknown as { name: string; postMessage(value: unknown): void };
  const [ticket, key] = JSON.parse(scope.name) as [string, string];
  start(ticket)
    .then(() => get(key))
    .then(
      (value) => scope.postMessage(value),
      (error: unknown) => scope.postMessage(String(error)),
    );
}

export const storeCaseNames = (): string[] => keyValueStoreCases.map(({ name }) => name);

export async function runStoreCase(position: number): Promise<void> {
  const pass = (durationMs: number) => new Promise<void>((resolve) => setTimeout(resolve, durationMs));
  await keyValueStoreCases[position]?.run({ store: aspen.store, pass, hasLargeValues: true });
}
