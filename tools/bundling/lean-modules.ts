/**
 * Rewrites the client's modules during the build, so that a user's bundle for a web page gets smaller. The code behaves
 * the same, except that some errors in a page have a shorter message or none.
 *
 * - The message of an `assert` is guarded by the constant `HAS_ASSERTION_MESSAGES`, which is true on Node.js and false
 *   in a page, where the bundler drops the text.
 * - The same constant guards the details of errors about malformed messages.
 * - Numeric constants and limits are replaced by their values.
 * - Functions become arrow functions, which a minifier can shorten. They keep their names in stack traces.
 * - The bundled noble library, which only pages use, loses its error messages. Aspen catches the errors that input can
 *   cause.
 */
import { readFileSync } from "node:fs";
import { relative, sep } from "node:path";
import type { Plugin } from "esbuild";
import { ROOT_DIRECTORY } from "../workspace/workspace.ts";
import { inlineNumbers } from "./inline-numbers.ts";
import { withOptionalDetails } from "./malformed-messages.ts";

const CLIENT_MODULE = /^packages\/(api|blobs|client|codec|coordination|protocol|runtime|transport)\/src\/.*\.ts$/;
const NOBLE_MODULE = /node_modules\/@noble\/.*\.js$/;

const ASSERT_IMPORT = /^import \{(?=[^}]*\bassert\b[^}]*\} from "(?:@aspenjs\/runtime\/internal|[^"]*\/assert\.ts)")/m;
const ASSERT_MESSAGE = /(?<=^.*(?<![\w.])assert\((?:[^;]|;(?!\n))*,\s+)(?:"[^"\n]*"|`[^`\n]*`)(?=,?\s*\);$)/gm;
/** Matches a top-level function in esbuild's output, where only its closing brace stands in the first column. */
const FUNCTION = /^(export )?(async )?function (\w+)(\([\s\S]*?\)) (\{\n[\s\S]*?^\})\n/gm;
const THROWN_MESSAGE = /(?<=^ *throw new \w*Error\()[^;]*(?=\);$)/gm;

/**
 * The exports of `HAS_ASSERTION_MESSAGES` that the build appends to these files. The sources do not export it, because
 * only rewritten code imports it, from the same module as `assert`.
 */
const SWITCH_EXPORTS = new Map([
  ["packages/runtime/src/errors/assert.ts", "export { HAS_ASSERTION_MESSAGES };\n"],
  ["packages/runtime/src/internal.ts", 'export { HAS_ASSERTION_MESSAGES } from "./errors/assert.ts";\n'],
]);

/** Returns the rewritten text of a module. Modules outside the client and noble are returned unchanged. */
export async function leanModule(path: string, text: string): Promise<string> {
  const source = relative(ROOT_DIRECTORY, path).replaceAll(sep, "/");
  if (NOBLE_MODULE.test(source)) return text.replaceAll(THROWN_MESSAGE, "");
  if (!CLIENT_MODULE.test(source)) return text;
  const typeScript = withOptionalDetails(source, withOptionalMessages(text)) + (SWITCH_EXPORTS.get(source) ?? "");
  return withArrowFunctions(await inlineNumbers(path, typeScript));
}

export const leanModules: Plugin = {
  name: "lean-modules",
  setup(context) {
    context.onLoad({ filter: /\.[jt]s$/ }, async ({ path }) => ({
      contents: await leanModule(path, readFileSync(path, "utf8")),
      loader: "default",
    }));
  },
};

function withOptionalMessages(text: string): string {
  if (!ASSERT_IMPORT.test(text)) return text;
  return text
    .replace(ASSERT_IMPORT, "import { HAS_ASSERTION_MESSAGES,")
    .replaceAll(ASSERT_MESSAGE, "HAS_ASSERTION_MESSAGES && $&");
}

/**
 * Turns function declarations into arrow functions. They move to the top of the module, because a declaration is
 * hoisted and a `const` is not.
 */
function withArrowFunctions(code: string): string {
  let hoisted = "";
  const rest = code.replaceAll(FUNCTION, (declaration, ...groups: (string | undefined)[]) => {
    if (/\b(this|arguments|new\.target)\b/.test(declaration)) return declaration;
    const [exported = "", async = "", name, parameters, body] = groups;
    hoisted += `${exported}const ${name} = ${async}${parameters} => ${body};\n`;
    return "";
  });
  return hoisted + rest;
}
