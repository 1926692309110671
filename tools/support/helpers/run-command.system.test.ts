import { expect, onTestFinished, test, vi } from "vitest";
import { requireCommand } from "./run-command.ts";

test.each(["node", "vitest", "tsc", "oxfmt"])(
  "on Windows, %s starts without a shell or its batch file",
  async (name) => {
    const platform = vi.spyOn(process, "platform", "get").mockReturnValue("win32");
    onTestFinished(() => platform.mockRestore());
    expect(await requireCommand(name, ["--version"], { env: { PATH: "" } })).toMatch(/\d+\.\d+\.\d+/);
  },
);
