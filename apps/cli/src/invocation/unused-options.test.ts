import { expect, test } from "vitest";
import { MemoryHost } from "../../test/memory-host.ts";

test.each([
  ["up --data-dir data", "--data-dir"],
  ["--endpoint 127.0.0.1:1 up", "--endpoint"],
  ["doctor --endpoint 127.0.0.1:1", "--endpoint"],
  ["doctor --data a --data-dir b", "--data-dir"],
  ["lock --list --ttl 1m", "--ttl"],
  ["elect billing --listen --timeout 1s", "--timeout"],
  ["kv watch a --stop-on-failure", "--stop-on-failure"],
  ["kv watch a --prev -- cat", "--prev"],
  ["kv get a --revision 1 --fallback local", "--fallback"],
  ["kv import - --from jsonl --columns a,b", "--columns"],
  ["cluster ticket --node-file node.json", "--node-file"],
  ["metrics --no-coordination --prefix app/", "--prefix"],
  ["doc sync notes.aspendoc --endpoint 127.0.0.1:1", "--endpoint"],
])("aspen %s is refused before it connects", async (words, flag) => {
  const host = new MemoryHost();
  const errors = expect.stringContaining(`${flag} has no effect`);
  expect(await host.run(...words.split(" "))).toMatchObject({ exitCode: 2, errors });
  expect(host.connections).toEqual([]);
});

test("an option that restates its default is accepted where it has no effect", async () => {
  expect(await new MemoryHost().run("lock", "--list", "--ttl", "10s")).toMatchObject({ exitCode: 0 });
});
