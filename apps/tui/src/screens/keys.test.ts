import { expect, test } from "vitest";
import { MemoryDashboard } from "../../test/memory-dashboard.ts";

const bytes = (text: string) => new TextEncoder().encode(text);

async function dashboardWith(
  values: Readonly<Record<string, string>>,
  options?: Parameters<typeof MemoryDashboard.start>[0],
): Promise<MemoryDashboard> {
  const memory = await MemoryDashboard.start(options);
  for (const [key, value] of Object.entries(values)) {
    await memory.store.write({ kind: "set", key, value: bytes(value) });
  }
  await memory.press("3");
  return memory;
}

async function valueOf(memory: MemoryDashboard, key: string): Promise<string | undefined> {
  const { entry } = await memory.store.get({ key });
  return entry === undefined ? undefined : new TextDecoder().decode(entry.value);
}

test("folders are opened and left, and the value of the selected key is next to them", async () => {
  const memory = await dashboardWith({ "user/1": "one", "user/2": '{"a":1}', zoo: "z" });
  expect(memory.text).toMatch(/^user\/ /m);
  await memory.press("enter", "down");
  expect(memory.text).toMatch(/│ {3}"a": 1/);
  await memory.press("left");
  expect(memory.text).toMatch(/^zoo /m);
});

test("keys are found while the user types, and the one that was found stays selected", async () => {
  const memory = await dashboardWith({ "a/1": "", "user/1": "one", "user/2": "two" });
  await memory.press("/", ...Array.from("user/2"));
  expect(memory.text).toContain("two");
  await memory.press("enter", "esc");
  expect(memory.text).toMatch(/^user\/ {2}2 here/m);
  expect(memory.text).toContain("two");
});

test("a key in a large folder is shown among its neighbours, and the way to the others is open", async () => {
  const name = (position: number) => `big/${String(position).padStart(4, "0")}`;
  const memory = await dashboardWith(
    Object.fromEntries(Array.from({ length: 500 }, (_, at) => [name(at), `value ${at}`])),
  );
  await memory.press(":");
  await memory.type(`keys ${name(400)}`);
  await memory.press("enter");
  expect(memory.text).toContain("value 400");
  for (let page = 0; page < 30; page += 1) await memory.press("pageup");
  expect(memory.text).toContain("value 0");
  await memory.press("end", "end", "end");
  expect(memory.text).toContain("value 499");
});

test("an edited value replaces only what the user has seen", async () => {
  let isDisturbed = false;
  const memory: MemoryDashboard = await dashboardWith(
    { greeting: "hello" },
    {
      edit: async (content) => {
        if (isDisturbed) await memory.store.write({ kind: "set", key: "greeting", value: bytes("theirs") });
        // Editors end the last line.
        return bytes(`${new TextDecoder().decode(content)}, world\n`);
      },
    },
  );
  await memory.press("w", "e");
  expect(await valueOf(memory, "greeting")).toBe("hello, world");
  isDisturbed = true;
  await memory.press("e");
  expect(await valueOf(memory, "greeting")).toBe("theirs");
  expect(memory.text).toContain("has changed while you edited it");
  expect([...memory.files.values()]).toEqual([bytes("hello, world, world")]);
  await memory.press("y");
  expect(await valueOf(memory, "greeting")).toBe("hello, world, world");
});

test("an edited key keeps its lease, or the rest of its own time to live", async () => {
  const memory = await dashboardWith({}, { edit: async () => bytes("new") });
  const { leaseId } = await memory.store.write({ kind: "leaseGrant", ttlMs: 60_000 });
  await memory.store.write({ kind: "set", key: "a", value: bytes("old"), leaseId });
  await memory.store.write({ kind: "set", key: "b", value: bytes("old"), ttlMs: 60_000 });
  const { expiry } = (await memory.store.get({ key: "b" })).entry;
  await memory.press("w", "1", "3", "e");
  await memory.press("down", "e");
  expect((await memory.store.get({ key: "a" })).entry).toMatchObject({ value: bytes("new"), leaseId });
  expect((await memory.store.get({ key: "b" })).entry).toMatchObject({ value: bytes("new"), expiry });
  expect(memory.text).toMatch(/time to live 1 min 0 s, .+ left/);
});

test("a key that ends while it is edited comes back only with its time to live", async () => {
  const edit = async () => {
    await memory.store.write({ kind: "delete", key: "a" });
    return bytes("new");
  };
  const memory: MemoryDashboard = await dashboardWith({}, { edit });
  await memory.store.write({ kind: "set", key: "a", value: bytes("old"), ttlMs: 60_000 });
  await memory.press("w", "1", "3", "e");
  await memory.press("y");
  expect((await memory.store.get({ key: "a" })).entry).toMatchObject({
    value: bytes("new"),
    expiry: { ttlMs: 60_000 },
  });
});

test("a key is created unless it exists, and deleted unless it has changed", async () => {
  const memory = await dashboardWith({ a: "1" });
  await memory.press("w", "n", ...Array.from("b"), "enter", ...Array.from("2"), "enter", "enter", "y");
  expect(await valueOf(memory, "b")).toBe("2");
  await memory.press("n", ...Array.from("b"), "enter", ...Array.from("3"), "enter", "enter", "y");
  expect(memory.text).toContain("b exists already");
  await memory.press("d", "y");
  expect(await valueOf(memory, "a")).toBeUndefined();
});

test("a folder is deleted after its number of keys was shown and typed", async () => {
  const memory = await dashboardWith({ "a/1": "", "a/2": "", "a/b/3": "", b: "" });
  await memory.press("w", "D");
  expect(memory.text).toContain("Deletes 3 keys that start with a/");
  await memory.press("3", "enter");
  expect((await memory.store.scan({ range: { kind: "prefix", prefix: "" } })).entries.map(({ key }) => key)).toEqual([
    "b",
  ]);
});

test("changes of a folder are followed live", async () => {
  const memory = await dashboardWith({ "a/1": "", b: "" });
  await memory.press("f");
  await memory.store.write({ kind: "set", key: "a/2", value: bytes("new") });
  await memory.store.write({ kind: "delete", key: "a/1" });
  await memory.store.write({ kind: "set", key: "b", value: bytes("not shown") });
  await memory.settle();
  expect(memory.text).toMatch(/set {5}a\/2 = new/);
  expect(memory.text).toMatch(/delete {2}a\/1/);
  expect(memory.text).not.toContain("not shown");
});
