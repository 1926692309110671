/**
 * Finds ports that stay free until a test's program starts, and while it restarts. They lie below the range that the
 * operating system assigns by itself, and test files that run at the same time use different ranges.
 */
import { randomInt } from "node:crypto";
import { createServer } from "node:net";

const RANGE_COUNT = 8;
const RANGE_PORTS = 2_500;
/** Browsers refuse port 10080. */
const FIRST_PORT = 10_100 + (Number(process.env["VITEST_POOL_ID"] ?? 0) % RANGE_COUNT) * RANGE_PORTS;

let offset = randomInt(RANGE_PORTS);

export async function freePort(): Promise<number> {
  for (let attempt = 0; attempt < RANGE_PORTS; attempt += 1) {
    offset = (offset + 1) % RANGE_PORTS;
    const port = FIRST_PORT + offset;
    if (await isFree(port)) return port;
  }
  throw new Error("no port is free");
}

export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort));
}

/** Returns a first port for `aspen up`, and reserves the next ones too, because its nodes use consecutive ports. */
export async function freeClusterPort(): Promise<number> {
  const [first = 0] = await freePorts(8);
  return first;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}
