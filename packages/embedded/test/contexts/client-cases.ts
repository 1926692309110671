/** The callbacks of a client. Each case lets an unrelated request cause them, where one can. */
import { text, withCodec, withStreams } from "@aspenjs/store-kit";
import { coordinate } from "../../src/index.ts";
import { elsewhere, readElsewhere, spiedCodec, whenAborted, type Scene } from "./scene.ts";

const LARGE = new Uint8Array(1_200_000);

export const CLIENT_CASES: Record<string, (scene: Scene) => Promise<unknown>> = {
  async update({ aspen, shared, spy }) {
    const [before, after] = [spy("function"), spy("function after await")];
    const store = withCodec(aspen.store, spiedCodec(spy("encode"), spy("decode")));
    await aspen.put(shared, "");
    await store.update(shared, (value) => before(`${value}a`));
    await store.update(shared, async (value) => after(await Promise.resolve(`${value}b`)));
  },

  async "typed store"({ aspen, own, spy }) {
    const validate = spy("validator");
    const store = aspen.json({ "~standard": { version: 1, vendor: "", validate: (value) => validate({ value }) } });
    const watch = await store.watch(own);
    await elsewhere(() => aspen.put(own, "1"));
    for await (const _ of watch) break;
    await Promise.all([store.put(own, 2), store.get(own), store.scan(own)]);
  },

  async transact({ aspen, shared, spy }) {
    const run = spy("function");
    await aspen.transact(async (tx) => tx.put(shared, run(`${await tx.get(shared)}a`)));
  },

  async mirror({ aspen, own, spy }) {
    const [onError, listener] = [spy("onError"), spy("listener")];
    const mirror = await withCodec(aspen.store, spiedCodec(undefined, spy("decode"))).mirror(own, { onError });
    mirror.subscribe(listener);
    const aborted = whenAborted(mirror.signal, spy("signal"));
    await elsewhere(() => Promise.all([aspen.put(`${own}/a`, "good"), aspen.put(`${own}/b`, "bad")]));
    await Promise.all([onError.called, listener.called]);
    await Promise.all([elsewhere(() => mirror.close()), aborted]);
  },

  async "mirror of another request"({ aspen, own, spy }) {
    const mirror = await elsewhere(() => aspen.mirror(own));
    const listener = spy("listener");
    mirror.subscribe(listener);
    await Promise.all([aspen.put(own, "a"), listener.called]);
    await mirror.close();
  },

  async lease({ aspen, spy }) {
    const lease = await aspen.lease();
    await Promise.all([whenAborted(lease.signal, spy("signal")), elsewhere(() => lease.revoke())]);
  },

  withLock: ({ aspen, shared, spy }) => aspen.withLock(shared, spy("function")),

  async lock({ aspen, own, spy }) {
    const { signal, guard } = await aspen.lock(own);
    await Promise.all([whenAborted(signal, spy("signal")), elsewhere(() => aspen.delete(guard.key))]);
  },

  async election({ aspen, shared, spy }) {
    const [work, listener] = [spy("function"), spy("signal")];
    const stopping = new AbortController();
    const leading = aspen
      .election(shared)
      .lead(1, (hold) => whenAborted(work(hold).signal, listener), { signal: stopping.signal });
    await work.called;
    elsewhere(() => stopping.abort());
    await leading;
  },

  async partitions({ aspen, own, spy }) {
    const [handler, listener, onError] = [spy("handler"), spy("signal"), spy("onError")];
    const member = await aspen.partitions(own, { count: 1 }).run(
      async (_partition, hold) => {
        await whenAborted(handler(hold).signal, listener);
        throw new Error("failed");
      },
      { onError },
    );
    await handler.called;
    await elsewhere(() => member.close());
  },

  async service({ aspen, own, spy }) {
    const onError = spy("onError");
    const instances = await aspen.service(own).instances({ onError });
    await Promise.all([elsewhere(() => aspen.put(`coordination/service/${own}/a`, "no JSON")), onError.called]);
    await instances.close();
  },

  async worker({ aspen, own, spy }) {
    const [handler, step] = [spy("handler"), spy("step")];
    const hooks = { onStart: spy("onStart"), onComplete: spy("onComplete"), onFail: spy("onFail") };
    const onError = spy("onError");
    const queue = aspen.queue(own, { codec: spiedCodec(undefined, spy("decode")), attempts: 1 });
    const worker = queue.work(
      async (job, context) => {
        if (handler(job) === "fail") throw new Error("failed");
        if (job === "step") await context.step("a", () => step(1));
      },
      { ...hooks, onError, concurrency: 4 },
    );
    await elsewhere(() => queue.addMany(["fail", "step", ...Array.from({ length: 20 }, () => "quick")]));
    await Promise.all([queue.untilEmpty(), onError.called]);
    await elsewhere(() => worker.close());
  },

  async "job signal"({ aspen, own, spy }) {
    const [handler, listener] = [spy("handler"), spy("listener")];
    const queue = aspen.queue(own);
    const worker = queue.work((_job, context) => whenAborted(handler(context).signal, listener));
    await Promise.all([elsewhere(() => queue.add(1)), handler.called]);
    await elsewhere(() => worker.close({ timeoutMs: 0 }));
  },

  async add({ aspen, shared, spy }) {
    const options = spy("options of addMany");
    const queue = aspen.queue(shared, { codec: spiedCodec(spy("encode"), spy("decode")) });
    await Promise.all([queue.add("a"), queue.addMany(["b"], () => options({})), queue.clear(), queue.add("c")]);
    await queue.get((await queue.add("d", { id: crypto.randomUUID() })).id);
    await queue.list("waiting");
  },

  async "wrapped store"({ aspen, own, spy }) {
    // A tracing wrapper makes its span here. A request that serves one call alone belongs to that call.
    const write = spy("write");
    const store = withStreams(aspen.store);
    const wrapped = { ...store, write: (...call: Parameters<typeof store.write>) => store.write(...write(call)) };
    await withCodec(wrapped, text()).update(own, () => "a");
    await coordinate(wrapped).queue(own).add(1);
  },

  async "large value"({ aspen, own, spy }) {
    const read = spy("source");
    async function* source(): AsyncGenerator<Uint8Array> {
      for (let count = 0; count < 2; count += 1) yield read(LARGE);
    }
    await aspen.store.putStream({ key: own, source: source() }, { onProgress: spy("onProgress of putStream") });
    const stream = await aspen.store.getStream({ key: own }, { onProgress: spy("onProgress of getStream") });
    await readElsewhere(stream ?? []);
  },

  async blob({ aspen, spy }) {
    const { hash } = await aspen.blobs.add(LARGE, { onProgress: spy("onProgress of add") });
    await readElsewhere(await aspen.blobs.get(hash, {}, { onProgress: spy("onProgress of get") }));
  },
};
