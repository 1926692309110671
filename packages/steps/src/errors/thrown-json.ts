/**
 * The JSON form of a thrown value, which keeps what a server has responded and leaves out what was sent to it. Everyone
 * who can read a queue or its backups can read its errors, and the errors of HTTP clients hold the whole request.
 *
 * Requests and responses are recognized by their shape, at any depth. Field names are not enough: each client has its
 * own, and an application's `config` or `request` may have nothing to do with HTTP.
 */
import { isError } from "@aspenjs/runtime/internal";
import { isCredentialName, withoutCredentials } from "./credentials.ts";

type Fields = Readonly<Record<string, unknown>>;

const METHOD = /^(?:get|head|post|put|patch|delete|options)$/i;
const HEADERS_KEY = /headers?$/i;
const DROPPED_KEY = /^(?:rawHeaders|request_?body)/i;
const TARGET = ["url", "uri", "baseURL", "host", "hostname", "query"];
const PAYLOAD = ["body", "json", "form"];

const STATUS = ["status", "statusCode", "statusText", "statusMessage", "ok"];
const HEAD = [...STATUS, "headers", "header"];
const RESPONSE = [...HEAD, "data", "_data", "body", "text"];

/**
 * Returns the JSON text of a value, or `undefined` if it has none that is short enough. Responses are cut down until it
 * fits, so that a long or circular body does not take the status with it.
 * @param name the name of the field that holds the value
 */
export function thrownJson(value: unknown, lengthMax = Infinity, name = ""): string | undefined {
  for (const responseKeys of [undefined, RESPONSE, HEAD, STATUS]) {
    try {
      const text = JSON.stringify(value, function (this: Fields, key, json: unknown) {
        return keptOf(key || name, this[key], json, responseKeys);
      }) as string | undefined;
      if (text === undefined || text.length <= lengthMax) return text;
    } catch {
      // The value is circular, or a getter has thrown. The loop tries again with fewer fields of each HTTP response.
    }
  }
  return undefined;
}

/**
 * @param json the result of the original's `toJSON`, or else the original
 * @param responseKeys the only fields to keep of each response
 */
function keptOf(key: string, original: unknown, json: unknown, responseKeys: string[] | undefined): unknown {
  if (DROPPED_KEY.test(key)) return undefined;
  // The field's name is put before the text, so that a credential header is also found in an object that is not called
  // `headers`.
  if (typeof json === "string") return keptText(`${key}: `, json);
  if (!isObject(original) || !isObject(json)) return json;
  if (HEADERS_KEY.test(key)) return keptHeaders(json);
  if (isError(original)) {
    // Add the response, which `toJSON` of axios and got leaves out.
    const { response } = original;
    return hasStatus(response) ? { ...json, response } : json;
  }
  if (hasStatus(original)) {
    const keys = responseKeys ?? (isConnected(original) ? RESPONSE : undefined);
    return keys === undefined ? json : Object.fromEntries(keys.map((each) => [each, original[each]]));
  }
  // The request is replaced by an object with only its method, so that a handler which logs `error.config.url` does not
  // throw. The URL is dropped, because even a path can be a secret, as in a webhook.
  if (isConnected(original) || isRequest(json)) return { method: json["method"] };
  return json;
}

function keptText(label: string, text: string): string {
  return withoutCredentials(label + text).slice(withoutCredentials(label).length);
}

function keptHeaders(headers: Fields): unknown {
  if (Array.isArray(headers)) {
    return headers.filter((each) => !(isObject(each) && isCredentialName(String(each["name"] ?? each[0]))));
  }
  const entries =
    Symbol.iterator in headers && "get" in headers
      ? [...(headers as Iterable<[string, unknown]>)]
      : Object.entries(headers);
  return Object.fromEntries(entries.filter(([name]) => !isCredentialName(name)));
}

function isRequest(value: Fields): boolean {
  const has = (key: string): boolean => value[key] !== undefined;
  // An object with a code or a message describes a failure, even if it names the call that has failed.
  if (has("code") || has("message")) return false;
  const { method, headers } = value;
  const hasMethod = typeof method === "string" && METHOD.test(method);
  // A `headers` array may be the column names of a table, so it marks an HTTP request only together with an HTTP
  // method.
  if (Array.isArray(headers)) return hasMethod;
  if (isObject(headers) || has("auth")) return hasMethod || TARGET.some(has);
  return hasMethod && (PAYLOAD.some(has) || (has("data") && TARGET.some(has)));
}

function hasStatus(value: unknown): boolean {
  return isObject(value) && (typeof value["status"] === "number" || typeof value["statusCode"] === "number");
}

/** Whether this is a stream of Node.js, whose fields lead to its socket, or a message of `fetch`, which has only getters. */
function isConnected(value: Fields): boolean {
  return typeof value["pipe"] === "function" || "bodyUsed" in value;
}

function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}

/** Gives the `headers` inside a stored value the methods `get` and `has`, by which users of ky and `fetch` read them. */
export function addHeaderMethods(value: unknown): void {
  if (!isObject(value)) return;
  Object.values(value).forEach(addHeaderMethods);
  const { headers } = value;
  if (!isObject(headers)) return;
  const get = (name: string): unknown => headers[name.toLowerCase()] ?? null;
  for (const [key, method] of Object.entries({ get, has: (name: string) => get(name) !== null })) {
    if (!(key in headers)) Object.defineProperty(headers, key, { value: method });
  }
}
