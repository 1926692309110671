/** Fires random calls at a client without awaiting them, and compares each result with that of a model that runs them one by one. */
import { deepStrictEqual } from "node:assert/strict";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { SeededRandom } from "@aspenjs/runtime/deterministic";

const HOUR_MS = 3_600_000;
const LEASE_HOURS = 3;
const COUNTER_KEY = "coordination/counter/hits/value";
const KEYS = ["a/1", "a/2", "a/3", "b/1"];
const PREFIXES = ["a/", "a/1", "b/", "coordination/counter/"];

const textOf = (entry) => entry && new TextDecoder().decode(entry.value);
const hoursOf = (ttlMs) => ttlMs && Math.round(ttlMs / HOUR_MS);
const falseIf = (code) => (error) => error.code !== code && Promise.reject(error);
const nothing = () => undefined;

/** Maps each key to its text and its lifetime in hours. */
class Model extends Map {
  /** The state of each job, by its id. */
  jobs = new Map();
  isPaused = false;
  isLeaseAlive = false;
  inState = (state) => [...this.jobs.keys()].filter((id) => this.jobs.get(id) === state);
  addJob = (id, state) => !this.jobs.has(id) && Boolean(this.jobs.set(id, state));
  leased = () => [...this.keys()].filter((key) => this.get(key).leaseId !== undefined);
  value = (key) => this.get(key)?.value;
  under = (prefix) =>
    [...this.keys()].filter((key) => key.startsWith(prefix)).toSorted((left, right) => (left < right ? -1 : 1));
  put = (key, value, hours = Infinity, leaseId) => void this.set(key, { value, hours, leaseId });
  putIf = (holds, ...entry) => (holds && this.put(...entry), holds);
  count = () => Number(this.value(COUNTER_KEY) ?? 0);
}

/** Each kind makes a call, applies it to the model, and returns the call's promise and the model's result. */
const CALLS = {
  get: ({ view, model, key }) => [view.get(key), model.value(key)],
  "get at the client": ({ client, root, model, key }) => [client.get(root + key), model.value(key)],
  "get with a fallback": ({ view, model, key }) => [view.get(key, { fallback: "local" }), model.value(key)],
  "get of an entry": ({ view, model, key }) => [
    view.get({ key }).then(({ entry }) => [textOf(entry), (entry?.leaseId ?? entry?.expiry) !== undefined]),
    [model.value(key), Number.isFinite(model.get(key)?.hours)],
  ],
  getStream: ({ client, root, model, key }) => [
    client.store.getStream({ key: root + key }).then((stream) => stream?.byteLength),
    model.value(key)?.length,
  ],
  "getMany of two": ({ view, model, key }) => [view.getMany([key, COUNTER_KEY]), [key, COUNTER_KEY].map(model.value)],
  "getMany of all": ({ view, model }) => [view.getMany(KEYS), KEYS.map(model.value)],
  has: ({ view, model, key }) => [view.has(key), model.has(key)],
  ttl: ({ view, model, key }) => [view.ttl(key).then(hoursOf), model.get(key)?.hours],
  count: ({ view, model, prefix }) => [view.count(prefix), model.under(prefix).length],
  scan: ({ view, model, prefix }) => [
    view.scan(prefix).then((entries) => entries.map(({ value }) => value)),
    model.under(prefix).map(model.value),
  ],
  scanAll: ({ client, root, model, prefix }) => [
    Array.fromAsync(client.scanAll({ range: { kind: "prefix", prefix: root + prefix } }), ({ key }) => key),
    model.under(prefix).map((key) => root + key),
  ],
  put: ({ view, model, key, value, hours }) => [
    view.put(key, value, { ttlMs: hours * HOUR_MS }).then(nothing),
    model.put(key, value, hours),
  ],
  "put with a date": ({ view, model, key, value }) => [
    view.put(key, value, { expiresAt: Date.now() + HOUR_MS }).then(nothing),
    model.put(key, value, 1),
  ],
  "put of a reused buffer": ({ view, model, key, value }) => {
    const buffer = new TextEncoder().encode(value);
    const put = view.bytes().put(key, buffer);
    buffer.fill(0);
    return [put.then(nothing), model.put(key, value)];
  },
  "put in a nested namespace": ({ view, model, key, value }) => [
    view.namespace(key[0]).put(key[2], value).then(nothing),
    model.put(key, value),
  ],
  transaction: ({ view, model, key }) => [
    view
      .write({
        kind: "transaction",
        compares: [{ key, target: "version", operator: ">", number: 0 }],
        success: [{ kind: "set", key: "b/1", value: Uint8Array.of(48) }],
        failure: [],
      })
      .then(({ succeeded }) => succeeded),
    model.putIf(model.has(key), "b/1", "0"),
  ],
  compareAndSwap: ({ view, model, key, value, expected }) => [
    view.compareAndSwap(key, expected, value),
    model.putIf(model.value(key) === expected, key, value),
  ],
  "compareAndSwap of JSON": ({ view, model, key, value, expected = "0" }) => [
    view.json().compareAndSwap(key, Number(expected), Number(value)),
    model.putIf(Number(model.value(key)) === Number(expected), key, value.trim()),
  ],
  touch: ({ view, model, key }) => [view.touch(key), model.has(key)],
  "touch with a lifetime": ({ view, model, key, hours }) => [
    view.touch(key, { ttlMs: hours * HOUR_MS }),
    model.putIf(model.has(key), key, model.value(key), hours),
  ],
  delete: ({ view, model, key }) => [view.delete(key), model.delete(key)],
  deletePrefix: ({ view, model, prefix }) => [
    view.deletePrefix(prefix),
    model.under(prefix).filter((key) => model.delete(key)).length,
  ],
  "counter add": ({ counter, model }) => {
    model.put(COUNTER_KEY, String(model.count() + 1), 1);
    return [counter.add(), model.count()];
  },
  "counter get": ({ counter, model }) => [counter.get(), model.count()],
  "counter ttl": ({ counter, model }) => [counter.ttl().then(hoursOf), model.get(COUNTER_KEY)?.hours],
  "counter reset": ({ counter, model }) => [counter.reset(), void model.delete(COUNTER_KEY)],
  "lease grant": ({ view, model, leaseId }) => [
    view.write({ kind: "leaseGrant", leaseId, ttlMs: LEASE_HOURS * HOUR_MS }).then(() => true, falseIf("conflict")),
    !model.isLeaseAlive && (model.isLeaseAlive = true),
  ],
  "lease put": ({ view, model, key, value, leaseId }) => [
    view.put(key, value, { leaseId }).then(() => true, falseIf("not_found")),
    model.putIf(model.isLeaseAlive, key, value, LEASE_HOURS, leaseId),
  ],
  "lease put in a transaction": ({ view, model, key, leaseId }) => [
    view
      .write({
        kind: "transaction",
        compares: [],
        success: [{ kind: "set", key, value: Uint8Array.of(48), leaseId }],
        failure: [],
      })
      .then(() => true, falseIf("not_found")),
    model.putIf(model.isLeaseAlive, key, "0", LEASE_HOURS, leaseId),
  ],
  "lease compareAndSwap of JSON": ({ view, model, key, leaseId, expected = "0" }) => [
    view.json().compareAndSwap(key, Number(expected), 0, { leaseId }).catch(falseIf("not_found")),
    model.putIf(model.isLeaseAlive && Number(model.value(key)) === Number(expected), key, "0", LEASE_HOURS, leaseId),
  ],
  "lease renewal": ({ view, model, leaseId }) => [
    view.keepLeaseAlive(leaseId).then(() => true, falseIf("not_found")),
    model.isLeaseAlive,
  ],
  "lease get": ({ view, model, leaseId }) => [
    view.getLease({ leaseId }).then(({ lease }) => lease !== undefined),
    model.isLeaseAlive,
  ],
  "lease revoke": ({ view, model, leaseId }) => {
    model.isLeaseAlive = false;
    const revoked = view.write({ kind: "leaseRevoke", leaseId });
    return [revoked.then(({ deletedCount }) => deletedCount), model.leased().filter((key) => model.delete(key)).length];
  },
  "job add": ({ queue, model, key }) => [
    queue.add("", { id: key }).then(({ isAdded }) => isAdded),
    model.addJob(key, "waiting"),
  ],
  "job add with a delay": ({ queue, model, key }) => [
    queue.add("", { id: key, delayMs: HOUR_MS }).then(({ isAdded }) => isAdded),
    model.addJob(key, "delayed"),
  ],
  "job addMany": ({ queue, model, value }) => {
    const ids = ["x", "y"].map((letter) => letter + value.trim());
    return [queue.addMany(ids, (id) => ({ id })).then(nothing), ids.forEach((id) => model.addJob(id, "waiting"))];
  },
  "job replace": ({ queue, model, key }) => [
    queue.add("", { id: key, replace: "waiting" }).then(nothing),
    void model.jobs.set(key, "waiting"),
  ],
  "job remove": ({ queue, model, key }) => [queue.remove(key), model.jobs.delete(key)],
  "job get": ({ queue, model, key }) => [queue.get(key).then((job) => job?.state), model.jobs.get(key)],
  "job counts": ({ queue, model }) => [
    queue.counts().then(({ waiting, delayed }) => [waiting, delayed]),
    [model.inState("waiting").length, model.inState("delayed").length],
  ],
  "job count": ({ queue, model }) => [queue.count("waiting"), model.inState("waiting").length],
  "job list": ({ queue, model }) => [
    queue.list("waiting", { limit: 1_000 }).then(({ jobs }) => jobs.map(({ id }) => id).toSorted()),
    model.inState("waiting").toSorted(),
  ],
  "job clear": ({ queue, model }) => [queue.clear().then(nothing), model.jobs.clear()],
  "job pause or resume": ({ queue, model }) => {
    model.isPaused = !model.isPaused;
    return [(model.isPaused ? queue.pause() : queue.resume()).then(nothing)];
  },
  "job isPaused": ({ queue, model }) => [queue.isPaused(), model.isPaused],
};

/**
 * @param name makes the keys differ from those of other clients of the cluster
 * @param onHalfway runs while many calls are unfinished
 */
export async function checkRandomCalls(client, seed, { name = "calls", callCount = 400, onHalfway = nothing } = {}) {
  const random = new SeededRandom(seed);
  const pick = (items) => items[random.below(items.length)];
  const view = client.namespace(`${name}-${seed}`);
  const model = new Model();
  const scene = { client, view, model, root: view.prefix, counter: view.counter("hits", { ttlMs: HOUR_MS }) };
  // The lease has an id of its own choice, so that calls can name it before its grant is answered.
  const { revision } = await view.put("start", "");
  Object.assign(scene, { queue: view.queue("jobs"), leaseId: 2 ** 40 + revision });
  const made = [];
  let kinds;
  for (let number = 0; number < callCount; number += 1) {
    // A few kinds at a time give the long runs of equal calls that a mix of all kinds would hardly have.
    if (number % 20 === 0) {
      const theme = pick([/^(?!job)/, /^(?!job)/, /./, /^job/, /^(lease|get$|ttl|scan$)/]);
      const names = Object.keys(CALLS).filter((each) => theme.test(each));
      kinds = Array.from({ length: pick([2, 3, 5, 20]) }, () => pick(names));
    }
    const kind = random.below(6) === 0 ? "put" : pick(kinds);
    const key = pick([KEYS[0], pick(KEYS)]);
    // Spaces make values of several fragments, blobs, and JSON in another form than the codec writes.
    const spaceCount = random.below(25) === 0 ? pick([70_000, 70_000, 1_100_000]) : random.below(2);
    const value = number + " ".repeat(spaceCount);
    const given = {
      key,
      value,
      prefix: pick(PREFIXES),
      hours: pick([1, 2, Infinity]),
      expected: pick([model.value(key), "0", undefined]),
    };
    const [call, wanted] = CALLS[kind]({ ...scene, ...given });
    made.push({ name: `call ${number}: ${kind}`, result: call.catch(String), wanted });
    if (number === callCount / 2) onHalfway();
    else if (random.below(12) === 0) {
      await pick([nextTurn, () => sleep(2), () => pick(made).result, () => made.at(-1).result])();
    }
  }
  const brief = (result) =>
    JSON.stringify(result, (_name, part) => (part === Infinity ? "never" : part))?.replaceAll(
      / {9,}/g,
      ({ length }) => `+${length}`,
    );
  const wrong = [];
  for (const call of made) {
    const [got, wanted] = [brief(await call.result), brief(call.wanted)];
    if (got !== wanted) wrong.push(`${call.name} gave ${got}, not ${wanted}`);
  }
  deepStrictEqual(wrong.length, 0, `${wrong.length} of ${callCount} results are wrong; ${wrong[0]}`);
}
