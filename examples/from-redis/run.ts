// A key or a job is stored in one transaction with a receipt, which is a key that says that it was copied. The receipt
// outlasts it, so a later run neither repeats a job that has finished nor brings back a session that has signed out.
import { hash } from "node:crypto";
import { AspenError, type AspenClient, type Transaction } from "aspen";
import type { Redis } from "ioredis";
import type { Report } from "./report.ts";

export const RECEIPTS = "from-redis/";
/** The receipt of an item whose key or id was taken in Aspen. Other receipts hold the digest of the content. */
const TAKEN = "taken";
const REFUSALS = ["invalid_request", "key_too_large", "value_too_large", "batch_too_large"] as const;

/** What all parts of one run share. */
export interface Run {
  readonly redis: Redis;
  readonly aspen: AspenClient;
  readonly report: Report;
  readonly signal: AbortSignal;
  readonly isDryRun: boolean;
  readonly sessionPrefix: string;
  readonly bullPrefix: string;
  readonly timeZone: string | undefined;
}

export interface Item {
  readonly kind: "keys" | "sessions" | "jobs";
  /** The item's name in the list. */
  readonly label: string;
  readonly receipt: string;
  readonly content: string | Buffer;
  isTaken(tx: Transaction): Promise<boolean>;
  write(tx: Transaction): void;
}

function digestOf(content: string | Buffer): string {
  return hash("sha256", content, "base64url").slice(0, 22);
}

export function receiptOf(...identity: unknown[]): string {
  return RECEIPTS + digestOf(JSON.stringify(identity));
}

/** Whether the error is about the item. Any other error, such as an outage or a full disk, ends the run. */
export function isRefusal(error: unknown): error is AspenError {
  return REFUSALS.some((code) => AspenError.isCode(error, code));
}

/** Stores the items that have no receipt yet, in their order. */
export async function storeOnce(run: Run, items: readonly Item[]): Promise<void> {
  const { aspen, report, signal } = run;
  try {
    for (const { item, found } of await aspen.transact((tx) => writeNew(tx, items), { signal })) {
      if (found === undefined) report.count(item.kind);
      else if (found === digestOf(item.content)) report.count("copied earlier");
      else if (found === TAKEN) report.notCopied(item.label, "Aspen had one with this name already");
      else report.notCopied(item.label, "an earlier run has copied it with another value");
    }
  } catch (error) {
    if (!isRefusal(error)) throw error;
    // One item can make Aspen refuse the whole transaction, so each is tried alone.
    for (const item of items) {
      if (items.length > 1) await storeOnce(run, [item]);
      else report.notCopied(item.label, error.message);
    }
  }
}

async function writeNew(tx: Transaction, items: readonly Item[]) {
  const look = async (item: Item) => {
    const found = (await tx.get(item.receipt)) ?? ((await item.isTaken(tx)) ? TAKEN : undefined);
    return { item, found };
  };
  const all = await Promise.all(items.map(look));
  for (const { item, found } of all) {
    if (found === TAKEN) tx.put(item.receipt, TAKEN);
    if (found !== undefined) continue;
    item.write(tx);
    tx.put(item.receipt, digestOf(item.content));
  }
  return all;
}
