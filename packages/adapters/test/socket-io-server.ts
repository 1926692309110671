import { once } from "node:events";
import { Server } from "socket.io";
import { io as connect } from "socket.io-client";
import { onTestFinished } from "vitest";
import { createAdapter } from "../src/socket-io/index.ts";
import { serve } from "./serve.ts";

/** A Socket.IO server until the test ends. Its users note the event "m", and acknowledge "ask". */
export async function startServer(client, { create = createAdapter, isAwaited = true, ...options } = {}) {
  const [{ server, url }, errors] = [await serve(), []];
  const io = new Server(server, { adapter: create(client, { onError: (error) => errors.push(error) }), ...options });
  onTestFinished(() => io.close());
  if (isAwaited) await io.sockets.adapter.init();
  const connectUser = async (name = "/") => {
    const [user, seen] = [connect(url + name, { transports: ["websocket"], reconnection: false, forceNew: true }), []];
    user.on("m", (message) => seen.push(message)).on("ask", (answer) => answer("yes"));
    await once(user, "connect");
    return { user, seen, socket: io.of(name).sockets.get(user.id) };
  };
  return { client, io, url, errors, connectUser };
}
