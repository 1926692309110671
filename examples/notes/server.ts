/** Starts a node, serves the page, and issues a ticket to each browser. */
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { connect, open } from "aspen";
import { build, createServer, preview, type Connect, type InlineConfig } from "vite";

/** A page can edit offline for as long as its ticket is valid. */
const TICKET_TTL_MS = 8 * 3_600_000;
const POLICY = "default-src 'self'; connect-src 'self' blob: ws://127.0.0.1:*; img-src 'self' data:";

const { values: flags } = parseArgs({
  options: {
    port: { type: "string", default: "7680" },
    "node-port": { type: "string" },
    peers: { type: "string" },
    origin: { type: "string" },
    data: { type: "string", default: join(import.meta.dirname, ".aspen") },
    dev: { type: "boolean", default: false },
  },
});
const origins = flags.origin ? [flags.origin] : [`http://localhost:${flags.port}`, `http://127.0.0.1:${flags.port}`];

// This client is an administrator. It stays on the server.
const node = process.env["ASPEN_TICKET"]
  ? undefined
  : await open({
      directory: flags.data,
      announce: `${origins.at(-1)?.replace("http", "ws")}/aspen`,
      allowedOrigins: origins,
      // Only for several instances.
      listen: flags["node-port"] && `127.0.0.1:${flags["node-port"]}`,
      peers: flags.peers?.split(","),
      secret: process.env["ASPEN_SECRET"],
    });
const aspen = node ?? (await connect());
const notes = await aspen.documents.ensure("notes");

/** A real application checks the user's session first, and chooses the document or the prefixes for that user. */
function issueTicket(): Promise<string> {
  return notes.createTicket({
    grants: [
      { access: "write", prefix: "list/" },
      { access: "write", prefix: "text/" },
    ],
    ttlMs: TICKET_TTL_MS,
  });
}

const ticketRoute: Connect.SimpleHandleFunction = (request, response) => {
  if (request.method !== "POST" || !origins.includes(request.headers.origin ?? "")) {
    response.writeHead(403).end();
    return;
  }
  issueTicket().then(
    (ticket) => response.writeHead(200, { "content-type": "text/plain", "cache-control": "no-store" }).end(ticket),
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
  build: {
    // Other instances may be serving the folder.
    emptyOutDir: false,
    // Yjs gets a file of its own, because the page's code would otherwise exceed the size that Vite advises.
    rolldownOptions: { output: { codeSplitting: { groups: [{ name: "yjs", test: /node_modules[\\/]yjs[\\/]/ }] } } },
  },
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
web.httpServer?.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
  if (node !== undefined && request.url === "/aspen") node.handleUpgrade(request, socket, head);
  // The development server has a WebSocket of its own.
  else if (!flags.dev) socket.destroy();
});

await new Promise((resolve) => {
  // Vite's own listener would end the process before the node has stopped.
  process.removeAllListeners("SIGTERM").once("SIGTERM", resolve).once("SIGINT", resolve);
  console.log(`Open ${origins[0]} in two windows. Ctrl-C stops the server.`);
});
await web.close();
await aspen.close();
