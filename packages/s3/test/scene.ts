import { randomBytes, randomUUID } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { S3 } from "@aws-sdk/client-s3";
import { expect, onTestFinished, vi } from "vitest";
import { startS3Proxy, type S3Fault, type S3Request } from "@aspenjs/helpers/s3-proxy";
import { openS3Destination, type S3DestinationOptions } from "../src/index.ts";
import { PART_BYTES } from "../src/limits.ts";

export interface Server {
  readonly endpoint: string;
  readonly bucket: string;
}

export const { signal } = new AbortController();
export const TWO_PARTS = randomBytes(PART_BYTES + 1000);

export async function* content(...chunks: (string | Uint8Array)[]) {
  for (const chunk of chunks) yield typeof chunk === "string" ? Buffer.from(chunk) : chunk;
}

export async function expectFailure(call: Promise<unknown>, code: string, text = "") {
  await expect(call.then(() => "success")).rejects.toMatchObject({ code, message: expect.stringContaining(text) });
}

/** A new folder of the server behind a proxy, and a client of the SDK that looks at the server directly. */
export async function sceneAt({ endpoint, bucket }: Server, options: Partial<S3DestinationOptions> = {}, env = {}) {
  const proxy = await startS3Proxy(endpoint);
  for (const [name, value] of Object.entries({ ...proxy.env, ...env })) vi.stubEnv(name, value as string);
  const folder = randomUUID();
  const open = (more = {}) => openS3Destination({ bucket, folder, ...options, ...more });
  const destination = await open();
  const s3 = new S3({ endpoint, region: "us-east-1", forcePathStyle: true });
  onTestFinished(async () => {
    await destination.close();
    s3.destroy();
    await proxy.stop();
    vi.unstubAllEnvs();
  });
  return {
    proxy,
    folder,
    open,
    destination,
    s3,
    read: (name: string) => buffer(destination.read(name, signal)),
    sent: (operation: S3Request["operation"]) => proxy.requests.filter((request) => request.operation === operation),
    /** Gives the fault to the next `count` requests of the operation. */
    inject(operation: S3Request["operation"], fault: S3Fault, count = Infinity) {
      let left = count;
      proxy.onRequest = (request) => (request.operation === operation && (left -= 1) >= 0 ? fault : undefined);
    },
    async uploads() {
      const keys: string[] = [];
      for (let cursor = {}; ;) {
        const page = await s3.listMultipartUploads({ Bucket: bucket, Prefix: folder, ...cursor });
        keys.push(...(page.Uploads ?? []).map(({ Key = "" }) => Key.slice(folder.length)));
        if (!page.IsTruncated) return keys.toSorted();
        cursor = { KeyMarker: page.NextKeyMarker, UploadIdMarker: page.NextUploadIdMarker };
      }
    },
  };
}
