/** Compares the options of a caller that joins a shared directory with those of the node that runs there already. */
import { isDeepStrictEqual } from "node:util";
import { wrongCall } from "@aspenjs/kv/internal";
import { assertSameLogStore } from "../backend-options.ts";
import type { NodeSettings } from "./thread-messages.ts";

/**
 * Refuses options that the running node does not have, because the caller would rely on them in vain. For example, it
 * would believe that backups are made. The caller may leave an option out, or restate a default that the node uses.
 * @throws AspenError `invalid_request`, which names the options, but not their values
 */
export async function assertRunsWith(directory: string, given: NodeSettings, running: NodeSettings): Promise<void> {
  assertSameLogStore(directory, given, running);
  const actual = valuesOf(running);
  const others = [...valuesOf(given)].filter(([name, value]) => !isDeepStrictEqual(value, actual.get(name)));
  if (others.length === 0) return;
  // The import is dynamic, because it loads the code of a node, which this caller does not need otherwise.
  const { defaultsOf } = await import("./setting-defaults.ts");
  const defaults = valuesOf(await defaultsOf(directory));
  const names = others.flatMap(([name, value]) => (!actual.has(name) && value === defaults.get(name) ? [] : name));
  if (names.length === 0) return;
  const problem = `the node in ${directory} runs already, with other options: ${names.join(", ")}`;
  const remedy = "Give every open of this directory the same options, and close all of its users to change them";
  throw wrongCall(`${problem}. ${remedy}`, 'open({ directory: "data", shared: true, ...options })');
}

/** Returns the options that are set, by names such as `backups.to`. Lists are sorted, because their order has no meaning. */
function valuesOf(settings: object, prefix = ""): Map<string, unknown> {
  const entries = Object.entries(settings).flatMap(([name, value]: [string, unknown]): [string, unknown][] => {
    // An empty list of addresses stands for a missing option, but an empty list of origins admits no page.
    if (Array.isArray(value)) {
      return value.length > 0 || name === "allowedOrigins" ? [[name, value.map(String).toSorted()]] : [];
    }
    if (typeof value === "object" && value !== null) return [...valuesOf(value, `${name}.`)];
    return value === undefined ? [] : [[prefix + name, value]];
  });
  return new Map(entries);
}
