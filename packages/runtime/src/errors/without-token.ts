/** For logs, reports and errors: hides the token of a relay in each address and URL that the text contains. */
export function withoutToken(text: string): string {
  // A secret key of S3 may contain slashes, unlike the token of a relay.
  return text
    .replaceAll(/s3:\/\/\S{1,512}@/g, "s3://***@")
    .replaceAll(/\/iroh\/token\/[\w.~=+-]+/g, "/iroh")
    .replaceAll(/:\/\/[^\s/@]+@/g, "://***@");
}
