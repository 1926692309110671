import { hostname } from "node:os";

let host: string | undefined;

export function thisProcess(): { readonly host?: string; readonly pid?: number } {
  // An import of `node:process` would open standard input and output, which takes milliseconds of each start.
  return { host: (host ??= hostname()), pid: process.pid };
}
