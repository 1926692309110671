import { once } from "node:events";
import { createServer, type AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { findFreePorts, LOCAL_HOST } from "./free-port.ts";
import { withWebSocketPorts } from "./web-socket-ports.ts";

async function takePort(): Promise<number> {
  const server = createServer().listen(0, LOCAL_HOST);
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

test("nodes that were stored without a WebSocket port get ports of their own that browsers accept, and keep them", async () => {
  const plan = await withWebSocketPorts(
    [5_634, 5_635, 6_670].map((port, position) => ({ nodeId: position + 1, port })),
  );
  const ports = plan.map(({ webSocketPort }) => webSocketPort);
  expect(new Set(ports).size).toBe(3);
  expect(Math.min(...ports)).toBeGreaterThan(6_670);
  expect(await withWebSocketPorts(plan)).toEqual(plan);
});

test("the round ports above a cluster stay free for other clusters", async () => {
  const plan = await withWebSocketPorts([7_600, 7_601, 7_602].map((port, at) => ({ nodeId: at + 1, port })));
  expect(plan.filter(({ webSocketPort }) => webSocketPort % 100 < 30)).toEqual([]);
});

test("a cluster at the highest ports gets lower ones for browsers", async () => {
  const [node] = await withWebSocketPorts([{ nodeId: 1, port: 65_000 }]);
  expect(node?.webSocketPort).toBeLessThan(65_000);
});

test("a port that another program has taken is replaced, unless the node itself is still stopping", async () => {
  const [[port = 0], webSocketPort] = await Promise.all([findFreePorts(1, 15_000), takePort()]);
  const [moved] = await withWebSocketPorts([{ nodeId: 1, port, webSocketPort }]);
  expect(moved?.webSocketPort).not.toBe(webSocketPort);
  const stopping = [{ nodeId: 1, port: await takePort(), webSocketPort }];
  expect(await withWebSocketPorts(stopping)).toEqual(stopping);
});
