import { on } from "node:events";
import { connect } from "node:net";
import { Command } from "commander";
import { inParallel } from "../callers.ts";
import { wholeNumber } from "../flags.ts";
import { HOST } from "../servers.ts";
import { quantile } from "../statistics.ts";
import { printTable } from "../table.ts";

/** There are so many users that each makes less than one request a second, so no requests share a session renewal. */
const USERS = 20_000;
const CALLERS = 64;
const POINTS = [
  { path: "/me", callers: CALLERS, users: USERS },
  { path: "/me", callers: CALLERS, users: CALLERS },
  { path: "/report", callers: CALLERS, users: USERS },
  { path: "/report", callers: 1, users: USERS },
  { path: "/sign-in", callers: CALLERS, users: USERS },
] as const;
const POINT_MS = 2_000;
const ROUNDS = 3;

export const expressCommand = new Command("express")
  .description("requests a second of running variants of examples/express, with LIMIT=1000000; prints Markdown")
  .argument("<ports...>", "where they listen on this machine")
  .action(async (ports: readonly string[]) => {
    const servers = ports.map((port) => ({ port: wholeNumber(port), cookies: [] as string[], next: 0 }));
    for (const { port, cookies } of servers) {
      let user = 0;
      const note = (head: string): unknown => cookies.push(/set-cookie: ([^;]+)/i.exec(head)?.[1] ?? "");
      await load(port, CALLERS, () => (user < USERS ? signIn(user++) : undefined), note);
    }
    const rows = [];
    for (const { path, callers, users } of POINTS) {
      const rates = servers.map((): number[] => []);
      for (let round = 0; round < ROUNDS; round += 1) {
        for (const [position, server] of servers.entries()) {
          const endMs = performance.now() + POINT_MS;
          const next = (): string | undefined => {
            if (performance.now() >= endMs) return undefined;
            const user = server.next++ % users;
            if (path === "/sign-in") return signIn(user);
            return `GET ${path} HTTP/1.1\r\nHost: a\r\nCookie: ${server.cookies[user]}\r\n\r\n`;
          };
          rates[position]?.push(await load(server.port, callers, next));
        }
      }
      rows.push([path, callers, users, ...rates.map((each) => quantile(each, 0.5))]);
    }
    printTable(["request", "callers", "users", ...ports], rows);
  });

function signIn(user: number): string {
  const body = `user=${user}@example.com`;
  const type = "Content-Type: application/x-www-form-urlencoded";
  return `POST /sign-in HTTP/1.1\r\nHost: a\r\n${type}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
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
      if (!/^HTTP\/1\.1 (200|303)/.test(response)) throw new Error(`a request has failed:\n${response}`);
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
