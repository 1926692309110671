import { looksLikeUrl } from "@aspenjs/protocol/internal";
import { AspenError } from "@aspenjs/runtime";

export type DestinationAddress =
  | { readonly kind: "directory"; readonly path: string }
  | { readonly kind: "s3"; readonly bucket: string; readonly folder: string };

/**
 * Tells a directory from a bucket. No refusal repeats the text, because it may hold credentials.
 * @throws AspenError `invalid_request`
 */
export function destinationAddressOf(to: string): DestinationAddress {
  if (typeof to !== "string" || to === "") throw refusal("is missing");
  if (to.trim() !== to || /\p{Cc}/u.test(to)) throw refusal("has a control character, or a space at one end");
  if (!looksLikeUrl(to)) return { kind: "directory", path: to };
  if (!to.startsWith("s3://")) {
    throw refusal('is a URL that does not begin with "s3://"', "set AWS_ENDPOINT_URL for a service other than AWS");
  }
  if (to.includes("@")) throw refusal("contains credentials", "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  if (/[?#]/.test(to)) throw refusal("has parameters", "set variables such as AWS_REGION and AWS_ENDPOINT_URL");
  const [bucket = "", ...folders] = to.slice("s3://".length).replace(/\/$/, "").split("/");
  if (bucket.includes(":")) throw refusal("has a colon in its bucket", "put a host and port into AWS_ENDPOINT_URL");
  if (!/^[a-z0-9][\w.-]*$/i.test(bucket)) throw refusal("names no valid bucket");
  if (folders.some((name) => /^\.{0,2}$/.test(name))) throw refusal('has a folder that is empty, "." or ".."');
  return { kind: "s3", bucket, folder: folders.join("/") };
}

function refusal(problem: string, advice?: string): AspenError {
  const remedy = `give a directory or s3://BUCKET/FOLDER${advice === undefined ? "" : `, and ${advice}`}`;
  return new AspenError("invalid_request", `the destination of backups ${problem}; ${remedy}`);
}
