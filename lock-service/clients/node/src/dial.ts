import type { LookupFunction, Socket } from "node:net";
import type { SecureContext } from "node:tls";
import { http, net, tls } from "./builtins.js";
import { RefusedError } from "./errors.js";
import type { Host } from "./host.js";
import { resolve } from "./names.js";
import { parseAddress } from "./settings.js";

const PROBLEM_BYTES_MAX = 8192;

/** Opens a socket that keeps no process alive once it has connected. */
export function dial(
  address: string,
  lookup: LookupFunction,
  secureContext: SecureContext | undefined,
): Socket {
  const target = parseAddress(address);
  if (!target) throw new Error("the address is malformed");
  const options = {
    ...target,
    lookup,
    autoSelectFamily: true,
    autoSelectFamilyAttemptTimeout: 1000,
  };
  const socket = secureContext
    ? tls.connect({
        ...options,
        ...(net.isIP(target.host) ? {} : { servername: target.host }),
        secureContext,
        rejectUnauthorized: true, // even with NODE_TLS_REJECT_UNAUTHORIZED=0
      })
    : net.connect(options);
  // Node replaces the socket's handle for each address that it tries.
  return socket.once("connect", () => socket.setNoDelay().unref());
}

/** @param turn selects the first of a name's addresses, so that a peer that hangs hides no other */
export function rotatedLookup(turn: number, host: Host): LookupFunction {
  return (name, _options, callback) => {
    resolve(name, host).then(
      (found) => {
        const sorted = found.toSorted((a, b) => a.address.localeCompare(b.address));
        callback(null, [...sorted.splice(turn % sorted.length), ...sorted]);
      },
      (error: unknown) => {
        callback(error as Error, []);
      },
    );
  };
}

/** Switches to the stream protocol. Calls `onUpgrade` with the bytes that followed the response. */
export function upgrade(
  socket: Socket,
  address: string,
  onUpgrade: (head: Buffer) => void,
  onError: (error: Error) => void,
): void {
  const headers = { Host: address, Connection: "Upgrade", Upgrade: "holdfast/1" };
  http
    .request({ createConnection: () => socket, path: "/v1/stream", headers })
    .on("error", onError)
    .on("upgrade", (response, _socket, head) => {
      if (response.headers.upgrade === "holdfast/1") onUpgrade(head);
      else onError(new Error("this is not a Holdfast client port"));
    })
    .on("response", (response) => {
      const status = `the response is ${response.statusCode ?? ""} ${response.statusMessage ?? ""}`;
      let body = "";
      const end = (): void => {
        const isOverload = response.statusCode === 503 && /"error"\s*:\s*"overloaded"/.test(body);
        onError(
          isOverload ? new RefusedError("overloaded", `overloaded: ${status}`) : new Error(status),
        );
      };
      socket.prependListener("close", end);
      response.on("error", end).on("end", end);
      response.on("data", (chunk: Buffer) => {
        body += chunk.toString();
        if (body.length > PROBLEM_BYTES_MAX) end();
      });
    })
    .end();
}
