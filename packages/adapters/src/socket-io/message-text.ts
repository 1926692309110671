/**
 * Messages travel as JSON, so the clients of other servers get what local ones do: `toJSON` applies, and functions are
 * left out. The text is `[message, paths]`. Binary values are in base64, and the paths say where, so that no payload
 * can imitate one.
 */
import { AspenError } from "@aspenjs/runtime";
import { bufferOf } from "../binary.ts";

type Fields = Record<string, unknown>;

export function textOf(message: object): string {
  const paths: string[][] = [];
  const places = new Map<unknown, string[]>();
  const text = JSON.stringify(message, function (this: Fields, key, value: unknown) {
    if (typeof value !== "object" || value === null) return value;
    const path = value === message ? [] : [...(places.get(this) ?? []), key];
    const binary = bufferOf(this[key]) ?? bufferOf(value);
    if (binary === undefined) places.set(value, path);
    else paths.push(path);
    return binary?.toString("base64") ?? value;
  });
  return `[${text},${JSON.stringify(paths)}]`;
}

export function messageOf(text: string): unknown {
  const [message, paths] = JSON.parse(text) as [Fields, string[][]];
  for (const path of paths) {
    const key = path.pop() ?? "";
    const holder = path.reduce((outer, name) => ownField(outer, name) as Fields, message);
    holder[key] = Buffer.from(ownField(holder, key) as string, "base64");
  }
  return message;
}

function ownField(holder: Fields, name: string): unknown {
  if (Object.hasOwn(holder, name)) return holder[name];
  throw new AspenError("unsupported", "the topic has a message that is not from Socket.IO");
}
