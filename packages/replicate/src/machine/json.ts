/** Serializes to JSON, but refuses values that `JSON.stringify` would silently change. */
import { limits } from "../limits.ts";

interface Flaw {
  readonly path: string;
  readonly problem: string;
}

/**
 * Serializes a command or a result. Properties that are `undefined` are allowed and dropped, because every node sees
 * only the parsed JSON.
 * @throws TypeError that names the part that is not JSON
 */
export function valueToJson(name: string, value: unknown): string {
  return value === undefined ? "" : toJson(name, value, undefined);
}

export function valueOfJson(text: string): unknown {
  return text === "" ? undefined : JSON.parse(text);
}

/**
 * Serializes the state. It is stricter than `valueToJson`, because a node that loads the text must behave exactly like
 * one that has kept the state in memory.
 * @throws TypeError that names the part that is not JSON
 */
export function stateToJson(state: unknown): string {
  return toJson("state", state, new Set());
}

function toJson(name: string, value: unknown, stateObjects: Set<object> | undefined): string {
  const flaw = findFlaw(value, 0, stateObjects);
  if (flaw === undefined) return JSON.stringify(value);
  const remedy = stateObjects === undefined ? "" : ", or give the machine save and load functions";
  throw new TypeError(`${name}${flaw.path.slice(0, 200)} ${flaw.problem}. Use plain JSON values${remedy}`);
}

function findFlaw(value: unknown, depth: number, stateObjects: Set<object> | undefined): Flaw | undefined {
  if (value === null || typeof value === "string" || typeof value === "boolean") return undefined;
  if (typeof value === "number") return Number.isFinite(value) ? undefined : lost(String(value));
  if (typeof value !== "object") return lost(value === undefined ? "undefined" : `a ${typeof value}`);
  const flaw = flawOfObject(value, depth, stateObjects);
  if (flaw !== undefined) return flaw;
  const isArray = Array.isArray(value);
  for (const key of isArray ? value.keys() : Object.keys(value)) {
    const item = (value as Record<string, unknown>)[key];
    if (item === undefined && !isArray && stateObjects === undefined) continue;
    const inner = findFlaw(item, depth + 1, stateObjects);
    if (inner !== undefined) return { ...inner, path: `${isArray ? `[${key}]` : `.${key}`}${inner.path}` };
  }
  return undefined;
}

function flawOfObject(value: object, depth: number, stateObjects: Set<object> | undefined): Flaw | undefined {
  if (depth === limits.jsonDepthMax) return { path: "", problem: `contains itself, or has more than ${depth} levels` };
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null) {
    if (stateObjects !== undefined) return lost("an object without a prototype");
  } else if (!isPlain(value, prototype)) return lost(`an instance of ${prototype.constructor?.name || "a class"}`);
  if (stateObjects === undefined) return undefined;
  if (Reflect.ownKeys(value).length !== (Array.isArray(value) ? value.length + 1 : Object.keys(value).length)) {
    return lost(Array.isArray(value) ? "an array with holes or names" : "an object with symbols or hidden properties");
  }
  // A mutable object that occurs twice would be loaded as two objects, and a later change in place would reach only one
  // of them.
  if (stateObjects.has(value) && !Object.isFrozen(value)) {
    return { path: "", problem: "is an object that the state holds twice, which JSON cannot keep: store a copy" };
  }
  stateObjects.add(value);
  return undefined;
}

/**
 * Whether the value is a plain array or object. This also works for values of another realm, such as those of a test
 * runner that uses `node:vm`.
 */
function isPlain(value: object, prototype: object): boolean {
  if (Array.isArray(value)) return Array.isArray(prototype);
  return Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, "isPrototypeOf");
}

function lost(what: string): Flaw {
  return { path: "", problem: `is ${what}, which JSON cannot keep` };
}
