/** A DNS server for tests, with records that the test sets, over UDP (RFC 1035, section 4). */
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { isIP } from "node:net";

/** The target of an SRV record. */
export interface ServiceRecord {
  readonly host: string;
  readonly port: number;
}

const HEADER_BYTES = 12;
const TYPE_A = 1;
const TYPE_TXT = 16;
const TYPE_SRV = 33;
const CLASS_INTERNET = 1;
const TTL_SECONDS = 1;
/** Flags of a response with recursion. The response code is added to them. */
const RESPONSE = 0x81_80;
const NO_SUCH_NAME = 3;
/** A compressed name that points to the name of the question, right after the header. */
const NAME_OF_QUESTION = 0xc0_00 + HEADER_BYTES;
const STRING_BYTES_MAX = 255;

/** A DNS server for tests, which answers over UDP with the records that the test sets. */
export class NameServer {
  readonly #socket: Socket = createSocket("udp4");
  /** The encoded data of the DNS records, by type and name. */
  readonly #records = new Map<string, readonly Buffer[]>();
  #questions = 0;

  private constructor() {
    this.#socket.on("message", (message, { port, address }) => {
      this.#questions += 1;
      this.#socket.send(this.#answer(message), port, address);
    });
  }

  static async listen(host = "127.0.0.1"): Promise<NameServer> {
    const server = new NameServer();
    server.#socket.bind(0, host);
    await once(server.#socket, "listening");
    return server;
  }

  /** The address in the form that `Resolver.setServers` takes. */
  get address(): string {
    const { address, port } = this.#socket.address();
    return `${isIP(address) === 6 ? `[${address}]` : address}:${port}`;
  }

  /** Number of queries received so far. */
  get questions(): number {
    return this.#questions;
  }

  setTexts(name: string, texts: readonly string[]): void {
    const records = texts.map((text) => {
      const bytes = Buffer.from(text);
      if (bytes.byteLength > STRING_BYTES_MAX) {
        throw new Error(`a string of a text record has at most ${STRING_BYTES_MAX} bytes`);
      }
      return Buffer.concat([Buffer.of(bytes.byteLength), bytes]);
    });
    this.#records.set(`${TYPE_TXT} ${name}`, records);
  }

  setServices(name: string, services: readonly ServiceRecord[]): void {
    const records = services.map(({ host, port }) => {
      const labels = host.split(".").map((label) => Buffer.concat([Buffer.of(label.length), Buffer.from(label)]));
      // An SRV record has priority and weight, both 0 here, and then the port and the host name.
      return Buffer.concat([uint16(0), uint16(0), uint16(port), ...labels, Buffer.of(0)]);
    });
    this.#records.set(`${TYPE_SRV} ${name}`, records);
  }

  /** Sets the IPv4 addresses (A records) of a host. */
  setHosts(name: string, addresses: readonly string[]): void {
    const records = addresses.map((address) => Buffer.from(address.split(".").map(Number)));
    this.#records.set(`${TYPE_A} ${name}`, records);
  }

  close(): void {
    this.#socket.close();
  }

  #answer(message: Buffer): Buffer {
    const { name, end } = readName(message);
    const records = this.#records.get(`${message.readUInt16BE(end)} ${name}`) ?? [];
    const type = message.subarray(end, end + 2);
    const answers = records.map((data) =>
      Buffer.concat([
        uint16(NAME_OF_QUESTION),
        type,
        uint16(CLASS_INTERNET),
        uint16(0),
        uint16(TTL_SECONDS),
        uint16(data.byteLength),
        data,
      ]),
    );
    const flags = uint16(RESPONSE + (answers.length === 0 ? NO_SUCH_NAME : 0));
    const counts = [uint16(1), uint16(answers.length), uint16(0), uint16(0)];
    const question = message.subarray(HEADER_BYTES, end + 4);
    return Buffer.concat([message.subarray(0, 2), flags, ...counts, question, ...answers]);
  }
}

function readName(message: Buffer): { readonly name: string; readonly end: number } {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = message.readUInt8(at); length > 0; length = message.readUInt8(at)) {
    labels.push(message.toString("latin1", at + 1, at + 1 + length));
    at += 1 + length;
  }
  return { name: labels.join("."), end: at + 1 };
}

function uint16(value: number): Buffer {
  return Buffer.of(value >> 8, value & 0xff);
}
