/** A tiny S3 server in memory, for quick tests. It has the bucket `backups`, and checks no signature. */
import { hash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { describeRequest, s3Error, type S3Request } from "./s3-proxy.ts";
import { s3Variables } from "./s3-variables.ts";

const BUCKET = "backups";
/** S3 may return fewer entries than it is asked for. Short pages make every test page. */
const PAGE_ENTRIES = 2;

interface Contents {
  readonly pageEntries: number;
  readonly objects: Map<string, Buffer>;
  /** The unfinished uploads by their ids. */
  readonly uploads: Map<string, { readonly key: string; readonly parts: Buffer[] }>;
}

export interface FakeS3 extends Contents {
  readonly endpoint: string;
  readonly bucket: string;
  /** See `s3Variables`. */
  readonly env: Record<string, string | undefined>;
  stop(): Promise<void>;
}

interface Answer {
  readonly status?: number;
  readonly body?: string | Buffer;
  readonly etag?: string;
}

export async function startFakeS3(pageEntries = PAGE_ENTRIES): Promise<FakeS3> {
  const contents: Contents = { pageEntries, objects: new Map(), uploads: new Map() };
  let number = 0;
  const server = createServer((incoming, response) => {
    const respond = (content: Buffer): void => {
      number += 1;
      const {
        status = 200,
        body = "",
        etag = '"1"',
      } = answer(contents, { number, ...describeRequest(incoming) }, content);
      response.writeHead(status, { etag, "content-length": Buffer.byteLength(body) }).end(body);
    };
    void buffer(incoming).then(respond, () => response.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const stop = async (): Promise<void> => {
    server.close().closeAllConnections();
    await once(server, "close");
  };
  return { ...contents, endpoint, bucket: BUCKET, env: s3Variables(endpoint), stop };
}

function answer(contents: Contents, request: S3Request, body: Buffer): Answer {
  const { operation, path, query, headers } = request;
  if (!path.startsWith(`/${BUCKET}/`)) return s3Error(404, "NoSuchBucket");
  const key = path.slice(`/${BUCKET}/`.length);
  if (query.has("uploadId")) return continueUpload(contents, request, body);
  if (operation === "list") return listObjects(contents, query);
  if (operation === "listUploads") return listUploads(contents, query);
  if (operation === "get") return get(contents.objects.get(key), headers.range);
  if (operation === "begin") {
    contents.uploads.set(String(request.number), { key, parts: [] });
    return { body: xml({ InitiateMultipartUploadResult: xml({ UploadId: request.number }) }) };
  }
  if (operation === "put") contents.objects.set(key, body);
  else contents.objects.delete(key);
  return {};
}

function get(object: Buffer | undefined, range = ""): Answer {
  if (object === undefined) return s3Error(404, "NoSuchKey");
  const start = Number(/\d+/.exec(range)?.[0] ?? 0);
  return { status: range === "" ? 200 : 206, body: object.subarray(start), etag: `"${hash("sha1", object)}"` };
}

function continueUpload({ objects, uploads }: Contents, { operation, query }: S3Request, body: Buffer): Answer {
  const id = query.get("uploadId") ?? "";
  const upload = uploads.get(id);
  if (upload === undefined) return s3Error(404, "NoSuchUpload");
  if (operation === "part") upload.parts[Number(query.get("partNumber")) - 1] = body;
  else uploads.delete(id);
  if (operation !== "complete") return {};
  objects.set(upload.key, Buffer.concat(upload.parts));
  return { body: xml({ CompleteMultipartUploadResult: xml({ ETag: "1" }) }) };
}

function listObjects({ objects, pageEntries }: Contents, query: URLSearchParams): Answer {
  const [prefix, after] = [query.get("prefix") ?? "", query.get("continuation-token") ?? ""];
  const keys = [...objects.keys()].filter((key) => key.startsWith(prefix) && key > after).toSorted();
  const page = keys.slice(0, pageEntries);
  const entries = page.map((Key) => xml({ Contents: xml({ Key, Size: objects.get(Key)?.length }) }));
  const head = xml({ IsTruncated: keys.length > page.length, NextContinuationToken: page.at(-1) });
  return { body: xml({ ListBucketResult: head + entries.join("") }) };
}

function listUploads({ uploads, pageEntries }: Contents, query: URLSearchParams): Answer {
  const all = [...uploads].filter(([, { key }]) => key.startsWith(query.get("prefix") ?? ""));
  const start =
    1 + all.findIndex(([id, { key }]) => id === query.get("upload-id-marker") && key === query.get("key-marker"));
  const page = all.slice(start, start + pageEntries);
  const entries = page.map(([UploadId, { key }]) => xml({ Upload: xml({ Key: key, UploadId }) }));
  const [id, last] = page.at(-1) ?? [];
  const head = xml({ IsTruncated: start + page.length < all.length, NextKeyMarker: last?.key, NextUploadIdMarker: id });
  return { body: xml({ ListMultipartUploadsResult: head + entries.join("") }) };
}

function xml(elements: Record<string, string | number | boolean | undefined>): string {
  return Object.entries(elements)
    .map(([name, value = ""]) => `<${name}>${String(value)}</${name}>`)
    .join("");
}
