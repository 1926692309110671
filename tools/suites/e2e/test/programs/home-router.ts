/**
 * Simulates a home router in user space: it forwards ports on request by UPnP (Internet Gateway Device, version 2). Its
 * arguments are its inner and its outer IP address.
 */
import { createSocket } from "node:dgram";
import { createServer as createWebServer } from "node:http";
import { connect, createServer, type Server, type Socket } from "node:net";

const [inside = "", outside = ""] = process.argv.slice(2);
const GATEWAY = "urn:schemas-upnp-org:device:InternetGatewayDevice:2";
const CONNECTION = "urn:schemas-upnp-org:service:WANIPConnection:2";
const SEARCH_PORT = 1_900;
const SEARCH_GROUP = "239.255.255.250";
const CONTROL_PORT = 5_000;

function join(near: Socket, far: Socket): void {
  for (const [from, to] of [
    [near, far],
    [far, near],
  ] as const) {
    from.pipe(to);
    from.on("error", () => to.destroy());
    from.on("close", () => to.destroy());
  }
}

const passedOn = new Map<number, Server>();

function passOn(port: number, host: string, targetPort: number): void {
  passedOn.get(port)?.close();
  passedOn.set(port, createServer((socket) => join(socket, connect(targetPort, host))).listen(port, outside));
}

const answer = (action: string, fields: string): string =>
  `<?xml version="1.0"?><s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Body>` +
  `<u:${action}Response xmlns:u="${CONNECTION}">${fields}</u:${action}Response></s:Body></s:Envelope>`;

const description =
  `<?xml version="1.0"?><root xmlns="urn:schemas-upnp-org:device-1-0"><device><deviceType>${GATEWAY}</deviceType>` +
  `<UDN>uuid:home-router</UDN><serviceList><service><serviceType>${CONNECTION}</serviceType><serviceId>wan</serviceId>` +
  `<SCPDURL>/service.xml</SCPDURL><controlURL>/control</controlURL><eventSubURL>/event</eventSubURL></service>` +
  `</serviceList></device></root>`;

function serve(request: string): string {
  const field = (name: string): string => new RegExp(`<${name}>([^<]*)<`).exec(request)?.[1] ?? "";
  if (request.includes("GetExternalIPAddress")) {
    return answer("GetExternalIPAddress", `<NewExternalIPAddress>${outside}</NewExternalIPAddress>`);
  }
  const port = Number(field("NewExternalPort"));
  if (!request.includes("AddAnyPortMapping")) {
    passedOn.get(port)?.close();
    console.log(`closed ${port}`);
    return answer("DeletePortMapping", "");
  }
  passOn(port, field("NewInternalClient"), Number(field("NewInternalPort")));
  return answer("AddAnyPortMapping", `<NewReservedPort>${port}</NewReservedPort>`);
}

createWebServer((request, response) => {
  let body = "";
  request.on("data", (text: Buffer) => (body += text.toString()));
  request.on("end", () => {
    response.writeHead(200, { "content-type": "text/xml" }).end(request.method === "POST" ? serve(body) : description);
  });
}).listen(CONTROL_PORT, inside);

const search = createSocket({ type: "udp4", reuseAddr: true });
search.on("message", (message, { address, port }) => {
  if (!message.toString().startsWith("M-SEARCH")) return;
  const lines = [
    "HTTP/1.1 200 OK",
    `ST: ${GATEWAY}`,
    `USN: uuid:home-router::${GATEWAY}`,
    `LOCATION: http://${inside}:${CONTROL_PORT}/description.xml`,
    "CACHE-CONTROL: max-age=1800",
  ];
  search.send(`${lines.join("\r\n")}\r\n\r\n`, port, address);
});
search.bind(SEARCH_PORT, () => {
  search.addMembership(SEARCH_GROUP, inside);
  console.log("ready");
});
