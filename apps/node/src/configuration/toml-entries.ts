/**
 * Reads TOML 1.0 as a flat list of keys and values with their positions. `[raft]`, `raft.heartbeat-ms` and
 * `raft = { … }` give the same entries. Names from the file never become properties of an object.
 */
import { ParseError, parseTOML, type AST } from "toml-eslint-parser";

/** A place in the file. Lines and columns are counted from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface TomlEntry {
  /** The path of the key, including the names of its tables: `["raft", "heartbeat-ms"]`. */
  readonly keys: readonly string[];
  readonly position: Position;
  readonly content: TomlContent;
}

export type TomlContent =
  | { readonly kind: "table" }
  /** A nested table (`[a.b]`) or an array of tables (`[[a]]`), whose content is skipped. */
  | { readonly kind: "skipped" }
  | TomlPair;

export interface TomlPair {
  readonly kind: "value";
  readonly value: TomlValue;
  readonly position: Position;
  /** The value as written in the file. */
  readonly text: string;
}

/** A parsed value. `undefined` stands for the TOML types that no setting has, such as dates and floats. */
export type TomlValue = number | string | boolean | undefined | readonly TomlValue[];

export type TomlOutcome =
  | { readonly kind: "entries"; readonly entries: readonly TomlEntry[] }
  | { readonly kind: "malformed"; readonly position: Position; readonly message: string };

export function parseToml(text: string): TomlOutcome {
  try {
    const [document] = parseTOML(text, { tomlVersion: "1.0" }).body;
    return { kind: "entries", entries: document.body.flatMap((node) => entriesOf(node, text)) };
  } catch (error) {
    if (error instanceof ParseError) return malformed(text, error);
    // A `RangeError` is a stack overflow of the recursive parser. In a file this small, only deep nesting can cause
    // one.
    if (error instanceof RangeError) {
      return { kind: "malformed", position: { line: 1, column: 1 }, message: "lists or tables are nested too deeply" };
    }
    throw error;
  }
}

/**
 * Flattens a table or a pair. Nested tables hold no settings, and are skipped so that a long table name is not copied
 * for each key.
 */
function entriesOf(node: AST.TOMLTable | AST.TOMLKeyValue, text: string): TomlEntry[] {
  if (node.type === "TOMLKeyValue") return pairsOf(node, [], text);
  const keys = keysOf(node.key);
  if (node.kind === "array" || keys.length > 1) {
    return [{ keys, position: positionOf(node.key), content: { kind: "skipped" } }];
  }
  const table: TomlEntry = { keys, position: positionOf(node.key), content: { kind: "table" } };
  return [table, ...node.body.flatMap((pair) => pairsOf(pair, keys, text))];
}

function pairsOf({ key, value }: AST.TOMLKeyValue, tableKeys: readonly string[], text: string): TomlEntry[] {
  const keys = [...tableKeys, ...keysOf(key)];
  const position = positionOf(key);
  if (value.type === "TOMLInlineTable" && keys.length === 1) {
    const table: TomlEntry = { keys, position, content: { kind: "table" } };
    return [table, ...value.body.flatMap((pair) => pairsOf(pair, keys, text))];
  }
  const content: TomlPair = {
    kind: "value",
    value: valueOf(value),
    position: positionOf(value),
    text: text.slice(...value.range),
  };
  return [{ keys, position, content }];
}

function keysOf({ keys }: AST.TOMLKey): readonly string[] {
  return keys.map((key) => (key.type === "TOMLBare" ? key.name : key.value));
}

function valueOf(node: AST.TOMLContentNode): TomlValue {
  if (node.type === "TOMLArray") return node.elements.map(valueOf);
  if (node.type === "TOMLInlineTable") return undefined;
  const isSupported = node.kind === "integer" || node.kind === "string" || node.kind === "boolean";
  return isSupported ? node.value : undefined;
}

function positionOf({ loc }: AST.TOMLNode): Position {
  return { line: loc.start.line, column: loc.start.column + 1 };
}

/** Improves the error for a missing or unquoted value, where the parser reports a later position. */
function malformed(text: string, error: ParseError): TomlOutcome {
  const before = text.slice(0, error.index).trimEnd();
  const position = { line: error.lineNumber, column: error.column + 1 };
  if (!before.endsWith("=")) return { kind: "malformed", position, message: error.message };
  const line = before.split("\n").length;
  if (line < position.line) {
    const column = before.length - before.lastIndexOf("\n");
    return { kind: "malformed", position: { line, column }, message: "a value is missing" };
  }
  const hint = error.message.startsWith("Unexpected") ? "; put text in quotes" : "";
  return { kind: "malformed", position, message: `${error.message}${hint}` };
}
