/** The `ASPEN_S3_*` variables: encryption, and a connection that is not that of the application. */
import { inspect } from "node:util";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { startFakeS3 } from "@aspenjs/helpers/fake-s3";
import { s3Error, SLOW_DOWN, startS3Proxy } from "@aspenjs/helpers/s3-proxy";
import { content, expectFailure, sceneAt, signal, TWO_PARTS } from "./scene.ts";

const server = await startFakeS3();
afterAll(() => server.stop());

const KEY_ID = "arn:aws:kms:eu-west-1:111122223333:key/backups";
const OWN = { ASPEN_S3_ACCESS_KEY_ID: "own-id", ASPEN_S3_SECRET_ACCESS_KEY: "hunter2" };

/** The application has one proxy as its endpoint, and the backups have another. */
async function ownScene(env = {}) {
  const own = await startS3Proxy(server.endpoint);
  onTestFinished(() => own.stop());
  const { destination, proxy, open } = await sceneAt(server);
  await destination.close();
  for (const [name, value] of Object.entries({ ...OWN, ASPEN_S3_ENDPOINT_URL: own.endpoint, ...env })) {
    vi.stubEnv(name, value);
  }
  const openOwn = async () => {
    const opened = await open();
    onTestFinished(() => opened.close());
    return opened;
  };
  return { own, ofApplication: proxy, openOwn };
}

test.for([
  [{}, undefined, undefined],
  [{ ASPEN_S3_SSE: "", ASPEN_S3_SSE_KMS_KEY_ID: "", ASPEN_S3_ENDPOINT_URL: "" }, undefined, undefined],
  [{ ASPEN_S3_SSE: "AES256" }, "AES256", undefined],
  [{ ASPEN_S3_SSE: "aws:kms" }, "aws:kms", undefined],
  [{ ASPEN_S3_SSE_KMS_KEY_ID: KEY_ID }, "aws:kms", KEY_ID],
  [{ ASPEN_S3_SSE: "aws:kms:dsse", ASPEN_S3_SSE_KMS_KEY_ID: KEY_ID }, "aws:kms:dsse", KEY_ID],
] as const)("%j asks for encryption only in the requests that create objects", async ([env, algorithm, keyId]) => {
  const { destination, proxy, read } = await sceneAt(server, {}, env);
  await destination.write("small", content("text"), signal);
  await destination.write("large", content(TWO_PARTS), signal);
  await read("small");
  const asked = proxy.requests.map(({ operation, headers }) => [
    operation,
    headers["x-amz-server-side-encryption"],
    headers["x-amz-server-side-encryption-aws-kms-key-id"],
  ]);
  expect(asked).toEqual([
    ["put", algorithm, keyId],
    ["begin", algorithm, keyId],
    ...["part", "part", "complete", "get"].map((operation) => [operation, undefined, undefined]),
  ]);
});

test.for([
  ["put", 403, "AccessDenied", "forbidden", "If the bucket demands encryption, check ASPEN_S3_SSE"],
  ["put", 501, "NotImplemented", "unavailable", "ASPEN_S3_SSE"],
  ["put", 400, "KMS.NotFoundException", "unavailable", "the KMS key exists"],
  ["get", 403, "AccessDenied", "forbidden", "kms:Decrypt"],
] as const)("%s with the answer %i %s points to encryption", async ([operation, status, name, code, remedy]) => {
  const { destination, inject, read } = await sceneAt(server);
  inject(operation, s3Error(status, name));
  await expectFailure(operation === "put" ? destination.write("a", content("text"), signal) : read("a"), code, remedy);
});

test.for([
  [{}, "us-east-1", undefined],
  [{ ASPEN_S3_REGION: "auto", ASPEN_S3_SESSION_TOKEN: "own-token" }, "auto", "own-token"],
] as const)("own credentials with %j take nothing from the application", async ([env, region, token]) => {
  const { own, ofApplication, openOwn } = await ownScene({
    ...env,
    AWS_SESSION_TOKEN: "application",
    AWS_REGION: "application",
    AWS_PROFILE: "application",
    AWS_SDK_UA_APP_ID: "application",
    AWS_AUTH_SCHEME_PREFERENCE: "sigv4a",
    AWS_USE_FIPS_ENDPOINT: "true",
    AWS_USE_DUALSTACK_ENDPOINT: "true",
    AWS_S3_FORCE_PATH_STYLE: "false",
    AWS_MAX_ATTEMPTS: "1",
  });
  own.onRequest = ({ number }) => (number === 1 ? SLOW_DOWN : undefined);
  const destination = await openOwn();
  await destination.write("a", content("text"), signal);
  expect(await destination.list("", signal)).toEqual([{ name: "a", byteLength: 4 }]);
  expect([own.requests.length, ofApplication.requests]).toEqual([3, []]);
  for (const { headers } of own.requests) {
    expect(headers.authorization).toMatch(new RegExp(`^AWS4-HMAC-SHA256 Credential=own-id/\\d+/${region}/s3/`));
    expect(headers["x-amz-security-token"]).toBe(token);
    expect(JSON.stringify({ ...headers, "content-type": undefined })).not.toContain("application");
  }
});

test.for([
  [{ ASPEN_S3_SECRET_ACCESS_KEY: undefined }, "set both"],
  [{ ASPEN_S3_ACCESS_KEY_ID: "" }, "set both"],
  [{ ASPEN_S3_ACCESS_KEY_ID: undefined, ASPEN_S3_SECRET_ACCESS_KEY: undefined }, "ASPEN_S3_ENDPOINT_URL is set"],
  [{ ASPEN_S3_ENDPOINT_URL: undefined }, "set ASPEN_S3_ENDPOINT_URL"],
  [{ ASPEN_S3_ENDPOINT_URL: "http://own-id:hunter2@127.0.0.1" }, "no credentials"],
  [{ ASPEN_S3_ENDPOINT_URL: "hunter2" }, 'begin with "https://"'],
  [{ ASPEN_S3_SECRET_ACCESS_KEY: "hunter2\n" }, "ASPEN_S3_SECRET_ACCESS_KEY has a control character"],
  [{ ASPEN_S3_FORCE_PATH_STYLE: "hunter2" }, '"true" or "false"'],
  [{ ASPEN_S3_SSE: "hunter2" }, 'must be "AES256"'],
  [{ ASPEN_S3_SSE: "AES256", ASPEN_S3_SSE_KMS_KEY_ID: KEY_ID }, "remove one"],
] as const)("%j is refused at once, without the value", async ([env, remedy]) => {
  const opening = (await ownScene(env)).openOwn();
  await expectFailure(opening, "invalid_request", remedy);
  expect(await opening.catch((error) => inspect(error, { depth: 5 }))).not.toContain("hunter2");
});

test("a failure names the own variables, and no credential that the service repeats", async () => {
  const { own, openOwn } = await ownScene({ ASPEN_S3_SESSION_TOKEN: "own-token" });
  const body = "<Error><Code>InvalidAccessKeyId</Code><Message>own-id, hunter2, own-token</Message></Error>";
  own.onRequest = () => ({ kind: "answer", status: 403, body });
  const destination = await openOwn();
  const listing = destination.list("", signal);
  await expectFailure(listing, "forbidden", "***, ***, ***); check ASPEN_S3_ACCESS_KEY_ID");
  const shown = inspect([destination, await listing.catch((error) => error)], { depth: 9, showHidden: true });
  expect(shown).not.toMatch(/own-id|hunter2|own-token/);
});
