import { expect, test } from "vitest";
import { withAdditions, withRelease } from "../changelog.ts";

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

test("late changesets join the newest section, and no other", () => {
  const earlier = "## 1.0.0\n\n### Added\n\n- Locks.\n";
  const changelog = `# Changelog\n\n## 1.1.0\n\n### Fixed\n\n- One.\n\n${earlier}`;
  const changesets = [
    { summary: "Two.", releases: [{ type: "patch" }] },
    { summary: "Queues.", releases: [{ type: "minor" }] },
  ];
  expect(withAdditions(changelog, "1.1.0", changesets)).toBe(
    `# Changelog\n\n## 1.1.0\n\n### Added\n\n- Queues.\n\n### Fixed\n\n- One.\n- Two.\n\n${earlier}`,
  );
  expect(() => withAdditions(changelog, "1.0.0", changesets)).toThrow("does not begin with version 1.0.0");
});
