import { freePort } from "../../support/helpers/free-ports.ts";

/** Replaces the local ports in a page's code with free ones, because they may be in use on this machine. */
export async function onFreePorts(code: string): Promise<string> {
  let changed = code;
  for (const address of new Set(code.match(/127\.0\.0\.1:7\d{3}\b/g))) {
    changed = changed.replaceAll(address, `127.0.0.1:${await freePort()}`);
  }
  return changed;
}
