/**
 * Replaces, in a page only, the details of the errors about malformed messages between a client and a node. Only a defect
 * can cause these errors, and their details help only a developer of Aspen, who gets them on Node.js. The errors keep
 * their class and code. Tickets of blobs, backups and the codec itself keep their details, because users read those.
 */
const WIRE_MODULE = /^packages\/(protocol\/src\/(?!backup\/)|transport\/src\/)/;

const LITERAL = String.raw`(?:"[^"\n]*"|\x60[^\x60\n]*\x60)(?=\s*[,)])`;
const PROBLEM = new RegExp(String.raw`(?<=(?:new DecodeError|\bviolation)\(\s*)${LITERAL}`, "g");
const READ = String.raw`\b(?:row|cells|items)\.(?:integer|boolean|text|bytes|fixedBytes|word|any|row|list)`;
const CELL_NAME = new RegExp(String.raw`(?<=(?:${READ}|\bintegerCell|\btextCell)\(\s*)${LITERAL}`, "g");

/** Imports the constant that is false in a page. It gets an alias, because the module may already import it. */
const SWITCH_IMPORT = 'import { HAS_ASSERTION_MESSAGES as HAS_DETAILS } from "@aspenjs/runtime/internal";\n';

/** @param source the path of the module from the root of the repository */
export function withOptionalDetails(source: string, text: string): string {
  if (!WIRE_MODULE.test(source)) return text;
  const code = text
    .replaceAll(PROBLEM, 'HAS_DETAILS ? $& : "a message is malformed"')
    .replaceAll(CELL_NAME, 'HAS_DETAILS ? $& : "cell"');
  return code === text ? text : SWITCH_IMPORT + code;
}
