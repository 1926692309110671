import { test } from "vitest";
import { killReceivers } from "./killed-receiver.ts";

test("WX5, WS5: a killed receiver continues, and fetches at most 1 MiB again", () => killReceivers(1, 2, 6_000_000));
