/**
 * Rewrites the modules of the client while they are built, so that a user's bundler can leave more out of a page. What the
 * code does stays the same, except that a failed assertion in a page has a stack and no message of its own.
 *
 * - The message of an `assert` depends on a constant, which is true on Node.js and false in a page.
 * - So do the details of an error about a malformed message: a page only says that it is malformed.
 * - Numeric constants and limits are replaced by their values.
 * - Functions become arrow functions, which a minifier can shorten. They keep their names in stacks.
 * - The copy of noble, which only pages use, loses the messages of its errors. Aspen catches those that input can cause.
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
/** As esbuild prints it: only the last line of a function has its brace in the first column. */
const FUNCTION = /^(export )?(async )?function (\w+)(\([\s\S]*?\)) (\{\n[\s\S]*?^\})\n/gm;
const THROWN_MESSAGE = /(?<=^ *throw new \w*Error\()[^;]*(?=\);$)/gm;

/** Only built code uses the constant, and takes it from where it takes `assert`. */
const SWITCH_EXPORTS = new Map([
  ["packages/runtime/src/errors/assert.ts", "export { HAS_ASSERTION_MESSAGES };\n"],
  ["packages/runtime/src/internal.ts", 'export { HAS_ASSERTION_MESSAGES } from "./errors/assert.ts";\n'],
]);

/** @returns other modules than those of the client as they are */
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

/** The functions move to the top, because a declaration can be called before its line. */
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
