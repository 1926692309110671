/** A proxy on loopback that records the requests to an S3 server, and injects faults. */
import { once } from "node:events";
import {
  createServer,
  request as forward,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type ServerResponse,
} from "node:http";
import type { AddressInfo } from "node:net";
import type { Writable } from "node:stream";
import { s3Variables } from "./s3-variables.ts";

export interface S3Request {
  /** Counts all requests from 1. */
  readonly number: number;
  readonly operation: "list" | "get" | "put" | "delete" | "begin" | "part" | "complete" | "abort" | "listUploads";
  /** `/BUCKET/KEY` */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
}

export type S3Fault =
  /** The proxy answers by itself. */
  | {
      readonly kind: "answer";
      readonly status: number;
      readonly body: string;
      readonly headers?: Record<string, string>;
    }
  /** The connection falls silent or closes: at once, or after some bytes of an upload's body or else of the answer's. */
  | { readonly kind: "stall" | "cut"; readonly afterBytes?: number };

export interface S3Proxy {
  readonly endpoint: string;
  /** See `s3Variables`. */
  readonly env: Record<string, string | undefined>;
  readonly requests: readonly S3Request[];
  /** Decides on each request, which waits until then. Without a fault, it is passed on. */
  onRequest: (request: S3Request) => S3Fault | undefined | Promise<S3Fault | undefined>;
  stop(): Promise<void>;
}

export function s3Error(status: number, code: string): Extract<S3Fault, { kind: "answer" }> {
  return { kind: "answer", status, body: `<Error><Code>${code}</Code><Message>injected</Message></Error>` };
}

export const SLOW_DOWN = s3Error(503, "SlowDown");
export const FULL = s3Error(507, "XMinioStorageFull");

export async function startS3Proxy(target: string): Promise<S3Proxy> {
  const requests: S3Request[] = [];
  const serve = async (incoming: IncomingMessage, response: ServerResponse): Promise<void> => {
    const request = { number: requests.length + 1, ...describeRequest(incoming) };
    requests.push(request);
    const fault = await proxy.onRequest(request);
    if (response.destroyed) return;
    if (fault?.kind === "answer") {
      incoming.resume().on("end", () => response.writeHead(fault.status, fault.headers).end(fault.body));
      return;
    }
    const strike = (): void => void (fault?.kind === "cut" && response.destroy());
    const bytesMax = fault === undefined ? Infinity : fault.afterBytes;
    if (bytesMax === undefined) return strike();
    const { method, headers, url: path } = incoming;
    // The header `host` stays as it is, because it is signed.
    const outgoing = forward(target, { method, headers, path, agent: false }, (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
      pass(
        answer.on("error", () => response.destroy()),
        response,
        bytesMax,
        strike,
      );
    });
    outgoing.on("error", () => response.destroy());
    response.on("close", () => outgoing.destroy());
    pass(incoming, outgoing, method === "PUT" ? bytesMax : Infinity, strike);
  };
  const server = createServer({ requestTimeout: 0 }, (incoming, response) => void serve(incoming, response));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stop = async (): Promise<void> => {
    server.close().closeAllConnections();
    await once(server, "close");
  };
  const proxy: S3Proxy = { endpoint, env: s3Variables(endpoint), requests, onRequest: () => undefined, stop };
  return proxy;
}

/** Passes on a body. If it has more than `bytesMax`, the rest stays unread, and `strike` is called. */
function pass(from: IncomingMessage, to: Writable, bytesMax: number, strike: () => void): void {
  let leftBytes = bytesMax;
  from.on("end", () => leftBytes >= 0 && to.end());
  from.on("data", (chunk: Buffer) => {
    const piece = chunk.subarray(0, leftBytes);
    leftBytes -= chunk.length;
    from.pause();
    to.write(piece, () => (leftBytes < 0 ? strike() : from.resume()));
  });
}

export function describeRequest({ method, url = "", headers }: IncomingMessage): Omit<S3Request, "number"> {
  const { pathname, searchParams: query } = new URL(url, "http://127.0.0.1");
  return { operation: operationOf(method, query), path: decodeURIComponent(pathname), query, headers };
}

function operationOf(method: string | undefined, query: URLSearchParams): S3Request["operation"] {
  if (query.has("uploads")) return method === "POST" ? "begin" : "listUploads";
  if (method === "POST") return "complete";
  if (method === "PUT") return query.has("uploadId") ? "part" : "put";
  if (method === "DELETE") return query.has("uploadId") ? "abort" : "delete";
  return query.has("list-type") ? "list" : "get";
}
