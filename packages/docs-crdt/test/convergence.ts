import { SeededRandom } from "@aspenjs/runtime/deterministic";
import { expect } from "vitest";
import type { SharedDocument } from "../src/document/shared-document.ts";
import { ageOf, compareAge } from "../src/entries/entry-head.ts";
import type { SignedEntry } from "../src/entries/entry.ts";
import { SignatureChecker } from "../src/keys/signature-checker.ts";
import { createMemoryDocument } from "../src/memory/create-memory-document.ts";
import type { SyncMessage } from "../src/reconciliation/message.ts";
import { RemoteProgress } from "../src/reconciliation/remote-progress.ts";
import { Reconciler } from "../src/reconciliation/reconciler.ts";
import { reconcile, synchronize } from "../src/reconciliation/reconciliation.ts";

const KEYS = ["a", "a\0b", "a/1", "a/10", "b", "b/1"];
const PREFIXES = ["", "a", "a/", "a/1", "b"];
const START_MS = 1_700_000_000_000;
const SKEW_MS = 300_000;
const MEETINGS_MAX = 4;
/** One message in ten is lost, and one in ten arrives twice. */
const FAULT = { numerator: 1, denominator: 10 };

class LostMessage extends Error {}

/** No history has forged entries, and checking signatures would take most of its time. */
class TrustingChecker extends SignatureChecker {
  override isValid(): boolean {
    return true;
  }

  override isValidAgain(): boolean {
    return true;
  }
}

const checker = new TrustingChecker();

/**
 * Lets up to five authors write, with wrong clocks and a network that loses and repeats messages, and then lets all of
 * them meet.
 */
export async function convergeAfterHistory(seed: number): Promise<void> {
  const random = new SeededRandom(seed);
  const keys = random.child("keys");
  let nowMs = START_MS;
  const replicaAt = (ticket?: string): SharedDocument => {
    const skewMs = random.below(SKEW_MS);
    const options = { wallMs: () => nowMs + skewMs, random: keys };
    const document = createMemoryDocument(ticket === undefined ? options : { ...options, ticket });
    Object.assign(document.replica, { checker });
    return document;
  };
  const owner = replicaAt();
  const documents = [owner, ...Array.from({ length: 1 + random.below(4) }, () => replicaAt(owner.createTicket()))];
  const written: SignedEntry[] = [];
  const seen: SyncMessage[] = [];
  let isRevoked = false;
  for (let step = 8 + random.below(12); step > 0; step -= 1) {
    nowMs += random.below(2_000);
    const document = random.pick(documents);
    if (random.below(3) === 0) {
      await meetOverBadNetwork(random, document, random.pick(documents), seen);
    } else if (random.below(20) === 0) {
      isRevoked = true;
      await owner.revoke(random.pick(documents.slice(1)).author, { keepUntilMs: nowMs - random.below(5_000) });
    } else {
      await change(random, document, step).catch((error: unknown) =>
        expect(error).toMatchObject({ code: "forbidden" }),
      );
      const [last] = Array.from(document.replica.set.entriesAfter(document.replica.set.lastPosition - 1));
      if (last !== undefined) written.push(last.signed);
    }
  }
  await meetAll(documents);
  const state = stateOf(owner);
  for (const document of documents) expect(stateOf(document), `seed ${seed}`).toEqual(state);
  if (isRevoked) return;
  expect(valuesOf(owner), `seed ${seed}`).toEqual(expectedValues(written));
  const kept = Array.from(owner.replica.set.entriesAfter(0), ({ signed }) => signed);
  const isDeleted = (value: SignedEntry): boolean =>
    value.entry.content.kind === "put" && written.some((each) => deletes(each, value));
  expect(kept.filter(isDeleted), `seed ${seed}: DE8`).toEqual([]);
}

function deletes(deletion: SignedEntry, value: SignedEntry): boolean {
  const { key, content } = deletion.entry;
  const isCovering = content.kind === "deletePrefix" && value.entry.key.startsWith(key);
  const isSame = content.kind === "delete" && value.entry.key === key;
  return (isCovering || isSame) && compareAge(ageOf(deletion), ageOf(value)) > 0;
}

async function change(random: SeededRandom, document: SharedDocument, step: number): Promise<void> {
  const action = random.below(8);
  if (action === 0) await document.deletePrefix(random.pick(PREFIXES), { all: true });
  else if (action <= 2) await document.delete(random.pick(KEYS));
  else await document.put(random.pick(KEYS), String(step));
}

async function meetOverBadNetwork(
  random: SeededRandom,
  left: SharedDocument,
  right: SharedDocument,
  seen: SyncMessage[],
): Promise<void> {
  const other = new Reconciler(right.replica, [""], new RemoteProgress(right.replica, left.author));
  const exchange = async (message: SyncMessage): Promise<SyncMessage> => {
    if (random.chance(FAULT)) throw new LostMessage();
    seen.push(message);
    if (random.chance(FAULT)) other.respond(random.pick(seen));
    const { reply } = other.respond(message);
    await right.replica.flush();
    if (random.chance(FAULT)) throw new LostMessage();
    return reply;
  };
  await reconcile(new RemoteProgress(left.replica, right.author), [""], exchange).catch((error: unknown) => {
    if (!(error instanceof LostMessage)) throw error;
  });
}

/** A revocation that arrives late makes one more meeting necessary. */
async function meetAll(documents: readonly SharedDocument[]): Promise<void> {
  for (let meeting = 0; meeting < MEETINGS_MAX; meeting += 1) {
    for (const [index, left] of documents.entries()) {
      for (const right of documents.slice(index + 1)) await synchronize(left, right);
    }
    if (new Set(documents.map(({ fingerprint }) => fingerprint)).size === 1) return;
  }
}

function stateOf(document: SharedDocument): unknown {
  const entries = Array.from(document.replica.set.entriesAfter(0), ({ signed }) =>
    Buffer.from(signed.bytes).toString("hex"),
  );
  return { fingerprint: document.fingerprint, entries: entries.toSorted(), values: valuesOf(document) };
}

function valuesOf(document: SharedDocument): Readonly<Record<string, string>> {
  const values = document.list().map(({ key, content }) => [key, content.kind === "put" ? textOf(content.value) : ""]);
  return Object.fromEntries(values) as Record<string, string>;
}

/** What the newest entry that concerns a key says, without any of the rules that save space. */
function expectedValues(written: readonly SignedEntry[]): Readonly<Record<string, string>> {
  const values: Record<string, string> = {};
  for (const key of KEYS) {
    const concerned = written.filter(
      ({ entry }) => entry.key === key || (entry.content.kind === "deletePrefix" && key.startsWith(entry.key)),
    );
    const [newest] = concerned.toSorted((left, right) => compareAge(ageOf(right), ageOf(left)));
    const content = newest?.entry.content;
    if (content?.kind === "put") values[key] = textOf(content.value);
  }
  return values;
}

function textOf(value: Uint8Array): string {
  return Buffer.from(value).toString();
}
