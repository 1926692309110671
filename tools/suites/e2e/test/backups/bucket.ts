import { createRequire } from "node:module";
import type { SeaweedFs } from "@aspenjs/helpers/seaweedfs";

type Listed = readonly { readonly Key: string }[];

interface Client {
  putObject(request: object): Promise<unknown>;
  listObjectsV2(request: object): Promise<{ Contents?: Listed; NextContinuationToken?: string }>;
  listMultipartUploads(request: object): Promise<{ Uploads?: Listed }>;
  destroy(): void;
}

const load = createRequire(new URL("../../../../../packages/s3/package.json", import.meta.url));
const { S3 } = load("@aws-sdk/client-s3") as { S3: new (options: object) => Client };

/** Looks at a folder of the server without Aspen's code. The server's variables must be set in this process. */
export function folderAt({ endpoint, bucket: Bucket }: SeaweedFs, folder: string) {
  const s3 = new S3({ endpoint, region: "us-east-1", forcePathStyle: true });
  const Prefix = `${folder}/`;
  const namesOf = (listed: Listed = []) => listed.map(({ Key }) => Key.slice(Prefix.length));
  return {
    put: (name: string) => s3.putObject({ Bucket, Key: Prefix + name, Body: name }),
    unfinished: async () => namesOf((await s3.listMultipartUploads({ Bucket, Prefix })).Uploads),
    async names(suffix: string): Promise<string[]> {
      const names: string[] = [];
      let ContinuationToken: string | undefined;
      do {
        const page = await s3.listObjectsV2({ Bucket, Prefix, ContinuationToken });
        names.push(...namesOf(page.Contents));
        ContinuationToken = page.NextContinuationToken;
      } while (ContinuationToken !== undefined);
      return names.filter((name) => name.endsWith(suffix));
    },
    [Symbol.dispose]: () => s3.destroy(),
  };
}
