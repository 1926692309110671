import { expect, test } from "vitest";
import { isCredentialName, withoutCredentials } from "./credentials.ts";

test.for(
  `Authorization Proxy-Authorization Authentication Cookie set-cookie X-API-Key apikey x-auth x-amz-security-token x-jwt
   x-credential x-credentials x-password client-secret x-session x-session-id sessionid sig stripe-signature`.split(
    /\s+/,
  ),
)("the header %s is a credential", (name) => expect(isCredentialName(name)).toBe(true));

test.for(
  "retry-after www-authenticate idempotency-key idempotencyKey x-ratelimit-remaining-tokens x-oauth-scopes".split(" "),
)("the header %s is harmless", (name) => expect(isCredentialName(name)).toBe(false));

test.for([
  ["GET https://ada:pw@a/b and redis://:pw@c", "GET https://***@a/b and redis://***@c"],
  ["https://token@a https://ada:p@w@a", "https://***@a https://***@a"],
  ["https://ada:p/w#1@a https://ada:12x?@a", "https://***@a https://***@a"],
  ["/a?api_key=one&page=2&X-Amz-Signature=two#top", "/a?api_key=***&page=2&X-Amz-Signature=***#top"],
  ["/a?token=one failed", "/a?token=*** failed"],
  [
    "Authorization: Bearer one\r\nCookie: id=1; b=2\r\nX-Api-Key: two\r\nA: b",
    "Authorization: Bearer ***\r\nCookie: ***\r\nX-Api-Key: ***\r\nA: b",
  ],
  [
    '{"authorization":"Basic one","cookie":"id=1","x-token":"two"}',
    '{"authorization":"Basic ***","cookie":"***","x-token":"***"}',
  ],
  ["{ authorization: 'token one' }", "{ authorization: 'token ***' }"],
])("%j is stored as %j", ([text, stored]) => {
  expect([withoutCredentials(text), withoutCredentials(stored)]).toEqual([stored, stored]);
});

test.for([
  "https://a/@scope/b",
  "https://a:8080/@scope",
  "http://[::1]:80/@scope",
  "https://a?to=ada@b",
  "https://a refused ada@b",
  "/a?keys=1&idempotency_key=2",
  "duplicate key=1",
  "authorization: declined",
  "cookie: missing",
  "max-key: 3",
])("%j stays as it is", (text) => expect(withoutCredentials(text)).toBe(text));

test.for(["a", "x-", "://a:", "?key", "cookie:"])("a long repetition of %j does not block the worker", (part) => {
  const text = part.repeat(50_000);
  expect(withoutCredentials(text)).toHaveLength(text.length);
});
