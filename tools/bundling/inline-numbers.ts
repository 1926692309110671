/**
 * Replaces the numeric constants and the limits in a module by their values, to make bundles smaller. esbuild alone
 * inlines few constants, keeps an unused constant that is computed from another, and keeps a whole object of limits if
 * one field is used.
 */
import { dirname, join } from "node:path";
import { runInNewContext } from "node:vm";
import { build, transform } from "esbuild";
import { ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { BUNDLE_OPTIONS } from "./bundle-options.ts";

/** The constant objects of numbers ("tables") whose fields are inlined: each file below `packages`, and its export. */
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

/**
 * Compiles a module with its numbers inlined. esbuild's `define` does the replacing, because it respects scopes. It
 * replaces only undeclared names, so the declarations of the constants are removed first.
 */
export async function inlineNumbers(path: string, typeScript: string): Promise<string> {
  tables ??= Promise.all(TABLES.map(([source, name]) => readTable(source, name)));
  const define = new Map<string, string>();
  const own = (await tables).find(({ file }) => file === path);
  const text = own === undefined ? typeScript : withComputedTable(typeScript, own);
  const code = withoutConstants(withoutTables(path, text, await tables, define), define);
  return (await transform(code, { loader: "ts", define: Object.fromEntries(define), sourcefile: path })).code;
}

/**
 * Rewrites a table's declaration with its computed values, because a bundler drops an unused object only if it holds
 * nothing but literals.
 */
function withComputedTable(text: string, { name, values }: Table): string {
  const declaration = new RegExp(`^export const ${name} = \\{$[\\s\\S]*?^\\}.*;$`, "m");
  return text.replace(declaration, `export const ${name} = ${JSON.stringify(values)};`);
}

/**
 * Adds the fields of each imported table to `define`. The import is renamed, for example to `limitsTable`, so that
 * `define` may replace the old name, and code that needs the whole object still finds it.
 */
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

/**
 * Evaluates the constants that are arithmetic on numbers, limits and earlier constants. Each is added to `define` and
 * loses its declaration, but an exported one stays exported.
 */
function withoutConstants(code: string, define: Map<string, string>): string {
  return code.replaceAll(CONSTANT, (statement, exported: string | undefined, name: string, expression: string) => {
    const arithmetic = expression.replaceAll(NAME, (other) => `(${define.get(other) ?? other})`);
    const value: unknown = /[A-Za-z]/.test(arithmetic) ? undefined : runInNewContext(arithmetic);
    // Only integers are inlined, because a fraction such as 1 / 3 is shorter than its decimal value.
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
