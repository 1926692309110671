import { expect, test } from "vitest";
import { dialInTurn } from "./dial-in-turn.ts";

const TCP = "/ip4/10.0.0.1/tcp/1";
const IROH = "/dns/relay/tcp/1/iroh";

test("iroh does not wait for a silent address of its peer", async () => {
  const connect = (address: string) => new Promise<string>((resolve) => address === `${IROH}/p2p/a` && resolve("a"));
  expect(await Promise.all(dialInTurn([TCP, IROH], connect, "a"))).toEqual(["a"]);
});

test("other peers wait for their turn, and the error is that of iroh", async () => {
  const addresses = [`${TCP}/p2p/a`, `${TCP}/p2p/b`, `${IROH}/p2p/a`, `${TCP}2/p2p/a`, `${TCP}2/p2p/b`];
  const dialled: number[] = [];
  const connect = (address: string) => {
    dialled.push(addresses.indexOf(address));
    return Promise.reject(new Error(address));
  };
  const steps = [];
  for (const dial of dialInTurn(addresses, connect)) {
    steps.push(await dial.catch(({ message }: Error) => `${dialled.splice(0).join()}: ${addresses.indexOf(message)}`));
  }
  expect(steps).toEqual(["0,2,3: 2", "1: 1", "4: 4"]);
});
