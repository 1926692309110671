import { AspenError } from "@aspenjs/runtime";
import { bindToContext } from "@aspenjs/runtime/internal";
import {
  createNamespace,
  json,
  type AsJson,
  type JsonInput,
  type Mirror,
  type MirrorOptions,
  type WaitOptions,
} from "@aspenjs/store-kit";
import { openMirrorAcrossEpochs, publicObject, timed } from "@aspenjs/store-kit/internal";
import { assertWaitOptions, type Context, escapeName, refusalOfOptions } from "@aspenjs/store-kit/internal/primitives";
import { type BackgroundOptions, report } from "../report.ts";
import { Presence } from "./presence.ts";

/** The live instances of one service, each with a value in JSON, such as its address. */
export interface Service<Value, Input = never> {
  /**
   * Lists an instance until the registration is closed or its process has gone. After a lost lease the instance is
   * registered again automatically, with its latest value. It replaces an instance with the same id, such as the one
   * from before a restart.
   */
  register(id: string, value: Value | Input, options?: BackgroundOptions): Promise<Registration<Value | Input>>;
  /** The instances by id, in a map that stays current until it is closed. */
  instances(options?: MirrorOptions): Promise<Mirror<Value>>;
}

/** One instance of a service. */
export interface Registration<Value> extends AsyncDisposable {
  readonly id: string;
  /** Replaces the value. If the call fails because of an outage, the value is still written afterwards. */
  update(value: Value, options?: WaitOptions): Promise<void>;
  /** Removes the instance from the registry. It may be called more than once. */
  close(): Promise<void>;
}

export function service<Value>(context: Context, name: string): Service<AsJson<Value>, JsonInput<Value>> {
  const prefix = context.prefixOf("service", name);
  const codec = json<Value>();
  return {
    async register(id, value, options) {
      // `escapeName` is called only to validate the id. The id is the last part of the key, so it needs no escaping.
      escapeName("the id of an instance", id);
      // `instances` reads through a namespace, which hides keys that start with U+0000, so such an id would not be
      // listed.
      if (id.startsWith("\u0000")) {
        throw new AspenError("invalid_request", "the id of an instance must not start with U+0000");
      }
      assertWaitOptions(options, ["onError"]);
      const presence = await Presence.open(context, {
        key: prefix + id,
        value: codec.encode(value),
        signal: options?.signal,
        onError: bindToContext((error) =>
          report(`the instance "${id}" of the service "${name}"`, options?.onError, error),
        ),
      });
      const close = (...given: unknown[]): Promise<void> => refusalOfOptions("close", given) ?? presence.close();
      const update = async (next: JsonInput<Value>, how?: WaitOptions): Promise<void> => {
        assertWaitOptions(how);
        return presence.update(codec.encode(next), how?.signal);
      };
      const registration = { id, update, close, [Symbol.asyncDispose]: close };
      return publicObject({ update: timed(2) }, registration, context.methodScope("service"));
    },
    instances: async (options) =>
      openMirrorAcrossEpochs(() => createNamespace(context.current.store, prefix.slice(0, -1)), codec, "", options),
  };
}
