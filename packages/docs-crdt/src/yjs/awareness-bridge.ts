/**
 * Connects an `Awareness` of y-protocols to the `PresenceTable` of a document. Only JSON objects of bounded size and
 * depth reach the awareness, and no peer changes its local state (DW6 of SPEC.md).
 */
import { AspenError } from "@aspenjs/runtime";
import { bindToContext, textByteLength } from "@aspenjs/runtime/internal";
import { limits } from "../limits.ts";
import type { Member, PresenceTable } from "../presence/presence-table.ts";
import { parseAwarenessState } from "./awareness-state.ts";

/** The members of `Awareness` in `y-protocols/awareness` that a provider uses. Aspen does not import that package. */
export interface YjsAwareness {
  readonly clientID: number;
  readonly states: Map<number, object>;
  readonly meta: Map<number, { clock: number; lastUpdated: number }>;
  on(name: string, listener: (changes: Record<"added" | "updated" | "removed", number[]>) => void): void;
  off(name: string, listener: (changes: Record<"added" | "updated" | "removed", number[]>) => void): void;
  emit(name: string, parameters: unknown[]): void;
}

type Changes = Record<"added" | "updated" | "removed", number[]>;

export interface AwarenessBridgeDeps {
  readonly table: PresenceTable;
  readonly key: string;
  readonly awareness: YjsAwareness;
  /** The `origin` that is passed to the listeners of the awareness when the state of a remote client changes. */
  readonly origin: object;
  readonly onError: (error: unknown) => void;
}

export class AwarenessBridge {
  readonly #deps: AwarenessBridgeDeps;
  readonly #member: Member;
  /** The JSON text of each remote state that this bridge has put into the awareness, by client id. */
  readonly #shown = new Map<number, string>();

  constructor(deps: AwarenessBridgeDeps) {
    this.#deps = deps;
    const { table, key, awareness } = deps;
    this.#member = { key, client: awareness.clientID, onStates: bindToContext((states) => this.#show(states)) };
    awareness.on("update", this.#onUpdate);
    table.join(this.#member);
    this.#publish();
  }

  /**
   * Removes the remote states from the awareness, and leaves the table. The local state stays, because
   * `setLocalStateField` would do nothing without it.
   */
  close(): void {
    this.#deps.awareness.off("update", this.#onUpdate);
    this.#show(Array.from(this.#shown.keys(), (client) => ({ client, state: undefined })));
    this.#deps.table.leave(this.#member);
  }

  readonly #onUpdate = ({ added, updated, removed }: Changes): void => {
    if ([added, updated, removed].some((clients) => clients.includes(this.#member.client))) this.#publish();
  };

  #publish(): void {
    const { table, awareness, onError } = this.#deps;
    let text: string | undefined;
    try {
      text = textOf(awareness.states.get(this.#member.client));
    } catch (error) {
      onError(error);
    }
    table.setState(this.#member, text);
  }

  /**
   * Puts remote states into the awareness. It does what `applyAwarenessUpdate` does, but without comparing clocks,
   * which would ignore a peer that reconnects.
   */
  #show(reports: Parameters<Member["onStates"]>[0]): void {
    const { states, meta } = this.#deps.awareness;
    const changes: Changes = { added: [], updated: [], removed: [] };
    for (const { client, state: text } of reports) {
      if (text === this.#shown.get(client) && (text === undefined || states.has(client))) continue;
      const state = text === undefined ? undefined : parseAwarenessState(text);
      if (text === undefined || state === undefined) {
        if (!this.#shown.delete(client)) continue;
        meta.delete(client);
        if (states.delete(client)) changes.removed.push(client);
        continue;
      }
      (states.has(client) ? changes.updated : changes.added).push(client);
      this.#shown.set(client, text);
      states.set(client, state);
      // `lastUpdated` is infinite to disable the timeout of Awareness, which would remove tabs whose timers are
      // throttled. A state lasts as long as its connection instead.
      meta.set(client, { clock: meta.get(client)?.clock ?? 0, lastUpdated: Number.POSITIVE_INFINITY });
    }
    if (Object.values(changes).some((clients) => clients.length > 0)) this.#emit(changes);
  }

  #emit(changes: Changes): void {
    const { awareness, origin, onError } = this.#deps;
    for (const name of ["change", "update"]) {
      try {
        awareness.emit(name, [changes, origin]);
      } catch (error) {
        // A listener of the application has thrown, perhaps because it did not expect the state that a peer has sent.
        onError(error);
      }
    }
  }
}

/**
 * Serializes the local state as JSON.
 * @throws AspenError if it is too large or too deep for peers to accept
 */
function textOf(state: object | undefined): string | undefined {
  if (state === undefined) return undefined;
  const text = JSON.stringify(state);
  const max = limits.presenceStateBytesMax;
  if (textByteLength(text) > max) {
    const message = `others do not see this awareness state, because it has more than ${max} bytes of JSON. Put large data into the document`;
    throw new AspenError("value_too_large", message, { details: { max } });
  }
  if (parseAwarenessState(text) !== undefined) return text;
  const message = `others do not see this awareness state. It must be an object of at most ${limits.presenceStateDepthMax} levels`;
  throw new AspenError("invalid_request", message);
}
