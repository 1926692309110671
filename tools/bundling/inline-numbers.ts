/**
 * Replaces the numeric constants and the limits in a module by their values. esbuild inlines few constants by itself, keeps
 * one that is computed from another even if nothing uses it, and keeps a table of limits whole.
 */
import { dirname, join } from "node:path";
import { runInNewContext } from "node:vm";
import { build, transform } from "esbuild";
import { ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { BUNDLE_OPTIONS } from "./bundle-options.ts";

/** Objects of numbers that never change, with the files below `packages` that export them. */
const TABLES = [
  ["api/src/limits.ts", "limits"],
  ["blobs/src/limits.ts", "limits"],
  ["client/src/limits.ts", "limits"],
  ["codec/src/limits.ts", "limits"],
  ["protocol/src/limits.ts", "protocolLimits"],
  ["transport/src/frames/frame-kind.ts", "FRAME_KINDS"],
] as const;

const NAMED_IMPORT = /^import \{([^}]*)\} from "([^"]+)";$/gm;
const CONSTANT = /^(export )?const ([A-Z][A-Z\d_]*) =\s+([\w\s.()*/+-]+);$/gm;
const NAME = /\b[A-Za-z][\w.]*/g;

interface Table {
  readonly owner: string;
  readonly file: string;
  readonly name: string;
  readonly values: Readonly<Record<string, number>>;
}

let tables: Promise<Table[]> | undefined;

/** `define` of esbuild respects scopes, but replaces only names that are not declared. So the declarations go first. */
export async function inlineNumbers(path: string, typeScript: string): Promise<string> {
  tables ??= Promise.all(TABLES.map(([source, name]) => readTable(source, name)));
  const define = new Map<string, string>();
  const own = (await tables).find(({ file }) => file === path);
  const text = own === undefined ? typeScript : withComputedTable(typeScript, own);
  const code = withoutConstants(withoutTables(path, text, await tables, define), define);
  return (await transform(code, { loader: "ts", define: Object.fromEntries(define), sourcefile: path })).code;
}

/** A bundler drops an unused table only if it has nothing but literals. */
function withComputedTable(text: string, { name, values }: Table): string {
  const declaration = new RegExp(`^export const ${name} = \\{$[\\s\\S]*?^\\}.*;$`, "m");
  return text.replace(declaration, `export const ${name} = ${JSON.stringify(values)};`);
}

/** An imported table gets another name, under which code that needs all of it still finds it. */
function withoutTables(path: string, text: string, known: Table[], define: Map<string, string>): string {
  let code = text;
  for (const [statement, list = "", from = ""] of text.matchAll(NAMED_IMPORT)) {
    const names = list.split(",").map((each) => {
      const [name = "", local = name] = each.trim().split(" as ");
      const table = known.find((other) => other.name === name && isSourceOf(other, path, from));
      if (table === undefined) return each;
      for (const [key, value] of Object.entries(table.values)) define.set(`${local}.${key}`, String(value));
      define.set(local, `${local}Table`);
      code = withoutDestructuring(code, local);
      return `${name} as ${local}Table`;
    });
    code = code.replace(statement, () => `import {${names.join(",")}} from "${from}";`);
  }
  return code;
}

function isSourceOf({ owner, file }: Table, importer: string, from: string): boolean {
  return from === `@aspenjs/${owner}` || join(dirname(importer), from) === file;
}

/** Turns `const { a, b: c } = limits;` into `const a = limits.a, c = limits.b;`. */
function withoutDestructuring(code: string, table: string): string {
  return code.replaceAll(new RegExp(`const \\{([\\w\\s,:]+)\\} =\\s+${table};`, "g"), (_, list: string) => {
    const fields = Array.from(
      list.matchAll(/(\w+)(?:: (\w+))?/g),
      ([, key, local = key]) => `${local} = ${table}.${key}`,
    );
    return `const ${fields.join(", ")};`;
  });
}

/** Takes the constants that are arithmetic on numbers, limits and earlier constants. */
function withoutConstants(code: string, define: Map<string, string>): string {
  return code.replaceAll(CONSTANT, (statement, exported: string | undefined, name: string, expression: string) => {
    const arithmetic = expression.replaceAll(NAME, (other) => `(${define.get(other) ?? other})`);
    const value: unknown = /[A-Za-z]/.test(arithmetic) ? undefined : runInNewContext(arithmetic);
    // A fraction such as 1 / 3 is shorter as it is.
    if (!Number.isSafeInteger(value)) return statement;
    define.set(name, String(value));
    return exported === undefined ? "" : `const ${name}_VALUE = ${name}; export { ${name}_VALUE as ${name} };`;
  });
}

async function readTable(source: string, name: string): Promise<Table> {
  const file = join(ROOT_DIRECTORY, "packages", source);
  const [owner = ""] = source.split("/");
  const { outputFiles } = await build({ ...BUNDLE_OPTIONS, entryPoints: [file], format: "esm", write: false });
  const url = `data:text/javascript,${encodeURIComponent(outputFiles[0]?.text ?? "")}`;
  const values = ((await import(url)) as Record<string, Table["values"] | undefined>)[name];
  if (values === undefined || !Object.values(values).every((value) => Number.isFinite(value))) {
    throw new Error(`${file} must export ${name} as an object of finite numbers`);
  }
  return { owner, file, name, values };
}
