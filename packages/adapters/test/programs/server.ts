/** One process of a service with the library that its first argument names. It shares its node with the other processes. */
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { open } from "@aspenjs/embedded";

const [library, directory] = process.argv.slice(2);
let opening;
const client = () => (opening ??= open({ directory, shared: true }));

/** Serves a function of the request's JSON. */
const calling = (call) => async (request, response) => response.end(JSON.stringify(await call(await json(request))));

async function nestApplication(imports, providers, handle, decorators) {
  const { Controller, Get, Module } = await import("@nestjs/common");
  const { NestFactory } = await import("@nestjs/core");
  class Routes {
    index() {
      return handle();
    }
  }
  class Application {}
  // Node.js does not run the syntax of decorators.
  Reflect.decorate([Get()], Routes.prototype, "index", Object.getOwnPropertyDescriptor(Routes.prototype, "index"));
  Reflect.decorate([Controller(), ...decorators], Routes);
  Reflect.decorate([Module({ imports, providers, controllers: [Routes] })], Application);
  const app = await (await NestFactory.create(Application, { logger: ["error"] })).init();
  return app.getHttpAdapter().getInstance();
}

const HANDLERS = {
  "rate-limiter-flexible": async () => {
    const { RateLimiterAspen } = await import("../../src/rate-limiter-flexible/index.ts");
    const limiter = new RateLimiterAspen({ storeClient: client, points: 50, duration: 600, blockDuration: 3_600 });
    return calling(([method, key]) => limiter[method](key).catch((refusal) => ({ refusal })));
  },
  "nestjs-throttler": async () => {
    const { APP_GUARD } = await import("@nestjs/core");
    const { ThrottlerGuard, ThrottlerModule } = await import("@nestjs/throttler");
    const { AspenThrottlerStorage } = await import("../../src/nestjs-throttler/index.ts");
    const throttlers = [{ limit: 50, ttl: 600_000, blockDuration: 3_600_000 }];
    const throttler = ThrottlerModule.forRoot({ throttlers, storage: new AspenThrottlerStorage(client) });
    return nestApplication([throttler], [{ provide: APP_GUARD, useClass: ThrottlerGuard }], () => "", []);
  },
  "fastify-rate-limit": async () => {
    const { aspenStore } = await import("../../src/fastify-rate-limit/index.ts");
    const app = (await import("fastify")).fastify();
    const options = { store: aspenStore(client), max: 50, timeWindow: 600_000, ban: 100, continueExceeding: true };
    await app.register(import("@fastify/rate-limit"), options);
    await app.get("/", () => "").ready();
    return app.routing;
  },
  "express-rate-limit": async () => {
    const { rateLimit } = await import("express-rate-limit");
    const { AspenStore } = await import("../../src/express-rate-limit/index.ts");
    const app = (await import("express")).default();
    app.use(rateLimit({ store: new AspenStore(client), limit: 50, windowMs: 600_000 }));
    return app.get("/", (_request, response) => response.end());
  },
  "graphql-subscriptions": async () => {
    const { buildSchema, parse, subscribe } = await import("graphql");
    const { withFilter } = await import("graphql-subscriptions");
    const { AspenPubSub } = await import("../../src/graphql-subscriptions/index.ts");
    const pubsub = new AspenPubSub(client);
    const schema = buildSchema("type Query { unused: Int } type Subscription { posted: Int }");
    const posted = withFilter(
      () => pubsub.asyncIterableIterator("POSTED"),
      (event) => event.posted % 10 !== 0,
    );
    let reading;
    const read = async (results, count) => {
      const numbers = [];
      for await (const { data } of results) if (numbers.push(data.posted) === count) break;
      return numbers;
    };
    return calling(async ({ count, numbers }) => {
      if (numbers !== undefined) return Promise.all(numbers.map((each) => pubsub.publish("POSTED", { posted: each })));
      if (count === undefined) return reading;
      reading = read(
        await subscribe({ schema, document: parse("subscription { posted }"), rootValue: { posted } }),
        count,
      );
      // The iterator does not tell when it has started, but a later subscription does.
      return pubsub.unsubscribe(await pubsub.subscribe("OTHER", () => {})) ?? null;
    });
  },
  "better-auth": async () => {
    const { betterAuth } = await import("better-auth");
    const { memoryAdapter } = await import("better-auth/adapters/memory");
    const { toNodeHandler } = await import("better-auth/node");
    const { oneTimeToken } = await import("better-auth/plugins/one-time-token");
    const { aspenStorage } = await import("../../src/better-auth/index.ts");
    const auth = betterAuth({
      baseURL: "http://127.0.0.1",
      secret: "a secret that only this test uses, 0123456789",
      telemetry: { enabled: false },
      // Each process has its own, so whatever the other one knows has come through Aspen.
      database: memoryAdapter({ user: [], account: [], session: [], verification: [] }),
      secondaryStorage: aspenStorage(client),
      emailAndPassword: { enabled: true },
      rateLimit: { enabled: true, customRules: { "/ok": { window: 600, max: 50 } } },
      plugins: [oneTimeToken()],
    });
    return toNodeHandler(auth);
  },
  "Auth.js": async () => {
    const { Auth } = await import("@auth/core");
    const { UnstorageAdapter } = await import("@auth/unstorage-adapter");
    const { createStorage } = await import("unstorage");
    const { aspenDriver } = await import("../../src/unstorage/index.ts");
    let link;
    const config = {
      secret: "a secret that only this test uses",
      trustHost: true,
      basePath: "/auth",
      // The test uses a link twice.
      logger: { error: (error) => error.type === "Verification" || console.error(error) },
      adapter: UnstorageAdapter(createStorage({ driver: aspenDriver(client) })),
      providers: [{ id: "mail", type: "email", name: "Mail", sendVerificationRequest: ({ url }) => void (link = url) }],
    };
    return calling(async ({ path, cookie = "", form }) => {
      const request = { headers: { cookie }, ...(form && { method: "POST", body: new URLSearchParams(form) }) };
      const response = await Auth(new Request(new URL(path, "http://127.0.0.1/auth/"), request), config);
      const cookies = response.headers.getSetCookie().map((each) => each.split(";")[0]);
      return { cookie: cookies.join("; "), body: JSON.parse((await response.text()) || "null"), link };
    });
  },
  "NestJS's cache": async () => {
    const { CacheInterceptor, CacheModule } = await import("@nestjs/cache-manager");
    const { UseInterceptors } = await import("@nestjs/common");
    const { Keyv } = await import("keyv-6");
    const { KeyvAspen } = await import("../../src/keyv/index.ts");
    const cache = CacheModule.register({ stores: [new Keyv({ store: new KeyvAspen(client) })], ttl: 600_000 });
    return nestApplication([cache], [], () => ({ pid: process.pid }), [UseInterceptors(CacheInterceptor)]);
  },
  "hono-rate-limiter": async () => {
    const { Hono } = await import("hono");
    const { rateLimiter } = await import("hono-rate-limiter");
    const { AspenStore } = await import("../../src/express-rate-limit/index.ts");
    const limiter = rateLimiter({
      store: new AspenStore(client),
      limit: 50,
      windowMs: 600_000,
      keyGenerator: () => "a",
    });
    const app = new Hono().use(limiter).get("/", (context) => context.text(""));
    return async (_request, response) => {
      const { status, headers } = await app.request("/");
      response.writeHead(status, Object.fromEntries(headers)).end();
    };
  },
};

const server = createServer(await HANDLERS[library]()).listen(0, "127.0.0.1");
await once(server, "listening");
process.once("disconnect", () => {
  server.close().closeAllConnections();
  void opening?.then((aspen) => aspen.close());
});
process.send(`http://127.0.0.1:${server.address().port}`);
