/**
 * Connects all namespaces of one Socket.IO server to the other servers. It has one watch of all topics and one
 * registration, so a namespace costs the cluster nothing, and a new one hears the other servers at once. It also
 * responds to requests in namespaces that its server does not have.
 */
import { coordinate, type ClientNamespace, type Coordination } from "@aspenjs/coordination";
import { decodeMessageBatch, PREFIX_DEFAULT } from "@aspenjs/coordination/internal";
import { AspenError } from "@aspenjs/runtime";
import { bytesToHex, bytesToText, outsideContext, sleep } from "@aspenjs/runtime/internal";
import type { Change } from "@aspenjs/store-kit";
import { BACKGROUND_CLOCK, PLATFORM_CLOCK, PLATFORM_RANDOM } from "@aspenjs/store-kit/internal";
import { follow } from "../follow.ts";
import type { Lazy } from "../lazy.ts";
import { messageOf, textOf } from "./message-text.ts";
import { NO_NAMESPACE, publishText, type Content, type Message } from "./messages.ts";
import { isResponse, Requests, type Request } from "./requests.ts";

const SERVICE = "servers";
const SERVERS_PREFIX = `${PREFIX_DEFAULT}service/${SERVICE}/`;
const TOPICS_PREFIX = `${PREFIX_DEFAULT}topic/`;
const REGISTER_RETRY_MS = 1_000;

/** The adapter of one namespace. */
export interface Receiver {
  receive(message: Message): void;
}

type Deliver = (text: string, requestId: string) => Promise<void>;

export class ServerLink {
  readonly #id = bytesToHex(PLATFORM_RANDOM.bytes(8));
  readonly #keys: Lazy<ClientNamespace>;
  readonly #onError: (error: unknown) => void;
  readonly #namespaces = new Map<string, Receiver>();
  readonly #requests = new Requests(PLATFORM_CLOCK);
  /** The ids of the other servers that are registered under a lease. */
  readonly #registered = new Set<string>();
  readonly #stop = new AbortController();
  readonly #started = Promise.withResolvers<void>();
  /**
   * Holds the server's registration, and is set once the server listens. It has a lease of its own, which ends with the
   * server even if the client stays open.
   */
  #coordination: Coordination | undefined;
  #requestCount = 0;
  /**
   * The code of the last reported error, until a message is sent again. An outage fails thousands of messages, and is
   * reported only once.
   */
  #failingWith: string | undefined;

  constructor(keys: Lazy<ClientNamespace>, onError: (error: unknown) => void) {
    this.#keys = keys;
    this.#onError = onError;
    const listen = () => keys.use((opened) => this.#listen(opened));
    const report = (error: unknown): void => (this.#coordination ? onError(error) : this.#report(error));
    const { signal } = this.#stop;
    void outsideContext(() =>
      follow(listen, (change) => this.#onChange(change), report, signal).then(() => this.#close()),
    );
  }

  /** Resolves when the server hears the others and has tried to register, or is closed. */
  get started(): Promise<void> {
    return this.#started.promise;
  }

  get isClosed(): boolean {
    return this.#stop.signal.aborted;
  }

  add(name: string, receiver: Receiver): void {
    this.#namespaces.set(name, receiver);
  }

  /** Removes the adapter of a namespace. When the last one is removed, the link closes. */
  async remove(name: string, receiver: Receiver): Promise<void> {
    if (this.#namespaces.get(name) !== receiver) return;
    this.#namespaces.delete(name);
    if (this.#namespaces.size === 0) await this.#close();
  }

  serverCount(): number {
    return 1 + this.#registered.size;
  }

  send(name: string, content: Content): void {
    if (this.isClosed) return;
    try {
      this.#publish(name, this.#textOf(name, content)).catch((error: unknown) => this.#report(error));
    } catch (error) {
      this.#report(error);
    }
  }

  ask(name: string, content: Content, request: Request): void {
    this.#ask(name, content, request, (text) => this.#publish(name, text));
  }

  /**
   * Sends a request like `ask`, unless there is no other server. A server that knows of none confirms that with a read,
   * which costs less than a write. Later messages may overtake the request during that read.
   */
  askUnlessAlone(name: string, content: Content, request: Request): void {
    this.#ask(name, content, request, async (text, requestId) => {
      const isAlone = this.serverCount() === 1 && (await this.#keys.use((keys) => this.#others(keys))).length === 0;
      if (isAlone) this.#requests.expect(requestId, new Set());
      else await this.#publish(name, text);
    });
  }

  #ask(name: string, { type, data }: Content, request: Request, deliver: Deliver): void {
    if (this.isClosed) return request.onAllResponded();
    this.#requestCount += 1;
    const requestId = `${this.#id}/${this.#requestCount}`;
    const send = async (): Promise<void> => {
      const text = this.#textOf(name, { type, data: { ...data, requestId } });
      // The request waits until this server listens, because it would otherwise miss the responses.
      if (this.#coordination === undefined) await this.started;
      if (this.#requests.has(requestId)) await deliver(text, requestId);
    };
    this.#requests.add(requestId, request);
    send().catch((error: unknown) => {
      this.#report(error);
      // If the client is closing, the request does not fail: the link closes next, and ends it with the responses so
      // far.
      if (!AspenError.isCode(error, "shutting_down")) this.#requests.fail(requestId, error);
    });
  }

  #setRegistered(id: string, isRegistered: boolean): void {
    if (isRegistered) this.#registered.add(id);
    else if (this.#registered.delete(id)) this.#requests.forgetServer(id);
  }

  #textOf(nsp: string, content: Content): string {
    return textOf({ ...content, nsp, serverId: this.#id });
  }

  async #publish(name: string, text: string): Promise<void> {
    await this.#keys.use((keys) => publishText(keys, name, text));
    this.#failingWith = undefined;
  }

  #report(error: unknown): void {
    const code = error instanceof AspenError ? error.code : String(error);
    if (code !== this.#failingWith && code !== "shutting_down") this.#onError(error);
    this.#failingWith = code;
  }

  async #listen(keys: ClientNamespace): Promise<AsyncIterable<Change<Uint8Array>>> {
    const { signal } = this.#stop;
    const changes = await keys.bytes().watch(PREFIX_DEFAULT, { signal });
    try {
      const ids = await this.#others(keys);
      signal.throwIfAborted();
      for (const id of new Set([...this.#registered, ...ids])) this.#setRegistered(id, ids.includes(id));
    } catch (error) {
      await changes.close();
      throw error;
    }
    if (this.#coordination === undefined) {
      this.#coordination = coordinate(keys);
      void this.#register(this.#coordination);
    }
    return changes;
  }

  async #others(keys: ClientNamespace): Promise<string[]> {
    const entries = await keys.scan(SERVERS_PREFIX);
    return entries.map(({ key }) => key.slice(SERVERS_PREFIX.length)).filter((id) => id !== this.#id);
  }

  /**
   * Registers this server, and retries until that succeeds or is forbidden. After a lost lease, the registration renews
   * itself.
   */
  async #register(coordination: Coordination): Promise<void> {
    while (!this.isClosed) {
      try {
        await coordination.service(SERVICE).register(this.#id, null, { onError: (error) => this.#report(error) });
        return;
      } catch (error) {
        this.#report(error);
        if (AspenError.isCode(error, "forbidden")) return;
      } finally {
        this.#started.resolve();
      }
      await sleep(BACKGROUND_CLOCK, REGISTER_RETRY_MS, this.#stop.signal);
    }
  }

  #onChange({ kind, key, value }: Change<Uint8Array>): void {
    if (key.startsWith(SERVERS_PREFIX)) {
      const id = key.slice(SERVERS_PREFIX.length);
      if (id !== this.#id) this.#setRegistered(id, kind === "put");
    } else if (key.startsWith(TOPICS_PREFIX) && value !== undefined) {
      for (const bytes of decodeMessageBatch(value)) {
        try {
          if (!this.isClosed) this.#onMessage(messageOf(bytesToText(bytes)) as Message);
        } catch (error) {
          this.#onError(error);
        }
      }
    }
  }

  #onMessage(message: Message): void {
    const { nsp, serverId, data: { requestId } = {} } = message;
    if (requestId !== undefined && isResponse(message)) this.#requests.receive(requestId, message);
    else if (serverId === this.#id) {
      if (requestId !== undefined) this.#requests.expect(requestId, new Set(this.#registered));
    } else if (this.#namespaces.has(nsp)) {
      if (message.data !== undefined) this.#namespaces.get(nsp)?.receive(message);
    } else if (requestId !== undefined && serverId !== undefined) {
      this.send(nsp, { type: NO_NAMESPACE, data: { requestId } });
    }
  }

  async #close(): Promise<void> {
    this.#stop.abort();
    this.#started.resolve();
    this.#registered.clear();
    this.#requests.close();
    await this.#coordination?.close();
  }
}
