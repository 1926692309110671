import { expect, test } from "vitest";
import { mapBundle } from "./bundle-files.ts";

test("finds the files of unique, renamed and removed declarations, and none for a library", () => {
  const declarations = new Map([
    ["Reader", ["codec/reader.ts"]],
    ["check", ["codec/reader.ts", "raft/log.ts"]],
    ["append", ["raft/log.ts"]],
    ["vote", ["raft/vote.ts"]],
  ]);
  const lines = [
    ["function ofLibrary(){}", undefined],
    ["var Reader=class{read(){", "codec/reader.ts"],
    ["function vote(){}}};", "codec/reader.ts"],
    ["function check(){}", "codec/reader.ts"],
    ["function check2(){}", "raft/log.ts"],
    ["function append(){}", "raft/log.ts"],
    ["function removed(){}", "raft/log.ts"],
    ["var vote=()=>{};", "raft/vote.ts"],
  ];
  const fileAt = mapBundle(`(function(){\n${lines.map(([code]) => code).join("\n")}})`, declarations);
  expect(lines.map(([code], line) => [code, fileAt(line + 1, 10)])).toEqual(lines);
});
