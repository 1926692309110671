/**
 * Serves `GET /metrics` on the loopback interface. Nodes have no HTTP interface, so this runs in a separate program
 * that holds a client ticket. It has no authentication: for scrapes from other machines, put a proxy with access
 * control in front of it.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { AspenError } from "@aspenjs/runtime";
import { EXPOSITION_CONTENT_TYPE } from "../exposition.ts";
import { limits } from "../limits.ts";

/** On which port to serve metrics, and where they come from. */
export interface MetricsServerOptions {
  /** The port to listen on. 0 chooses a free one. */
  readonly port: number;
  /**
   * Reads the metrics. Scrapes that arrive during a call share its result. An `AspenError` gives status 503.
   */
  readonly read: () => Promise<string>;
}

/** A running server, with the URL for Prometheus to scrape. */
export interface MetricsServer {
  readonly url: string;
  /** Closes the port and all connections, including active ones. */
  close(): Promise<void>;
}

const HOST = "127.0.0.1";
const PATH = "/metrics";
const PLAIN_TEXT = "text/plain; charset=utf-8";

/**
 * Resolves when the server listens. @throws AspenError `unavailable` when the port is not available
 * @example
 * const server = await serveMetrics({ port: 0, read: async () => expositionText(nodeFamilies(await readNodes())) });
 */
export async function serveMetrics({ port, read }: MetricsServerOptions): Promise<MetricsServer> {
  const readShared = shared(read);
  const server = createServer((request, response) => void respond(request, response, readShared));
  server.maxConnections = limits.connectionsMax;
  server.listen(port, HOST);
  try {
    await once(server, "listening");
  } catch (cause) {
    throw new AspenError("unavailable", `cannot listen on port ${port}`, { cause });
  }
  const address = server.address();
  const chosen = typeof address === "object" && address !== null ? address.port : port;
  return {
    url: `http://${HOST}:${chosen}${PATH}`,
    close: async () => {
      const closed = once(server, "close");
      server.close();
      server.closeAllConnections();
      await closed;
    },
  };
}

async function respond(request: IncomingMessage, response: ServerResponse, read: () => Promise<string>): Promise<void> {
  const [path] = (request.url ?? "").split("?");
  if (path !== PATH) return end(response, 404, PLAIN_TEXT, `metrics are at ${PATH}\n`);
  if (request.method !== "GET" && request.method !== "HEAD") return end(response, 405, PLAIN_TEXT, "only GET\n");
  try {
    end(response, 200, EXPOSITION_CONTENT_TYPE, await read());
  } catch (error) {
    // Only the messages of an AspenError are meant for clients.
    if (error instanceof AspenError) return end(response, 503, PLAIN_TEXT, `${error.code}: ${error.message}\n`);
    end(response, 500, PLAIN_TEXT, "internal error\n");
  }
}

function end(response: ServerResponse, status: number, type: string, text: string): void {
  response.writeHead(status, { "content-type": type });
  response.end(text);
}

/** Calls that overlap share one run of `read`. */
function shared(read: () => Promise<string>): () => Promise<string> {
  let running: Promise<string> | undefined;
  return () => {
    running ??= read().finally(() => {
      running = undefined;
    });
    return running;
  };
}
