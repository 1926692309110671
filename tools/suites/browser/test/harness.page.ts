/// <reference lib="dom" />

let closed: Promise<string> | undefined;

export function opens(url: string): Promise<boolean> {
  const socket = new WebSocket(url);
  closed = new Promise((resolve) => socket.addEventListener("close", () => resolve("closed")));
  return new Promise((resolve) => {
    socket.addEventListener("open", () => resolve(true));
    socket.addEventListener("close", () => resolve(false));
  });
}

export const whenClosed = (): Promise<string> | undefined => closed;

export const remember = (text: string): void => localStorage.setItem("text", text);

export const recall = (): string | null => localStorage.getItem("text");

export function refuse(): never {
  throw Object.assign(new Error("refused"), { code: "NO" });
}

export function loseRejection(): void {
  void Promise.reject(new Error("lost"));
}
