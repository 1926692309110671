import { shellWord } from "@aspenjs/operator/internal";

/**
 * Quotes a word of a printed command for the shells of this system. On Windows, PowerShell, cmd.exe and Git Bash all
 * accept an ordinary path in double quotes. Other text has no form that suits all three, so it is quoted for
 * PowerShell, which also treats typographic quotes as quotes.
 */
export function commandWord(text: string, platform = process.platform): string {
  if (platform !== "win32") return shellWord(text);
  if (/^[\w+=:./-]+$/.test(text)) return text;
  return /["$`%“”„]|\\$/.test(text) ? `'${text.replaceAll(/['‘’‚‛]/g, "$&$&")}'` : `"${text}"`;
}
