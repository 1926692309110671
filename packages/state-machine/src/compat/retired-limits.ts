/** These limits have no effect. They remain in `stateMachineLimits` because earlier releases exported them. */
export const RETIRED_LIMITS = {
  savedBytesMax: 64 * 1_048_576,
  savedAtOnceKeysMax: 65_536,
  savedAgainBytesMax: 128 * 1_048_576,
  mergeAfterKeyChanges: 32_768,
  mergeKeyChangesAfterBytes: 48 * 1_048_576,
  mergeAfterBytes: 32 * 1_048_576,
  mergeUpdatesMax: 20_000,
  mergeBelowShare: 1 / 32,
  mergeAtCloseMsMax: 5_000,
  mergeAtCloseKeysMax: 500_000,
  savedAtCloseBytesMax: 2 * 2 ** 30,
  mergeCacheShare: 3 / 4,
  sqlLingerMs: 60_000,
} as const;
