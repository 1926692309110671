/** The callbacks of everything that an application opens besides the calls of a client. */
import { renameSync } from "node:fs";
import { BlobExchange } from "@aspenjs/blobs";
import { createMemoryBlobStore } from "@aspenjs/blobs/memory";
import { DocumentSync, viewKey } from "@aspenjs/docs-crdt";
import { createMemoryDocument } from "@aspenjs/docs-crdt/memory";
import { openDocument } from "@aspenjs/docs-crdt/sqlite";
import { createSystemClock, createSystemRandom } from "@aspenjs/runtime/system";
import { createMemoryNetwork } from "@aspenjs/transport/memory";
import { freePort } from "@aspenjs/helpers/free-ports";
import { rejects } from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { connect, connectLazily, open, openLazily, openMemory, replicate, syncDocument } from "../../src/index.ts";
import { elsewhere, readElsewhere, spiedCodec, spiedLogger, type Scene } from "./scene.ts";

const GATE = { mayConnect: () => true, mayUse: () => true };
/** Longer than a client uses a ticket without asking for another, and than half the life of a document's ticket here. */
const RENEWAL_MS = 1_100;

export const PROGRAM_CASES: Record<string, (scene: Scene) => Promise<unknown>> = {
  async open({ path, spy }) {
    const [onWaiting, waiting] = [spy("onWaiting"), new AbortController()];
    // Nothing listens at the address of the peer, so `open` reports that it waits.
    const peer = await freePort();
    const network = {
      listen: "127.0.0.1:0",
      peers: [`127.0.0.1:${peer}`],
      secret: "s".repeat(32),
      signal: waiting.signal,
    };
    const opening = open({ directory: path, ...network, onWaiting, logger: spiedLogger(spy("logger")) });
    await onWaiting.called;
    elsewhere(() => waiting.abort());
    await rejects(opening, { code: "timeout" });
  },

  async connect({ aspen, spy }) {
    const source = spy("ticket");
    let ticket = await aspen.issueTicket({ access: "write" });
    const client = await connect(() => source(ticket), { logger: spiedLogger(spy("logger")) });
    const first = ticket;
    ticket = await aspen.issueTicket({ access: "write" });
    await Promise.all([aspen.revokeTicket(first), setTimeout(RENEWAL_MS)]);
    await elsewhere(() => client.put("renewed", "a"));
    await elsewhere(() => client.close());
  },

  async openLazily({ path, spy }) {
    const onWaiting = spy("onWaiting");
    const waiting = new AbortController();
    // Nothing listens at the address of the peer, so the start reports that it waits.
    const network = { listen: "127.0.0.1:0", peers: [`127.0.0.1:${await freePort()}`], secret: "s".repeat(32) };
    const logger = spiedLogger(spy("logger"));
    const client = openLazily({ directory: path, ...network, signal: waiting.signal, onWaiting, logger });
    const refused = elsewhere(() => rejects(client.ready(), { code: "timeout" }));
    await onWaiting.called;
    elsewhere(() => waiting.abort());
    await refused;
    await elsewhere(() => client.close());
  },

  async "openLazily whose node fails"({ path, spy }) {
    const onError = spy("onError");
    const owner = await open({ directory: path, shared: true, onError: () => {} });
    const client = openLazily({ directory: path, shared: true, onError });
    const watch = await elsewhere(() => client.watch("a"));
    // The lazy client fails when it takes over a directory that is gone.
    renameSync(path, `${path}-moved`);
    await Promise.all([elsewhere(() => owner.close()), onError.called, rejects(watch[Symbol.asyncIterator]().next())]);
    await elsewhere(() => client.close());
  },

  async connectLazily({ aspen, spy }) {
    const source = spy("ticket");
    let ticket = await aspen.issueTicket({ access: "write" });
    const client = connectLazily(() => source(ticket), { logger: spiedLogger(spy("logger")) });
    await elsewhere(() => client.ready());
    const first = ticket;
    ticket = await aspen.issueTicket({ access: "write" });
    await Promise.all([aspen.revokeTicket(first), setTimeout(RENEWAL_MS)]);
    await elsewhere(() => client.put("renewed", "a"));
    await elsewhere(() => client.close());
  },

  async backup({ aspen, shared, spy }) {
    const options = { onBegun: spy("onBegun"), onDigest: spy("onDigest"), onProgress: spy("onProgress") };
    await aspen.withLock(shared, () => readElsewhere(aspen.backup(options)));
  },

  async openMemory({ spy }) {
    const aspen = await openMemory();
    aspen.clock.setTimer(100, spy("timer"));
    await elsewhere(() => aspen.clock.advance(100));
    await aspen.close();
  },

  async replicate({ path, spy }) {
    const [apply, save, load] = [spy("apply"), spy("save"), spy("load")];
    const machine = {
      initial: 0,
      apply: (count: number, by: number) => apply({ state: count + by }),
      save: (count: number) => save(String(count)),
      load: (saved: Buffer) => load(Number(saved.toString())),
    };
    const counter = await replicate(machine, { directory: path, logger: spiedLogger(spy("logger")) });
    await elsewhere(() => counter.submit(1));
    await Promise.all([elsewhere(() => counter.read()), counter.read(spy("select"))]);
    const changes = counter.changes(spy("select of changes"));
    await elsewhere(() => changes.next());
    await elsewhere(() => counter.close());
  },

  async "document view"({ spy }) {
    const notes = createMemoryDocument();
    const onError = spy("onError");
    const view = viewKey(notes, "a", { codec: spiedCodec(undefined, spy("decode")), onError });
    view.subscribe(spy("listener"));
    for (const value of ["good", "bad"]) await elsewhere(() => notes.put("a", value));
    await onError.called;
    await notes.close();
  },

  async openDocument({ path, spy }) {
    const owner = createMemoryDocument({ wallMs: Date.now });
    const source = spy("ticket");
    const ticket = () =>
      source(owner.createTicket({ grants: [{ access: "write", expiresAtMs: Date.now() + RENEWAL_MS }] }));
    const notes = await openDocument({ path, ticket });
    await setTimeout(RENEWAL_MS);
    await elsewhere(() => notes.put("a", "b"));
    await notes.close();
  },

  async syncDocument({ aspen, own, spy }) {
    const ticket = await (await aspen.documents.ensure(own)).createTicket();
    const notes = createMemoryDocument({ ticket, wallMs: Date.now });
    const sync = await elsewhere(() => syncDocument(notes));
    const listener = spy("listener");
    sync.subscribe(listener);
    await Promise.all([sync.whenSynced(), listener.called]);
    await sync.close();
  },

  async "DocumentSync and BlobExchange"({ spy }) {
    const ports = { clock: createSystemClock(), random: createSystemRandom() };
    const network = createMemoryNetwork(ports);
    const [here, there] = [network.createTransport("b", { gate: GATE }), network.createTransport("a", { gate: GATE })];
    const [mayShare, mayAsk, mayRead, onReader] = [spy("mayShare"), spy("mayAsk"), spy("mayRead"), spy("onReader")];
    const gates = { mayShare: () => mayShare(true), mayAsk: () => mayAsk(true), onReader };
    const [own, other] = [
      new DocumentSync({ ...ports, transport: here, ...gates }),
      new DocumentSync({ ...ports, transport: there }),
    ];
    const store = createMemoryBlobStore();
    void new BlobExchange({ clock: ports.clock, store, transport: here, mayRead: () => mayRead(true) });
    const exchange = new BlobExchange({ clock: ports.clock, store: createMemoryBlobStore(), transport: there });
    const { hash } = await store.add(new Uint8Array(100_000), { onProgress: spy("onProgress of add") });
    await elsewhere(async () => {
      await Promise.all([here.start(), there.start()]);
      const notes = createMemoryDocument();
      own.add(notes);
      other.add(createMemoryDocument({ ticket: notes.createTicket() }));
      await there.connect(network.addressOf("b"), { deadlineMs: 10_000 });
      await onReader.called;
    });
    await exchange.fetch(hash, { providers: [{ peerId: "b", addresses: [] }], onProgress: spy("onProgress of fetch") });
    for (const sync of [own, other]) sync.close();
    await Promise.all([here.stop(), there.stop()]);
  },
};
