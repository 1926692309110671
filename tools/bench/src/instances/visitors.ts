import { on } from "node:events";
import { connect } from "node:net";
import { inParallel } from "../harness/callers.ts";
import { HOST } from "../harness/servers.ts";

const SIGNING_CALLERS = 64;

/** Makes requests of the signed-in users to an application that has their sessions. It returns their number per second. */
export type Visit = (port: number, callers: number, durationMs: number) => Promise<number>;

/** Signs users in at the Express application on the port. They then make their requests in rotation. */
export async function signIn(port: number, users: number): Promise<Visit> {
  const cookies: string[] = [];
  const note = (head: string): unknown => cookies.push(/set-cookie: ([^;]+)/i.exec(head)?.[1] ?? "");
  let signedIn = 0;
  await load(
    port,
    SIGNING_CALLERS,
    () => (signedIn++ < users ? "POST /sign-in HTTP/1.1\r\nHost: a\r\n\r\n" : undefined),
    note,
  );
  let visits = 0;
  const visit = (): string => `GET /me HTTP/1.1\r\nHost: a\r\nCookie: ${cookies[visits++ % users]}\r\n\r\n`;
  await load(port, SIGNING_CALLERS, () => (visits < users ? visit() : undefined));
  return (visitedPort, callers, durationMs) => {
    const endMs = performance.now() + durationMs;
    return load(visitedPort, callers, () => (performance.now() < endMs ? visit() : undefined));
  };
}

/**
 * Sends HTTP requests, and returns their number per second. It uses plain sockets, because `fetch` would need more CPU
 * time than the server.
 */
async function load(
  port: number,
  callers: number,
  next: () => string | undefined,
  onHead?: (head: string) => unknown,
): Promise<number> {
  const startMs = performance.now();
  let count = 0;
  const call = async (): Promise<void> => {
    const socket = connect({ port, host: HOST, noDelay: true }).setEncoding("latin1");
    const chunks = on(socket, "data", { close: ["close"] });
    for (let request = next(); request !== undefined; request = next()) {
      socket.write(request);
      let response = "";
      while (!isComplete(response)) {
        const chunk = await chunks.next();
        if (chunk.done === true) throw new Error(`the server on port ${port} has closed a connection`);
        response += String(chunk.value[0]);
      }
      if (!response.startsWith("HTTP/1.1 200")) throw new Error(`a request has failed:\n${response}`);
      onHead?.(response);
      count += 1;
    }
    socket.end();
  };
  await inParallel(callers, call);
  return (1_000 * count) / (performance.now() - startMs);
}

function isComplete(response: string): boolean {
  const end = response.indexOf("\r\n\r\n");
  return end >= 0 && response.length >= end + 4 + Number(/content-length: (\d+)/i.exec(response)?.[1] ?? 0);
}
