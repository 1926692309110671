import { expect, test } from "vitest";
import { withRelease } from "../changelog.ts";

test("a release goes above the earlier ones, and begins with what to know before an upgrade", () => {
  const changesets = [
    { summary: "A lock is released.\nEven `$&` stays.", releases: [{ type: "patch" }] },
    { summary: "Queues pause.", releases: [{ type: "patch" }, { type: "minor" }] },
    { summary: "Before you upgrade: Make a backup.", releases: [{ type: "minor" }] },
    { summary: "", releases: [] },
  ];
  expect(withRelease("# Changelog\n\n## 1.0.0\n", "1.1.0", changesets)).toBe(`# Changelog

## 1.1.0

### Before you upgrade

- Make a backup.

### Added

- Queues pause.

### Fixed

- A lock is released.
  Even \`$&\` stays.

## 1.0.0
`);
});
