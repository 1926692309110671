import { AspenError } from "@aspenjs/runtime";
import type * as Iroh from "@number0/iroh";

export type Binding = typeof Iroh;

/**
 * Loads the native binding of iroh.
 * @throws AspenError `unsupported`, which says what to install
 */
export async function loadBinding(): Promise<Binding> {
  // Bundlers must not follow the name: the package is native code, and may be missing.
  const name = ["@number0", "iroh"].join("/");
  try {
    const loaded = (await import(/* webpackIgnore: true */ /* @vite-ignore */ name)) as { readonly default: Binding };
    return loaded.default;
  } catch (error) {
    const message = `iroh cannot be loaded; run "npm install ${name}@1.2.0" where Aspen is installed, with -g if that is global`;
    throw new AspenError("unsupported", `${message} (${String(error).split("\n")[0]})`);
  }
}

/**
 * Returns a builder for an endpoint that uses only the given relay. All endpoints must be built this way, because
 * `Endpoint.bind` and the other presets use the public relays and DNS servers of iroh's maker.
 */
export function endpointBuilder(iroh: Binding, relay?: Iroh.RelayConfig): Iroh.EndpointBuilder {
  const builder = iroh.Endpoint.builder();
  builder.applyMinimal();
  const relays = iroh.RelayMap.empty();
  if (relay !== undefined) relays.insert(relay);
  builder.relayMode(relay === undefined ? iroh.RelayMode.disabled() : iroh.RelayMode.custom(relays));
  return builder;
}
