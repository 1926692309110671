import type { Appearance } from "../view/line.ts";

type Variables = Readonly<Record<string, string | undefined>>;

/**
 * Decides what the terminal can show. NO_COLOR (no-color.org) turns colours off, and `--ascii` or a locale without
 * UTF-8 limits the output to ASCII.
 */
export function appearanceOf(variables: Variables, isAscii: boolean): Appearance {
  const noColour = variables["NO_COLOR"];
  return { hasColour: noColour === undefined || noColour === "", isAscii: isAscii || !isUtf8Locale(variables) };
}

/** Whether the locale uses UTF-8, by the first of these variables that is set. If none is set, UTF-8 is assumed. */
function isUtf8Locale({ LC_ALL, LC_CTYPE, LANG }: Variables): boolean {
  const locale = [LC_ALL, LC_CTYPE, LANG].find((value) => value !== undefined && value !== "");
  return locale === undefined || /utf-?8/i.test(locale);
}
