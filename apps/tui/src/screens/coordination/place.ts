/** Where the keys of locks, queues and services are. */
import { AspenError, type KeyValueStore } from "@aspenjs/api";
import type { Claimant } from "@aspenjs/coordination";
import { coordinationPrefixOf } from "@aspenjs/coordination/internal";
import { processText } from "@aspenjs/operator/internal";
import type { Resources } from "../../cluster/resources.ts";
import type { Dialog } from "../../state/dialog.ts";
import type { Content, Page, PageRequest } from "../pages/page.ts";
import type { PagesScreenOptions } from "../pages/pages-screen.ts";

export interface Place {
  readonly store: KeyValueStore;
  readonly prefix: string;
}

/** The prefix that the user has named, if any. */
export type GivenPrefix = string | undefined;

export function placeOf({ cluster }: Resources, given: GivenPrefix): Place {
  // The primitives read large values themselves, so they take the store without the checks of its type.
  const store = cluster.client.store as unknown as KeyValueStore;
  return { store, prefix: given ?? coordinationPrefixOf(cluster.keyPrefixes) };
}

/** `:queues billing/coordination/` names a prefix, and `:queues mail` a text to filter by. */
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

/** Locks and services have a key for each process that takes part. */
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

/** A name or a label in a sentence, so that the rest of the sentence stays on the screen. */
export function quoted(text: string): string {
  const unitsMax = 60;
  return text.length > unitsMax ? `"${text.slice(0, unitsMax).toWellFormed()}..."` : `"${text}"`;
}

type Named = Pick<Claimant, "label" | "host" | "pid">;

/** Two cells, so that a long host name is cut and the process ID is not. */
export function processCells({ host = "-", pid }: Named): readonly string[] {
  return [host, String(pid ?? "-")];
}

const GENERATED_LABEL = /^[\da-f]{16}$/;

/** A label that says no more than the process is left out. */
export function namesOf(all: readonly Named[]): string {
  const nameOf = (one: Named): string => {
    if (one.host === undefined || one.label === processText(one)) return one.label;
    return GENERATED_LABEL.test(one.label) ? processText(one) : `${one.label} ${processText(one)}`;
  };
  return all.map(nameOf).join(", ");
}
