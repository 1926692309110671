/** For logs, reports and errors: hides the token of a relay in each address and URL that the text contains. */
export function withoutToken(text: string): string {
  return text.replaceAll(/\/iroh\/token\/[\w.~=+-]+/g, "/iroh").replaceAll(/:\/\/[^\s/@]+@/g, "://***@");
}
