import { once } from "node:events";
import { createServer } from "node:net";
import { AspenError } from "@aspenjs/runtime";
import { systemErrorCode } from "@aspenjs/runtime/internal/fs";
import { limits } from "../../../limits.ts";

export const LOCAL_HOST = "127.0.0.1";
const PORT_MAX = 65_535;
const PORT_TAKEN_ERRORS = ["EADDRINUSE", "EACCES"];

/** Returns the first free ports from the base on, in ascending order. @throws AspenError `unavailable` */
export async function findFreePorts(count: number, base: number, skipped: readonly number[] = []): Promise<number[]> {
  const ports: number[] = [];
  const last = Math.min(PORT_MAX, base + limits.upPortsTriedMax);
  for (let port = base; port <= last && ports.length < count; port += 1) {
    if (!skipped.includes(port) && (await isFree(port))) ports.push(port);
  }
  if (ports.length === count) return ports;
  throw new AspenError(
    "unavailable",
    `found only ${ports.length} free ports from ${base} to ${last}, ${count} are needed; use another --port`,
  );
}

export async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  try {
    server.listen({ port, host: LOCAL_HOST, exclusive: true });
    await once(server, "listening");
    return true;
  } catch (error) {
    if (PORT_TAKEN_ERRORS.includes(systemErrorCode(error))) return false;
    throw error;
  } finally {
    server.close();
  }
}
