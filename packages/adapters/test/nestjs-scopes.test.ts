/**
 * Runs the same providers with Aspen and with `@nestjs/bullmq`, and compares which instances each job gets. The latter needs no
 * Redis for that, because it resolves providers in the function that it gives to its worker.
 */
import { openMemory } from "@aspenjs/embedded";
import * as bull from "@nestjs/bullmq";
import { Injectable, Scope } from "@nestjs/common";
import { ContextIdFactory, INQUIRER, NestFactory, REQUEST } from "@nestjs/core";
import { Queue, Worker } from "bullmq";
import { afterEach, expect, test } from "vitest";
import * as aspen from "../src/nestjs/index.ts";
import { classOf, moduleOf, processorOf } from "./nestjs-parts.ts";

const JOBS = ["oak", "elm", "oak", "elm"].map((tenant, number) => ({ tenant, number }));
const DURABLE = { scope: Scope.REQUEST, durable: true };

const boot = (metadata) =>
  NestFactory.createApplicationContext(moduleOf(metadata), { logger: false, abortOnError: false });

/** `run` returns the result of each job. `dataOf` finds what was added in the value of `JOB_REF`. */
const ASPEN = {
  ...aspen,
  dataOf: (reference) => reference?.job,
  async run(providers) {
    await using client = await openMemory();
    const app = await boot({
      imports: [aspen.AspenModule.forRoot({ client, defaultQueueOptions: { worker: { onFail() {} } } })],
      providers,
    });
    const queue = client.queue("mails", { attempts: 1, keep: { completed: { count: 10 } } });
    const results = [];
    for (const job of JOBS) {
      results.push(await queue.result((await queue.add(job)).id).catch((error) => error.cause.message));
    }
    await app.close();
    return results;
  },
};

const BULLMQ = {
  ...bull,
  dataOf: (reference) => reference?.data,
  async run(providers) {
    const handlers = [];
    bull.BullModule.workerClass = class {
      constructor(_name, handler) {
        handlers.push(handler);
      }
      async close() {}
    };
    bull.BullModule.queueClass = class {
      async close() {}
    };
    const app = await boot({ imports: [bull.BullModule.registerQueue({ name: "mails" })], providers });
    const results = [];
    for (const data of JOBS) results.push(await handlers[0]({ data }).catch((error) => error.message));
    await app.close();
    return results;
  },
};

afterEach(() => {
  ContextIdFactory.apply(undefined);
  bull.BullModule.queueClass = Queue;
  bull.BullModule.workerClass = Worker;
});

/** Gives the durable providers of each tenant a context of their own, as the manual of Nest does. */
function groupByTenant({ dataOf }, hasPayload) {
  const tenants = new Map();
  ContextIdFactory.apply({
    attach(contextId, request) {
      const { tenant } = dataOf(request);
      if (!tenants.has(tenant)) tenants.set(tenant, ContextIdFactory.create());
      const resolve = ({ isTreeDurable }) => (isTreeDurable ? tenants.get(tenant) : contextId);
      return hasPayload ? { resolve, payload: { tenant } } : resolve;
    },
  });
}

function scoped(options, inject) {
  const type = classOf(inject);
  Injectable(options)(type);
  return type;
}

/** Each function returns the options and the dependencies of a processor, and all other providers. */
const LAYOUTS = {
  "a singleton with a transient dependency": () => {
    const Log = scoped({ scope: Scope.TRANSIENT });
    return { inject: [Log], providers: [Log] };
  },
  "a request-scoped processor": ({ JOB_REF }) => {
    const Shared = scoped({});
    return { options: { scope: Scope.REQUEST }, inject: [JOB_REF, REQUEST, Shared], providers: [Shared] };
  },
  "a request-scoped dependency that two providers inject": () => {
    const Unit = scoped({ scope: Scope.REQUEST }, [REQUEST]);
    const Service = scoped({}, [Unit]);
    return { inject: [Unit, Service], providers: [Unit, Service] };
  },
  "a request-scoped factory": () => ({
    inject: ["unit"],
    providers: [{ provide: "unit", inject: [REQUEST], useFactory: async (request) => ({ injected: [request] }) }],
  }),
  "transient and request-scoped dependencies": () => {
    const Log = scoped({ scope: Scope.TRANSIENT });
    const Unit = scoped({ scope: Scope.REQUEST }, [Log]);
    return { inject: [Log, Unit], providers: [Log, Unit] };
  },
  "a transient dependency that injects INQUIRER": () => {
    const inject = [INQUIRER];
    const useFactory = (inquirer) => ({ injected: [inquirer?.constructor.name] });
    const log = { provide: "log", scope: Scope.TRANSIENT, inject, useFactory };
    return { options: { scope: Scope.REQUEST }, inject: ["log"], providers: [log] };
  },
  "a durable dependency": () => {
    const Pool = scoped(DURABLE, [REQUEST]);
    return { inject: [Pool], providers: [Pool] };
  },
  "a durable dependency beside the job": ({ JOB_REF }) => {
    const Pool = scoped(DURABLE, [REQUEST]);
    return { options: { scope: Scope.REQUEST }, inject: [Pool, JOB_REF], providers: [Pool] };
  },
  "a durable factory behind a request-scoped dependency": () => {
    const pool = { provide: "pool", ...DURABLE, inject: [REQUEST], useFactory: (request) => ({ injected: [request] }) };
    const Unit = scoped({ scope: Scope.REQUEST, durable: false }, ["pool"]);
    return { inject: [Unit], providers: [pool, Unit] };
  },
  "a durable processor": () => ({ options: DURABLE, inject: [REQUEST], providers: [] }),
};

/** Returns a tree for each job, in which instances have numbers in the order of their first appearance. */
function treesOf(side, layout, strategy) {
  if (strategy !== "no strategy") groupByTenant(side, strategy === "a payload");
  const numbers = new Map();
  const treeOf = (value) => {
    if (side.dataOf(value) !== undefined) return `job ${side.dataOf(value).number}`;
    if (value?.injected === undefined) return value ?? null;
    if (!numbers.has(value)) numbers.set(value, numbers.size);
    return [numbers.get(value), ...value.injected.map(treeOf)];
  };
  const { options, inject, providers } = LAYOUTS[layout](side);
  const processor = classOf(inject, side.WorkerHost, {
    async process() {
      return treeOf(this);
    },
  });
  side.Processor({ name: "mails", ...options })(processor);
  return side.run([processor, ...providers]);
}

const CASES = Object.keys(LAYOUTS).flatMap((layout) =>
  ["no strategy", "no payload", "a payload"].map((strategy) => [layout, strategy]),
);

test.each(CASES)("%s resolves as in @nestjs/bullmq, with %s", async (layout, strategy) => {
  const expected = await treesOf(BULLMQ, layout, strategy);
  expect(expected).toEqual(JOBS.map(() => expect.any(Array)));
  expect(await treesOf(ASPEN, layout, strategy)).toEqual(expected);
});

test("the jobs of a tenant and their listeners share its durable providers", async () => {
  groupByTenant(ASPEN, true);
  const Pool = scoped(DURABLE);
  const pools = new Map(JOBS.map(({ tenant }) => [tenant, new Set()]));
  let callCount = 0;
  function note() {
    const [pool, { job }] = this.injected;
    pools.get(job.tenant).add(pool);
    callCount += 1;
  }
  const how = { inject: [Pool, aspen.JOB_REF], events: { completed: note } };
  await ASPEN.run([Pool, processorOf({ name: "mails", scope: Scope.REQUEST }, note, how)]);
  expect(callCount).toBe(2 * JOBS.length);
  expect([...pools.values()].map(({ size }) => size)).toEqual([1, 1]);
  expect(pools.get("oak").isDisjointFrom(pools.get("elm"))).toBe(true);
});

test.each([ASPEN, BULLMQ])("a strategy that throws fails the job (%#)", async (side) => {
  ContextIdFactory.apply({ attach: (_contextId, request) => request.headers["x-tenant"] });
  const processor = classOf([], side.WorkerHost, { async process() {} });
  side.Processor({ name: "mails", scope: Scope.REQUEST })(processor);
  expect(await side.run([processor])).toEqual(JOBS.map(() => expect.stringContaining("x-tenant")));
});

// Here the two differ, because `@nestjs/bullmq` runs all jobs on one object whose constructor Nest has never called.
test("a transient processor is created for each job", async () => {
  const instances = new Set();
  function count() {
    return [instances.add(this).size, ...this.injected];
  }
  const processor = processorOf({ name: "mails", scope: Scope.TRANSIENT }, count, { inject: ["value"] });
  const results = await ASPEN.run([processor, { provide: "value", useValue: "given" }]);
  expect(results).toEqual(JOBS.map(({ number }) => [number + 1, "given"]));
});
