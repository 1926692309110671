/** What `close` of a client with a node does to running job handlers. */
import { setTimeout } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { open, openLazily } from "../src/index.ts";
import { openForTest, scratchDirectory } from "./places.ts";

const OPENERS = { open, openLazily };

async function withRunningJob(opener, options, handler) {
  const directory = await scratchDirectory();
  const aspen = await OPENERS[opener]({ directory, callDeadlineMs: 60_000, ...options });
  onTestFinished(() => aspen.close());
  const mails = aspen.namespace("shop").queue("mails");
  const started = Promise.withResolvers();
  mails.work((_, context) => (started.resolve(), handler(context, aspen)));
  await mails.add("ada", { id: "a" });
  await started.promise;
  await aspen.close();
  return openForTest({ directory });
}

test.for(Object.keys(OPENERS))(
  "%s: a handler that needs six seconds finishes, and can use the client",
  async (opener) => {
    const next = await withRunningJob(opener, {}, async (_, aspen) => {
      await setTimeout(6_000);
      await using _lease = await aspen.lease();
      await aspen.put("sent", "ada");
    });
    expect([await next.get("sent"), await next.namespace("shop").queue("mails").get("a")]).toEqual(["ada", undefined]);
  },
);

test.for(Object.keys(OPENERS))(
  "%s: a handler is aborted after half of handOverMs, and its job returns",
  async (opener) => {
    const next = await withRunningJob(opener, { handOverMs: 1_000 }, ({ signal }) => setTimeout(4_500, 0, { signal }));
    expect(await next.namespace("shop").queue("mails").get("a")).toMatchObject({ state: "waiting", attempts: 0 });
  },
);
