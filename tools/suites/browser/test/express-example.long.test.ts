import { once } from "node:events";
import { request } from "node:http";
import { open } from "@aspenjs/embedded";
import { io } from "socket.io-client";
import { expect, onTestFinished, test } from "vitest";
import { browserTest } from "./browser-test.ts";
import { startExample, type ExampleInstance } from "./express-example.ts";

const BURST = 15_000;
const SOON = { timeout: 120_000 };

function messageAt(position: number): string {
  return `${position} `.padEnd(position % 500 === 0 ? 200_000 : (position % 7) * 100, "x");
}

async function isLeader({ dataDirectory }: ExampleInstance): Promise<boolean> {
  await using aspen = await open({ directory: dataDirectory, shared: true });
  return (await aspen.cluster.getLeader())?.nodeId === aspen.nodeId;
}

async function joinChat({ url }: ExampleInstance, cookie: string) {
  const socket = io(url, { transports: ["websocket"], extraHeaders: { cookie }, reconnection: false });
  onTestFinished(() => void socket.close());
  const texts: string[] = [];
  socket.on("chat", (_user: string, text: string) => void texts.push(text));
  await new Promise<void>((resolve, reject) => void socket.once("connect", resolve).once("connect_error", reject));
  return { socket, texts };
}

test("sessions, the limit and a burst of messages outlast the leader's process", async () => {
  const instances = await startExample(3);
  const [leader] = instances.splice((await Promise.all(instances.map(isLeader))).indexOf(true), 1) as [ExampleInstance];
  const [one, two] = instances as [ExampleInstance, ExampleInstance];
  const body = new URLSearchParams({ user: "ada@example.org" });
  const signedIn = await fetch(`${leader.url}/sign-in`, { method: "POST", body, redirect: "manual" });
  const cookie = signedIn.headers.get("set-cookie")?.split(";")[0] ?? "";
  const get = async ({ url }: ExampleInstance, path: string) => {
    const response = await fetch(url + path, { headers: { cookie } });
    return { status: response.status, text: await response.text() };
  };
  const report = `/report?${"long".repeat(500)}`;
  const first = await get(leader, report);
  const [sender, receiver] = await Promise.all([joinChat(one, cookie), joinChat(two, cookie)]);

  for (let position = 0; position < BURST; position += 1) sender.socket.emit("chat", messageAt(position));
  await new Promise((resolve) => void receiver.socket.once("chat", resolve));
  const requests = Array.from({ length: 199 }, (_, position) => get(position % 2 === 0 ? one : two, report));
  await Promise.race(requests);
  await leader.stop("SIGKILL");

  const answers = [first, ...(await Promise.all(requests))];
  expect(answers.filter(({ status }) => status !== 429)).toEqual(Array(50).fill({ status: 200, text: first.text }));
  for (const { texts } of [sender, receiver]) {
    await expect.poll(() => texts.length, SOON).toBe(BURST);
    expect(texts.findIndex((text, position) => text !== messageAt(position))).toBe(-1);
  }
  for (const instance of instances) expect((await get(instance, "/me")).text).toBe('"ada@example.org"');
});

test("a request that never ends does not hold up the stop", { timeout: 240_000 }, async () => {
  const [instance] = (await startExample(1)) as [ExampleInstance];
  const headers = { expect: "100-continue", "content-type": "application/x-www-form-urlencoded" };
  const endless = request(`${instance.url}/sign-in`, { method: "POST", headers });
  await once(endless, "continue");
  const [exitCode] = await Promise.all([instance.stop("SIGTERM"), once(endless, "error")]);
  expect(exitCode).toBe(0);
});

browserTest("the page chats, and bull-board lists jobs of every state and retries a dead one", async (browsers) => {
  const [instance] = (await startExample(1)) as [ExampleInstance];
  const { page } = await (await browsers.profile()).open(instance.url);
  // The board links fonts of another site.
  await page.route(
    ({ origin }) => origin !== instance.url,
    (route) => route.abort(),
  );
  for (const user of ["ada@example.org", "grace"]) {
    await page.getByLabel("Mail address").fill(user);
    await Promise.all([page.waitForEvent("load"), page.getByText("Sign in").click()]);
  }
  await page.getByLabel("Message").fill("hello");
  await page.getByText("Send").click();
  await page.getByText("grace: hello").waitFor();

  await using aspen = await open({ directory: instance.dataDirectory, shared: true });
  const mail = aspen.queue("mail", { keep: { completed: { count: 100 } } });
  await mail.untilEmpty();
  mail.work((_job, { signal }) => once(signal, "abort"));
  // The example's worker finishes the others.
  await mail.addMany(Array.from({ length: 60 }, (_, number) => ({ to: `user${number}@example.org` })));
  await expect.poll(() => mail.counts(), SOON).toMatchObject({ waiting: 0, active: 1 });
  await mail.pause();
  for (const [id, delayMs] of [
    ["edsger", 0],
    ["alan", 0],
    ["barbara", 3_600_000],
  ] as const) {
    await mail.add({ to: `${id}@example.org` }, { id, delayMs });
  }
  await mail.cancel("alan");

  const tabs = {
    active: "active",
    waiting: "waiting",
    delayed: "delayed",
    completed: "completed",
    cancelled: "completed",
    dead: "failed",
  };
  for (const [state, tab] of Object.entries(tabs)) {
    const { jobs } = await mail.list(state as keyof typeof tabs, { limit: 1 });
    await page.goto(`${instance.url}/queues/queue/mail?status=${tab}&page=${state === "cancelled" ? 7 : 1}`);
    await page.locator(`a[href*="/${jobs[0]?.id}"]`).first().waitFor();
  }
  await page.getByText("is not a mail address").waitFor();
  await page.getByText("Data", { exact: true }).click();
  const path = process.env["ASPEN_SCREENSHOT"];
  if (path !== undefined) await page.screenshot({ path, animations: "disabled" });
  await page.getByRole("button", { name: "Retry all" }).click();
  await page.getByRole("button", { name: "Confirm" }).click();
  await expect.poll(() => mail.counts(), SOON).toMatchObject({ waiting: 2, dead: 0 });
  await aspen.close();
  expect(await instance.stop("SIGTERM")).toBe(0);
});
