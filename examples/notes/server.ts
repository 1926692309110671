/** Starts a node, serves the page, and issues a ticket to each browser. */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { connect, open } from "aspen";
import { build, createServer, preview, type Connect, type InlineConfig } from "vite";
import type { Pass } from "./src/pass.ts";

const DOCUMENT = "notes";
/** A page can edit offline for as long as its ticket is valid. */
const TICKET_TTL_MS = 8 * 3_600_000;
const POLICY = "default-src 'self'; connect-src 'self' blob: ws://127.0.0.1:*; img-src 'self' data:";

const { values: flags } = parseArgs({
  options: {
    port: { type: "string", default: "7680" },
    "node-port": { type: "string", default: "7681" },
    data: { type: "string", default: join(import.meta.dirname, ".aspen") },
    dev: { type: "boolean", default: false },
  },
});
const origins = [`http://localhost:${flags.port}`, `http://127.0.0.1:${flags.port}`];

// This client is an administrator. It stays on the server.
const aspen = process.env["ASPEN_TICKET"]
  ? await connect()
  : await open({
      directory: flags.data,
      listen: [`/ip4/127.0.0.1/tcp/${flags["node-port"]}/ws`],
      allowedOrigins: origins,
    });
const existing = (await aspen.documents.list()).find(({ name }) => name === DOCUMENT);
const { documentId } = existing ?? (await aspen.documents.create(DOCUMENT));

/** A real application checks the user's session first, and chooses the prefixes for that user. */
async function issuePass(): Promise<Pass> {
  const expiresAtMs = Date.now() + TICKET_TTL_MS;
  const ticket = await aspen.documents.open(DOCUMENT).createTicket({
    grants: [
      { access: "write", prefix: "list/" },
      { access: "write", prefix: "text/" },
    ],
    ttlMs: TICKET_TTL_MS,
  });
  return { documentId, ticket, expiresAtMs };
}

const ticketRoute: Connect.SimpleHandleFunction = (request, response) => {
  if (request.method !== "POST" || !origins.includes(request.headers.origin ?? "")) {
    response.writeHead(403).end();
    return;
  }
  // The page says what it has, and gets a new ticket when half of that one's time has passed.
  const held = new URLSearchParams(request.url?.split("?")[1]);
  if (held.get("document") === documentId && Number(held.get("expires")) > Date.now() + TICKET_TTL_MS / 2) {
    response.writeHead(204).end();
    return;
  }
  issuePass().then(
    (pass) => {
      response.writeHead(200, { "content-type": "application/json", "cache-control": "no-store" });
      response.end(JSON.stringify(pass));
    },
    (error: unknown) => {
      console.error("No ticket was issued:", error);
      response.writeHead(503).end();
    },
  );
};

const address = { host: "127.0.0.1", port: Number(flags.port), strictPort: true };
const config: InlineConfig = {
  root: import.meta.dirname,
  logLevel: "warn",
  // The development server offers every file of this folder, and the data of the node holds its secret.
  server: { ...address, fs: { allow: ["src", "index.html"] }, watch: { ignored: ["**/.aspen/**"] } },
  preview: { ...address, headers: { "content-security-policy": POLICY } },
  plugins: [
    {
      name: "tickets",
      configureServer: ({ middlewares }) => void middlewares.use("/api/ticket", ticketRoute),
      configurePreviewServer: ({ middlewares }) => void middlewares.use("/api/ticket", ticketRoute),
    },
  ],
};
if (!flags.dev) await build(config);
const web = flags.dev ? await (await createServer(config)).listen() : await preview(config);
console.log(`Open ${origins[0]} in two windows. Ctrl-C stops the server.`);

await new Promise((resolve) => {
  // Vite's own listener would end the process before the node has stopped.
  process.removeAllListeners("SIGTERM").once("SIGTERM", resolve).once("SIGINT", resolve);
});
await web.close();
await aspen.close();
