/**
 * Runs jobs for several users, some at once, and prints what their handlers, their hooks and Sentry have seen. The first argument
 * is `tracing`, `untraced` for a client without it, or `plain` for Sentry without OpenTelemetry too. No event leaves the process.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { setImmediate } from "node:timers/promises";
import { openMemory, type JobContext } from "@aspenjs/embedded";
import * as Sentry from "@sentry/node";

const mode = process.argv[2];
const tracing = mode === "tracing";
const events: Sentry.Event[] = [];
Sentry.init({
  dsn: "http://key@127.0.0.1/1",
  ...(mode !== "plain" && { tracesSampleRate: 1, enableOpenTelemetrySetup: true }),
  transport: () => ({
    async send([, items]) {
      for (const [{ type }, body] of items) if (type === "event") events.push(body as Sentry.Event);
      return {};
    },
    flush: async () => true,
  }),
});
Sentry.setTag("service", "shop");

const [ofWork, ofRun] = [new AsyncLocalStorage<string>(), new AsyncLocalStorage<string>()];
const stores = new Set<string>();

/** Notes what the stores hold, and then leaves a value that no other run may see. */
function enter(place: string, user = "unknown"): void {
  stores.add(`${place}: ${ofWork.getStore()}, ${ofRun.getStore()}`);
  ofRun.enterWith(user);
}

/** The first two jobs wait for each other. The guests set no user, and run when slots become free. */
const USERS = ["ada", "bob", "guest1", "guest2"];
const overlap = Promise.withResolvers<void>();

async function handle(user: string, { step, sleep }: JobContext): Promise<void> {
  enter("handler", user);
  if (!user.startsWith("guest")) Sentry.setUser({ id: user });
  Sentry.addBreadcrumb({ category: "job", message: user });
  if (user === "bob") overlap.resolve();
  await overlap.promise;
  await sleep("rest", 1);
  await step(
    "send",
    () => void stores.add(`step: ${ofWork.getStore()}, ${ofRun.getStore() === user ? "own" : "other"}`),
  );
  Sentry.captureException(new Error(`handler of ${user}`));
  throw new Error(`onError of ${user}`);
}

const aspen = await openMemory({ tracing, realTime: true });
const queue = aspen.queue<string>("mails", { attempts: 1 });
const traces = new Map<string | undefined, string>();
for (const user of USERS) {
  await Sentry.startNewTrace(() =>
    Sentry.startSpan({ name: user }, (span) => {
      traces.set(span.spanContext().traceId, user);
      return queue.add(user);
    }),
  );
}
const hooks: Promise<unknown>[] = [];
const startWorker = () =>
  ofWork.run("work", () =>
    queue.work(handle, {
      concurrency: 2,
      onStart: ({ job }) => enter("onStart", job),
      onFail({ job }) {
        enter("onFail", job);
        hooks.push(setImmediate().then(() => Sentry.captureException(new Error(`onFail of ${job}`))));
      },
      onError: (error) => Sentry.captureException(error),
    }),
  );
// No job may inherit the user of the request that has started the worker.
const worker = Sentry.withIsolationScope((scope) => (scope.setUser({ id: "request" }), startWorker()));
await queue.untilEmpty();
await worker.close();
await Promise.all(hooks);
await aspen.close();
Sentry.captureException(new Error("program"));
await Sentry.flush();

const errors = events.map(({ exception, user, breadcrumbs = [], tags, contexts }) => [
  exception?.values?.[0]?.value,
  {
    user: user?.id,
    crumbs: breadcrumbs.filter(({ category }) => category === "job").map(({ message }) => message),
    service: tags?.service,
    trace: traces.get(contexts?.trace?.trace_id),
  },
]);
console.log(JSON.stringify({ stores: [...stores].toSorted(), errors: Object.fromEntries(errors) as unknown }));
