import { hostname } from "node:os";
import { pid } from "node:process";

let host: string | undefined;

export function thisProcess(): { readonly host?: string; readonly pid?: number } {
  return { host: (host ??= hostname()), pid };
}
