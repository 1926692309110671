import { readFile } from "node:fs/promises";
import { inspect } from "node:util";
import { expect, test } from "vitest";
import { AspenError } from "./aspen-error.ts";
import { secretsIn, withoutSecrets } from "./without-secrets.ts";

const HEX = "9901919a9117ec06f971545cc946f8382f460da75a62f974b1f2b6772f8d3a20";
const TICKET = "aspendochQFYIHtdiu23HTzuTUGPb65j1OpzbsfsccLakTdho-f2RlVsWCA__2poVhN6Ynm3DS0hCu4";

test.each([
  [`no file ${TICKET}.sqlite`, "no file aspendoc….sqlite"],
  ["--x=aspenclientraavbg2zv6hj4rwdzkzjtcg3 and aspenquaxqibymvrwcodfmqzdgyr", "--x=aspenclient… and aspen…"],
  [`"${HEX}" is not a number`, '"9901…" is not a number'],
  [`ENOENT: open '/srv/my app/${HEX}'`, "ENOENT: open '/srv/my app/9901…'"],
])("%s is hidden", (text, shown) => {
  expect(withoutSecrets(text)).toBe(shown);
});

test.each([
  `no node has blob ${HEX}`,
  `the key "cache/${HEX}" is missing`,
  `ENOENT: open '/data/documents/${HEX}.sqlite'`,
  `"${"a".repeat(64)}" is too long`,
  'no document "aspendocuments-of-the-sales-team-in-berlin"',
  '"/dns/a/tcp/1/p2p/12D3KooWT2VCtJe9vmfnp9wauwjbZQfo9r9ZQf4jvBRDZGcmkyXV" does not answer',
])("%s stays", (text) => {
  expect(withoutSecrets(text)).toBe(text);
});

test("a secret of the user is hidden without quotes, and where a message has cut it off", () => {
  const text = `${HEX}: not found; ${HEX.slice(0, 40)} is unknown`;
  expect(withoutSecrets(text, secretsIn([`--file=${HEX}`]))).toBe("9901…: not found; 9901… is unknown");
});

test("an AspenError hides a ticket in its message, stack, details and cause, and keeps the codes", async () => {
  const cause: unknown = await readFile(TICKET).catch((error: unknown) => error);
  const error = new AspenError("not_found", `no ${TICKET}`, { details: { path: TICKET, hash: HEX }, cause });
  expect(inspect(error)).not.toContain(TICKET.slice(8, 20));
  expect(error).toMatchObject({ details: { path: "aspendoc…", hash: HEX }, cause: { code: "ENOENT" } });
});
