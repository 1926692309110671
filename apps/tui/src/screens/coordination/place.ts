/** Where the keys of locks, queues and services are stored: a store, and the prefix within it. */
import type { Claimant } from "@aspenjs/coordination";
import { coordinationPrefixOf } from "@aspenjs/coordination/internal";
import type { KeyValueStore } from "@aspenjs/kv";
import { processText } from "@aspenjs/operator/internal";
import { AspenError } from "@aspenjs/runtime";
import type { Resources } from "../../cluster/resources.ts";
import type { Dialog } from "../../state/dialog.ts";
import type { Content, Page, PageRequest } from "../pages/page.ts";
import type { PagesScreenOptions } from "../pages/pages-screen.ts";

export interface Place {
  readonly store: KeyValueStore;
  readonly prefix: string;
}

/** The coordination prefix that the user has typed after the name of a screen, or `undefined` for the default. */
export type GivenPrefix = string | undefined;

export function placeOf({ cluster }: Resources, given: GivenPrefix): Place {
  // Locks, queues and services handle large values themselves, so they take the plain store type, without its checks.
  const store = cluster.client.store as unknown as KeyValueStore;
  return { store, prefix: given ?? coordinationPrefixOf(cluster.ticket.keyPrefixes) };
}

/**
 * Returns the function that picks a screen's first page from the text after its name. Text that ends with a slash is a
 * key prefix (`:queues billing/coordination/`), and other text is a filter (`:queues mail`).
 */
export function startAt(pageOf: (given: GivenPrefix) => Page): PagesScreenOptions["start"] {
  return (target) => (target.endsWith("/") ? { page: pageOf(target) } : { page: pageOf(undefined), filter: target });
}

export function placedPage(
  title: string,
  given: GivenPrefix,
  read: (place: Place, request: PageRequest) => Promise<Content>,
): Page {
  return {
    title,
    read: async (request) => {
      const place = placeOf(request, given);
      try {
        return await read(place, request);
      } catch (error) {
        if (!AspenError.isCode(error, "forbidden")) throw error;
        const advice = "name another prefix after the screen, as in :queues app/coordination/";
        throw new AspenError("forbidden", `the ticket may not read all of ${place.prefix}; ${advice}`, {
          cause: error,
        });
      }
    },
  };
}

/**
 * The dialog that removes a lock's holder or waiter, or a service's instance, by deleting the key that represents it.
 */
export function deleteOwnKeyDialog(title: string, key: string, lines: readonly string[]): Dialog {
  return {
    title,
    review: () => ({ lines }),
    act: async (_values, { cluster, options }) => {
      await cluster.client.store.write({ kind: "delete", key }, options);
      return { kind: "done", text: "it is removed" };
    },
  };
}

/**
 * Quotes a name or label for use in a sentence, and shortens a long one so that the rest of the sentence stays visible.
 */
export function quoted(text: string): string {
  const unitsMax = 60;
  return text.length > unitsMax ? `"${text.slice(0, unitsMax).toWellFormed()}..."` : `"${text}"`;
}

type Named = Pick<Claimant, "label" | "host" | "pid">;

/** Returns the host and the process ID as separate cells, so that cutting a long host name does not hide the ID. */
export function processCells({ host = "-", pid }: Named): readonly string[] {
  return [host, String(pid ?? "-")];
}

const GENERATED_LABEL = /^[\da-f]{16}$/;

/** Lists holders or workers by label and process. A label that is random, or only repeats the process, is left out. */
export function namesOf(all: readonly Named[]): string {
  const nameOf = (one: Named): string => {
    if (one.host === undefined || one.label === processText(one)) return one.label;
    return GENERATED_LABEL.test(one.label) ? processText(one) : `${one.label} ${processText(one)}`;
  };
  return all.map(nameOf).join(", ");
}
