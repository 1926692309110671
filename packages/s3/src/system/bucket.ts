import { assertDestinationName, isDestinationName, raceSignal } from "@aspenjs/ports/internal";
import { AspenError } from "@aspenjs/runtime";
import type { S3 } from "@aws-sdk/client-s3";
import { onAbort } from "@aspenjs/runtime/internal";
import { failureOf, type Action } from "../failure.ts";
import { REQUEST_MS_MAX } from "../limits.ts";
import type { Client } from "./client.ts";

export type SdkRequest<Answer> = (s3: S3, options: { readonly abortSignal: AbortSignal }) => Promise<Answer>;

export interface ObjectAddress {
  readonly Bucket: string;
  readonly Key: string;
}

/** One folder of a bucket. It turns names into keys, and sends requests so that they fail as the port demands. */
export class Bucket {
  readonly location: string;
  readonly #client: Client;
  readonly #name: string;
  readonly #keyStart: string;

  constructor(client: Client, name: string, folder: string) {
    this.location = folder === "" ? `s3://${name}` : `s3://${name}/${folder}`;
    this.#client = client;
    this.#name = name;
    this.#keyStart = folder === "" ? "" : `${folder}/`;
  }

  object(name: string): ObjectAddress {
    assertDestinationName(name);
    return { Bucket: this.#name, Key: this.#keyStart + name };
  }

  range(prefix: string): { readonly Bucket: string; readonly Prefix: string } {
    return { Bucket: this.#name, Prefix: this.#keyStart + prefix };
  }

  /** Returns the name for a key, if that is directly in the folder and has the prefix. Some services list other keys too. */
  nameOf(key: string | undefined, prefix: string): string | undefined {
    if (key?.startsWith(this.#keyStart + prefix) !== true) return undefined;
    const name = key.slice(this.#keyStart.length);
    return isDestinationName(name) ? name : undefined;
  }

  async send<Answer>(action: Action, signal: AbortSignal, request: SdkRequest<Answer>): Promise<Answer> {
    signal.throwIfAborted();
    const place = this.#place();
    const ending = new AbortController();
    const forget = onAbort(signal, () => ending.abort());
    const timer = setTimeout(() => ending.abort(new Error(`no result in ${REQUEST_MS_MAX / 1000} s`)), REQUEST_MS_MAX);
    try {
      // The SDK ignores the signal while it looks for credentials or waits for its next attempt.
      return await raceSignal(request(this.#client.s3, { abortSignal: ending.signal }), ending.signal);
    } catch (error) {
      signal.throwIfAborted();
      throw failureOf(error, action, place, this.#client);
    } finally {
      clearTimeout(timer);
      forget();
    }
  }

  /** Refuses an answer that lacks a field. The SDK takes any page with the status 200 for an empty success. */
  required<Value>(value: Value | undefined, field: string): Value {
    if (value !== undefined) return value;
    const remedy = `check that ${this.#client.prefix}ENDPOINT_URL leads to an S3 service`;
    throw this.unavailable(`answered without ${field}; ${remedy}`);
  }

  unavailable(problem: string): AspenError {
    return new AspenError("unavailable", `${this.#place()} ${problem}`);
  }

  close(): void {
    this.#client.s3.destroy();
  }

  #place(): string {
    const { endpoint } = this.#client;
    if (endpoint === undefined) return this.location;
    const url = URL.parse(endpoint);
    if (url?.protocol === "http:" || url?.protocol === "https:") return `${this.location} at ${url.origin}`;
    const remedy = 'begin AWS_ENDPOINT_URL with "https://" or "http://"';
    throw new AspenError("unavailable", `the endpoint for ${this.location} is no URL; ${remedy}`);
  }
}
