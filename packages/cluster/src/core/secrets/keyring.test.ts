import { createVirtualClock } from "@aspenjs/runtime/deterministic";
import { ClusterSecret, type SecretRotation } from "@aspenjs/protocol";
import { encodeSecretRotation, SECRET_ROTATION_KEY } from "@aspenjs/protocol/internal";
import { describe, expect, test } from "vitest";
import { LoneConsensus } from "../../../test/lone-consensus.ts";
import { Keyring } from "./keyring.ts";
import { MemorySecretStore } from "./secret-store.ts";

const secretOf = (byte: number): ClusterSecret => ClusterSecret.fromBytes(new Uint8Array(32).fill(byte));
const [first, second, third] = [secretOf(1), secretOf(2), secretOf(3)];
const [one, two, three] = [first.name(), second.name(), third.name()];
const OPEN = { current: one, retired: [], next: two, holders: [] };

/** A node that holds this secret, and applies what the test has the cluster decide. */
function keyringWith(secret: ClusterSecret) {
  const consensus = new LoneConsensus(createVirtualClock());
  const store = new MemorySecretStore(secret);
  const keyring = new Keyring({ store, state: consensus.state });
  const decide = async (rotation: SecretRotation): Promise<void> => {
    await consensus.apply({ kind: "set", key: SECRET_ROTATION_KEY, value: encodeSecretRotation(rotation) });
    keyring.refresh();
  };
  return { keyring, store, decide, acceptedNames: () => keyring.accepted.map(({ name }) => name) };
}

describe("a node's keyring", () => {
  test("KS1: takes secrets from other nodes only if the replicated state names them", async () => {
    const { keyring, decide, acceptedNames } = keyringWith(first);
    expect(await keyring.hold([second])).toBe(false);
    await decide({ phase: "offered", ...OPEN });
    expect(await keyring.hold([third])).toBe(false);
    expect(acceptedNames()).toEqual([one]);
    expect(await keyring.hold([third, second])).toBe(true);
    expect(acceptedNames()).toEqual([one, two]);
  });

  test("KS3: prefers the next secret when it is shared, not before", async () => {
    const { keyring, decide } = keyringWith(first);
    await decide({ phase: "offered", ...OPEN });
    await keyring.hold([second]);
    expect(keyring.preferred.name).toBe(one);
    await decide({ phase: "shared", ...OPEN });
    expect(keyring.preferred.name).toBe(two);
  });

  test("KS2: rejects a retired secret at once, and then removes it from the disk", async () => {
    const { keyring, store, decide, acceptedNames } = keyringWith(first);
    await decide({ phase: "shared", ...OPEN });
    await keyring.hold([second]);
    expect(await keyring.dropRetired()).toBe(false);
    await decide({ phase: "settled", current: two, retired: [one] });
    expect([acceptedNames(), keyring.isRotating]).toEqual([[two], true]);
    expect(await keyring.dropRetired()).toBe(true);
    expect(store.held).toEqual({ secrets: [second], retired: [one] });
    expect(keyring.isRotating).toBe(false);
  });

  test("KS2: is empty, and says why, when its only secret was retired", async () => {
    const { keyring, decide, acceptedNames } = keyringWith(first);
    await decide({ phase: "settled", current: two, retired: [one] });
    await keyring.dropRetired();
    expect(acceptedNames()).toEqual([]);
    expect(() => keyring.preferred).toThrow("was retired while it was away");
  });

  test("replaces an offered secret by one that is offered in its place", async () => {
    const { keyring, decide, acceptedNames } = keyringWith(first);
    await decide({ phase: "offered", ...OPEN });
    await keyring.hold([second]);
    await decide({ phase: "offered", ...OPEN, next: three, retired: [two] });
    expect(await keyring.hold([third])).toBe(true);
    expect(acceptedNames()).toEqual([one, three]);
  });

  test("starts the next rotation from a secret that operators gave to all nodes", async () => {
    const { keyring, decide } = keyringWith(third);
    await decide({ phase: "settled", current: two, retired: [one] });
    expect(keyring.rotation).toEqual({ phase: "settled", current: three, retired: [one, two] });
    await decide({ phase: "shared", ...OPEN });
    expect(keyring.rotation).toEqual({ phase: "settled", current: three, retired: [one, two] });
  });
});
