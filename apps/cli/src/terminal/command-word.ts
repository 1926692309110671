import { shellWord } from "@aspenjs/operator/internal";

/**
 * Quotes a word of a printed command for the shells of this system. On Windows, PowerShell, cmd.exe and Git Bash all read
 * a usual path in double quotes. No form suits all three for other text, so that is quoted for PowerShell, which also
 * takes typographic quotes for quotes.
 */
export function commandWord(text: string, platform = process.platform): string {
  if (platform !== "win32") return shellWord(text);
  if (/^[\w+=:./-]+$/.test(text)) return text;
  return /["$`%“”„]|\\$/.test(text) ? `'${text.replaceAll(/['‘’‚‛]/g, "$&$&")}'` : `"${text}"`;
}
