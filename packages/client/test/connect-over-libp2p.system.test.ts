import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ClusterSecret, encodeClientTicket } from "@aspenjs/protocol";
import { AspenError } from "@aspenjs/runtime";
import { expect, onTestFinished, test, vi } from "vitest";
import { connect } from "../src/libp2p/index.ts";

const ticket = encodeClientTicket(
  {
    id: "00".repeat(16),
    clusterId: "demo",
    addresses: ["/ip4/127.0.0.1/tcp/1"],
    access: "read",
    keyPrefixes: [],
    expiresAtMs: undefined,
  },
  ClusterSecret.fromBytes(new Uint8Array(32)).ticketKey(),
);

test("rejects what is not a client ticket, and a variable that is not set", async () => {
  await expect(connect("no ticket")).rejects.toMatchObject({ code: "invalid_request" });
  const message = expect.stringContaining("there is no ticket") as string;
  for (const text of [undefined, "\n"]) {
    await expect(connect(text)).rejects.toMatchObject({ code: "invalid_request", message });
  }
});

test("ends at the deadline when no node answers, and says why", async () => {
  await expect(connect(ticket, { deadlineMs: 200 })).rejects.toMatchObject({
    code: "unavailable",
    message: expect.stringContaining("the last attempt ended with unavailable: ") as string,
  });
});

test("ends when the caller aborts", async () => {
  const reason = new AspenError("shutting_down", "the program ends");
  await expect(connect(ticket, { signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
});

test("without a ticket it uses ASPEN_TICKET, then .aspen/ticket, but not in place of a variable that is not set", async () => {
  const directory = await mkdtemp(join(tmpdir(), "aspen-connect-"));
  const workingDirectory = vi.spyOn(process, "cwd").mockReturnValue(directory);
  onTestFinished(() => {
    workingDirectory.mockRestore();
    vi.unstubAllEnvs();
    return rm(directory, { recursive: true });
  });
  vi.stubEnv("ASPEN_TICKET", "");
  await expect(connect()).rejects.toThrow("no ticket found");
  await mkdir(join(directory, ".aspen"));
  const lines = `\uFEFF${ticket.slice(0, 40)}\r\n${ticket.slice(40)}\r\n`;
  await writeFile(join(directory, ".aspen/ticket"), lines, "utf16le");
  await expect(connect({ deadlineMs: 1 })).rejects.toThrow(/deadline.*\(the ticket is from \.aspen\/ticket\)/);
  await expect(connect(undefined)).rejects.toThrow("there is no ticket");
  await expect(connect({ ticket: undefined })).rejects.toThrow("there is no ticket");
  vi.stubEnv("ASPEN_TICKET", "nonsense");
  await expect(connect()).rejects.toThrow("(the ticket is from ASPEN_TICKET)");
});

test.each([
  [[ticket, { endpoint: "localhost" }], '"localhost" is not an address'],
  [[{ ticket, nearest: "/ip4/1.2.3/tcp/1" }], "is not an address"],
  [[{ ticket, endpoints: ["a:1"] }], "options.endpoints is not supported"],
  [["localhost:7600"], "not an address"],
  [[{ ticket, transport: {} }], "options.transport must be a function"],
  [[7600], "Example: connect("],
])("rejects %j at once", async (parameters, message) => {
  const refusal = { code: "invalid_request", message: expect.stringContaining(message) as string };
  await expect(connect(...(parameters as [string]))).rejects.toMatchObject(refusal);
});
