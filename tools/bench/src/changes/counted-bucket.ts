/** A mock of S3 in this process, which counts the requests that it gets and the bytes on its connections. */
import { startFakeS3 } from "../../../support/helpers/fake-s3.ts";
import { startS3Proxy, type S3Request } from "../../../support/helpers/s3-proxy.ts";
import { s3Variables } from "../../../support/helpers/s3-variables.ts";
import { startRelay } from "../harness/relay.ts";
import { HOST } from "../harness/servers.ts";

export type CountedBucket = Awaited<ReturnType<typeof startCountedBucket>>;

export interface Traffic {
  readonly requests: readonly S3Request[];
  /** Bytes include the headers of HTTP. */
  readonly uploadedBytes: number;
  readonly downloadedBytes: number;
}

/** This is the size of a page of Amazon S3. */
const PAGE_ENTRIES = 1_000;

/** It sets the variables of this process, so that all later child processes use the mock. */
export async function startCountedBucket() {
  const server = await startFakeS3(PAGE_ENTRIES);
  const proxy = await startS3Proxy(server.endpoint);
  const bytes = { uploadedBytes: 0, downloadedBytes: 0 };
  const relay = await startRelay(Number(new URL(proxy.endpoint).port), (from, to, direction) => {
    from.on("data", ({ length }) => (bytes[`${direction}loadedBytes`] += length)).pipe(to);
  });
  const variables = s3Variables(`http://${HOST}:${relay.port}`);
  for (const [name, value] of Object.entries(variables)) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
  return {
    to: `s3://${server.bucket}`,
    objects: server.objects,
    /** Returns a function that tells the traffic since now. */
    watch(): () => Traffic {
      const [count, before] = [proxy.requests.length, { ...bytes }];
      return () => ({
        requests: proxy.requests.slice(count),
        uploadedBytes: bytes.uploadedBytes - before.uploadedBytes,
        downloadedBytes: bytes.downloadedBytes - before.downloadedBytes,
      });
    },
    async [Symbol.asyncDispose](): Promise<void> {
      relay.close();
      await proxy.stop();
      await server.stop();
    },
  };
}
