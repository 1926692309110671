/** Where two names mean nearly the same, help and messages use only one. `one-name.test.ts` checks the manual. */
import { forbidText } from "./rule.ts";

export const COMMAND_ALIAS =
  /\baspen (?:\w+ list|kv (?:ls|keys|rm|delete|set)|queue (?:del|remove|get|promote)|lease timetolive)\b/;

export const noCommandAlias = forbidText(new RegExp(COMMAND_ALIAS, "g"), "use the main name of the command.");

/** Finds the word in a line with a string, and skips comments. */
export const sayInstance = forbidText(
  / cop(?:y|ies)\b(?<=^[ \t]*(?![\s/*]).*["'`].* \w+)/gm,
  'messages call a running copy of a service an "instance".',
);
