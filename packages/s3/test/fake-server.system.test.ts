import { hash } from "node:crypto";
import { inspect } from "node:util";
import { afterAll, expect, test, vi } from "vitest";
import { startFakeS3 } from "@aspenjs/helpers/fake-s3";
import { s3Error } from "@aspenjs/helpers/s3-proxy";
import { testContract, testFaults } from "./any-server.ts";
import { content, expectFailure, sceneAt, signal, TWO_PARTS } from "./scene.ts";

const server = await startFakeS3();
const ONCE = { AWS_MAX_ATTEMPTS: "1" };
afterAll(() => server.stop());

testContract(() => server);
testFaults(() => server);

test.for([
  ["list", { kind: "stall" }],
  ["list", { kind: "stall", afterBytes: 20 }],
  ["list", { kind: "cut", afterBytes: 20 }],
  ["get", { kind: "stall", afterBytes: 0 }],
  ["get", { kind: "cut", afterBytes: 0 }],
  ["put", { kind: "stall", afterBytes: 1 }],
] as const)("%s ends by itself: %j", async ([operation, fault]) => {
  const { destination, inject, folder, read } = await sceneAt(server, { silenceMsMax: 100 }, ONCE);
  server.objects.set(`${folder}/a`, Buffer.from("text"));
  inject(operation, fault);
  const calls = {
    list: () => destination.list("", signal),
    get: () => read("a"),
    put: () => destination.write("a", content("text"), signal),
  };
  await expectFailure(calls[operation](), "unavailable", "check the network");
});

test.for([
  [200, ""],
  [200, "<html><body>Welcome</body></html>"],
  [200, "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>"],
  [404, "Not found"],
] as const)("the answer %i %j is no empty listing, missing file or stored file", async ([status, body]) => {
  const { destination, proxy, read } = await sceneAt(server, {}, ONCE);
  proxy.onRequest = () => ({ kind: "answer", status, body });
  await expectFailure(destination.list("", signal), "unavailable");
  await expectFailure(read("a"), "unavailable");
  await expectFailure(destination.write("a", content("text"), signal), "unavailable");
});

test.for([
  [403, "AccessDenied", "forbidden", "s3:PutObject"],
  [403, "QuotaExceeded", "disk_full", "make room"],
  [400, "ExpiredToken", "forbidden", "AWS_ACCESS_KEY_ID"],
  [400, "AuthorizationHeaderMalformed", "unavailable", "set AWS_REGION"],
  [404, "NoSuchBucket", "unavailable", "create the bucket"],
] as const)("%i %s becomes %s, without the token in the answer", async ([status, name, code, remedy]) => {
  const { destination, inject } = await sceneAt(server, {}, ONCE);
  inject("put", { kind: "answer", status, body: `<Error><Code>${name}</Code><Token-0>hunter2</Token-0></Error>` });
  const writing = destination.write("a", content("text"), signal);
  await expectFailure(writing, code, remedy);
  expect(await writing.catch((error) => inspect(error, { depth: 5 }))).not.toContain("hunter2");
});

test.for([
  [{}, "us-east-1"],
  [{ AWS_REGION: "" }, "us-east-1"],
  [{ AWS_DEFAULT_REGION: "eu-west-1" }, "eu-west-1"],
  [{ AWS_DEFAULT_REGION: "eu-west-1", AWS_REGION: "auto" }, "auto"],
] as const)("%j signs for %s, and follows a redirect to another region", async ([env, region]) => {
  const { destination, inject, proxy } = await sceneAt(server, {}, env);
  expect(proxy.requests).toEqual([]);
  inject("list", { ...s3Error(301, "PermanentRedirect"), headers: { "x-amz-bucket-region": "sa-east-1" } }, 1);
  await destination.list("", signal);
  expect(proxy.requests.map(({ headers }) => headers.authorization?.split("/")[2])).toEqual([region, "sa-east-1"]);
});

test("an endpoint with a host name gets the bucket in the path, and no new kind of checksum", async () => {
  const { open, proxy, sent } = await sceneAt(server);
  vi.stubEnv("AWS_ENDPOINT_URL_S3", proxy.endpoint.replace("127.0.0.1", "localhost"));
  const destination = await open({ folder: "" });
  await destination.write("a", content(TWO_PARTS), signal);
  await destination.close();
  const first = TWO_PARTS.subarray(0, 8 * 2 ** 20);
  expect(sent("part")[0]).toMatchObject({
    path: "/backups/a",
    headers: {
      host: expect.stringMatching(/^localhost:/),
      "content-md5": hash("md5", first, "base64"),
      "x-amz-content-sha256": hash("sha256", first),
    },
  });
  expect(JSON.stringify(proxy.requests)).not.toMatch(/checksum|aws-chunked/);
});

test("an endpoint without a scheme is explained", async () => {
  const { destination } = await sceneAt(
    server,
    {},
    { AWS_ENDPOINT_URL: server.endpoint.replace("http://127.0.0.1", "localhost") },
  );
  await expectFailure(destination.list("", signal), "unavailable", "begin AWS_ENDPOINT_URL");
});
