/** Checks each use of Nest's internals. `releases.long.test.ts` repeats this file with other releases of Nest. */
import { setImmediate } from "node:timers/promises";
import { openMemory } from "@aspenjs/embedded";
import { Controller, Injectable, Scope } from "@nestjs/common";
import { LazyModuleLoader, NestFactory, REQUEST } from "@nestjs/core";
import { expect, onTestFinished, test } from "vitest";
import { ASPEN_CLIENT, AspenModule, getQueueToken } from "../src/nestjs/index.ts";
import { NEST_MODULES_PROVIDER, NestModules } from "../src/nestjs/internals.ts";
import { classOf, moduleOf, processorOf } from "./nestjs-parts.ts";

async function boot(metadata) {
  const app = await NestFactory.createApplicationContext(moduleOf(metadata), { logger: false, abortOnError: false });
  onTestFinished(() => app.close());
  return app;
}

/** Nest 10 takes modules of the same shape for one, so each gets a provider with its name. */
const named = (name, provider, metadata = {}) => ({
  module: moduleOf({}),
  providers: [{ provide: name, ...provider }],
  exports: [name],
  ...metadata,
});

/**
 * Returns modules of each kind that Nest sorts differently.
 * @param hooksOf returns the hooks of the provider with this name
 */
function modulesOfEachKind(hooksOf) {
  const hooked = (name, inject = [], metadata = {}) =>
    named(name, { inject, useFactory: () => hooksOf(name) }, metadata);
  const source = hooked("source", ["deep source"], { imports: [hooked("deep source")] });
  const lazy = hooked("lazy", [ASPEN_CLIENT]);
  return [
    hooked("global", [], { global: true }),
    hooked("global with the client", [ASPEN_CLIENT, "source"], { global: true, imports: [source] }),
    hooked("plain", [ASPEN_CLIENT], { imports: [hooked("nested", ["global"])] }),
    // A module that is loaded before the first hook gets all hooks.
    named("loader", { inject: [LazyModuleLoader], useFactory: async (loader) => void (await loader.load(() => lazy)) }),
  ];
}

const HOOKED = ["config", "deep source", "global", "global with the client", "lazy", "nested", "plain", "source"];

const PLACES = {
  "the first import": (root, others) => [root, ...others],
  "an import in the middle": (root, others) => others.toSpliced(2, 0, root),
  "the last import": (root, others) => [...others, root],
  "an import of a module": (root, others) => [moduleOf({ imports: [root] }), ...others],
  "an import of a global module": (root, others) => [
    ...others,
    { module: moduleOf({ imports: [root] }), global: true },
  ],
};

test.each(Object.keys(PLACES))("Aspen starts and stops around all other hooks, with forRoot as %s", async (place) => {
  await using client = await openMemory();
  const seen = { start: [], destroy: [], shutdown: [] };
  let isJobDone = false;
  const started = Promise.withResolvers();
  const processor = processorOf("mails", async () => {
    started.resolve();
    await client.queue("mails").counts();
    await setImmediate();
    isJobDone = true;
  });
  const note = async (hook, name, look) => {
    await setImmediate();
    seen[hook].push([name, await look()]);
  };
  let workerCount = 0;
  const queue = client.queue.bind(client);
  client.queue = (...given) => {
    const made = queue(...given);
    return { ...made, work: (...how) => (workerCount += 1) && made.work(...how) };
  };
  const write = () =>
    client.put("last", "").then(
      () => "stored",
      (error) => error.code,
    );
  const hooksOf = (name) => ({
    onApplicationBootstrap: () => note("start", name, () => workerCount),
    onModuleDestroy: () => void seen.destroy.push([name, isJobDone]),
    onApplicationShutdown: () => note("shutdown", name, write),
  });
  const root = AspenModule.forRootAsync({
    imports: [named("config", { useFactory: () => hooksOf("config") })],
    inject: ["config"],
    useFactory: () => ({ client, closeClient: true }),
  });
  const imports = PLACES[place](root, modulesOfEachKind(hooksOf));
  const app = await NestFactory.createApplicationContext(moduleOf({ imports, providers: [processor] }), {
    logger: false,
    abortOnError: false,
  });
  await client.queue("mails").add("first");
  await started.promise;
  await app.close();
  const all = (value) => Object.fromEntries(HOOKED.map((name) => [name, value]));
  expect(Object.fromEntries(seen.start)).toEqual(all(0));
  expect(Object.fromEntries(seen.destroy)).toEqual(all(true));
  expect(Object.fromEntries(seen.shutdown)).toEqual(all("stored"));
  expect(await write()).toBe("shutting_down");
});

test("a module that is loaded after the start gets the client and the queue of the others", async () => {
  await using client = await openMemory();
  const shared = moduleOf({ imports: [AspenModule.registerQueue({ name: "mails", attempts: 2 })] });
  const app = await boot({ imports: [AspenModule.forRoot({ client, closeClient: true }), shared] });
  const mails = app.get(getQueueToken("mails"));
  const User = classOf([ASPEN_CLIENT, getQueueToken("mails")]);
  const lazy = moduleOf({ imports: [AspenModule.registerQueue({ name: "mails" })], providers: [User] });
  const loaded = await app.get(LazyModuleLoader).load(() => lazy);
  expect(loaded.get(User).injected[0]).toBe(client);
  expect(loaded.get(User).injected[1]).toBe(mails);
  await app.close();
  await expect(client.get("key")).rejects.toMatchObject({ code: "shutting_down" });
});

test("valuesOf sees the values of all modules before their factories run", async () => {
  const app = await boot({
    imports: [named("value", { useValue: 1 }), named("value", { useValue: 2 })],
    providers: [
      NEST_MODULES_PROVIDER,
      { provide: "seen", inject: [NestModules], useFactory: (modules) => modules.valuesOf("value") },
    ],
  });
  expect(app.get("seen")).toEqual([1, 2]);
});

test("list has each singleton once, and creates scoped providers in their own module", async () => {
  const Base = classOf();
  const [Plain, Routes, Transient] = [classOf([], Base), classOf([], Base), classOf([], Base)];
  const Scoped = classOf([REQUEST, "place"], Base);
  Controller()(Routes);
  Injectable({ scope: Scope.TRANSIENT })(Transient);
  const placed = (useValue) => ({ module: moduleOf({}), providers: [Scoped, { provide: "place", useValue }] });
  const app = await boot({
    imports: [placed("one"), placed("other")],
    controllers: [Routes],
    providers: [NEST_MODULES_PROVIDER, Plain, Transient, { provide: "alias", useExisting: Plain }],
  });
  const listed = app.get(NestModules).list();
  const sourcesOf = (Type) => listed.filter(({ type }) => type === Type).map(({ source }) => source);
  expect(sourcesOf(Plain)).toEqual([{ kind: "singleton", instance: app.get(Plain) }]);
  expect(sourcesOf(Routes)).toEqual([{ kind: "singleton", instance: app.get(Routes) }]);
  expect(sourcesOf(Transient)).toMatchObject([{ kind: "scoped" }]);
  const request = { id: "a" };
  expect(await Promise.all(sourcesOf(Scoped).map(({ create }) => create(request)))).toMatchObject([
    { injected: [request, "one"] },
    { injected: [request, "other"] },
  ]);
});
