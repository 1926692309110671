// Sign-in, a cache, a rate limit, chat and background mail, shared by all instances of this process.
import { once } from "node:events";
import { createServer } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { createBullBoard } from "@bull-board/api";
import { ExpressAdapter } from "@bull-board/express";
import { open } from "aspen";
import { AspenAdapter } from "aspen/adapters/bull-board";
import { AspenStore as RateLimitStore } from "aspen/adapters/express-rate-limit";
import { AspenStore as SessionStore } from "aspen/adapters/express-session";
import { KeyvAspen } from "aspen/adapters/keyv";
import { createAdapter } from "aspen/adapters/socket-io";
import express, { type Request } from "express";
import { rateLimit } from "express-rate-limit";
import session from "express-session";
import { Keyv } from "keyv";
import { Server } from "socket.io";

declare module "express-session" {
  interface SessionData {
    user: string;
  }
}

const { PORT = "3000", LIMIT = "50", LISTEN, PEERS, CLUSTER_SECRET } = process.env;
const aspen = await open({
  directory: `.aspen/${PORT}`,
  shared: true,
  listen: LISTEN,
  peers: PEERS?.split(","),
  secret: CLUSTER_SECRET,
});

// The first instance chooses the secret for cookies.
const secret = await aspen.update("cookie-secret", (known) => known ?? crypto.randomUUID());
const sessions = session({
  store: new SessionStore(aspen),
  secret,
  resave: false,
  saveUninitialized: false,
  cookie: { maxAge: 86_400_000, sameSite: "strict" },
});
const limiter = rateLimit({
  store: new RateLimitStore(aspen),
  limit: Number(LIMIT),
  windowMs: 600_000,
  keyGenerator: (request) => request.session.user ?? "",
});
const cache = new Keyv<string>({ store: new KeyvAspen(aspen), ttl: 60_000 });

const mail = aspen.queue<{ to: string }>("mail", { keep: { completed: { count: 100 } } });
const worker = mail.work(
  async ({ to }, { fail }) => {
    if (!to.includes("@")) fail(new Error(`"${to}" is not a mail address`));
    await sleep(100); // A mail server would take this time.
    return `welcomed ${to}`;
  },
  { concurrency: 20 },
);
const board = new ExpressAdapter().setBasePath("/queues");
createBullBoard({
  queues: [new AspenAdapter(mail)],
  serverAdapter: board,
  options: { uiConfig: { hideRedisDetails: true } },
});

const app = express().use(sessions);
app.get("/", (_request, response) => response.sendFile("index.html", { root: import.meta.dirname }));
// Anyone may sign in under any name. Check a password here.
app.post("/sign-in", express.urlencoded(), async (request, response) => {
  const { user } = (request.body ?? {}) as { user?: unknown };
  if (typeof user !== "string" || user === "") return void response.sendStatus(400);
  await promisify(request.session.regenerate.bind(request.session))();
  request.session.user = user;
  // Before the redirect, which the browser may follow to another instance at once.
  await Promise.all([promisify(request.session.save.bind(request.session))(), mail.add({ to: user })]);
  response.redirect(303, "/");
});
app.use((request, response, next) => (request.session.user === undefined ? response.sendStatus(401) : next()));
app.get("/me", (request, response) => response.json(request.session.user));
app.get("/report", limiter, async (request, response) => {
  let report = await cache.get(request.url);
  if (report === undefined) {
    await cache.set(request.url, (report = `made on port ${PORT} at ${new Date().toISOString()}`));
  }
  response.json(report);
});
// Anyone who reaches the board can read and delete jobs. Admit only your operators.
app.use("/queues", board.getRouter() as express.Router);

const server = createServer(app);
const io = new Server(server, { adapter: createAdapter(aspen) });
io.engine.use(sessions);
io.on("connection", (socket) => {
  const { user } = (socket.request as Request).session;
  if (user === undefined) socket.disconnect();
  else socket.on("chat", (text: unknown) => typeof text === "string" && io.emit("chat", user, text));
});
await io.sockets.adapter.init();
server.listen(Number(PORT), "127.0.0.1", () => console.log(`Open http://127.0.0.1:${PORT}`));

await Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);
// A connection that stays busy would hold up the stop until the process is killed, and Aspen would hand nothing over.
setTimeout(() => server.closeAllConnections(), 5_000).unref();
await Promise.all([io.close(), worker.close()]);
await aspen.close();
