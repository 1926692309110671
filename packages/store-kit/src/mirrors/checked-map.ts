import { GuardedMap } from "../subscriptions/frozen-map.ts";

/** A read-only map whose subclass can make every read throw. */
export abstract class CheckedMap<Value> extends GuardedMap<Value> {
  protected abstract assertReadable(): void;

  /** Returns the entries without the check. */
  protected heldEntries(): MapIterator<[string, Value]> {
    return super.entries();
  }

  override get size(): number {
    this.assertReadable();
    return super.size;
  }

  override get(key: string): Value | undefined {
    this.assertReadable();
    return super.get(key);
  }

  override has(key: string): boolean {
    this.assertReadable();
    return super.has(key);
  }

  override keys(): MapIterator<string> {
    this.assertReadable();
    return super.keys();
  }

  override values(): MapIterator<Value> {
    this.assertReadable();
    return super.values();
  }

  override entries(): MapIterator<[string, Value]> {
    this.assertReadable();
    return super.entries();
  }

  override forEach(...given: Parameters<Map<string, Value>["forEach"]>): void {
    this.assertReadable();
    super.forEach(...given);
  }

  override [Symbol.iterator](): MapIterator<[string, Value]> {
    return this.entries();
  }
}
