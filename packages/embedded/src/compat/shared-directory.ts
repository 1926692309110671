/**
 * Processes of different releases may share one data directory. Besides the code here, that relies on two facts:
 *
 * - A caller up to 0.5.0 does not know the request `takeOver`. It does not send `canTakeOver`, and so is never asked.
 * - A node that does not know `UPGRADE_ADDRESS` rejects it as undialable.
 */

/** The possible reasons why the process that has locked a directory does not respond on its local socket. */
export const NOT_SHARED_REASON =
  "That process does not share it: it is aspen-node, an earlier release, suspended, or has another /tmp";

/**
 * Takes `handOverMs` and `voter` out of a node's `config`, so that they can travel beside it. A process of an earlier
 * release adopts that `config` when it shares the directory, and rejects it if it has an unknown field.
 */
export function splitSharedConfig<Config extends { readonly handOverMs?: unknown; readonly voter?: unknown }>({
  handOverMs,
  voter,
  ...config
}: Config): [
  shared: Omit<Config, "handOverMs" | "voter">,
  own: { handOverMs: Config["handOverMs"]; voter: Config["voter"] },
] {
  return [config, { handOverMs, voter }];
}
