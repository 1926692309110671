import { test } from "vitest";
import { killWriters } from "./killed-writer.ts";

test("DS2: SIGKILL at any instant loses nothing that was acknowledged", () => killWriters(1, 2));
