import { os } from "./builtins.js";
import { check, checkOptions, checkText, DAY_MILLIS, invalid, millis } from "./check.js";
import type { ClientOptions } from "./options.js";

export const OWNER_BYTES_MAX = 1024;

const OPTIONS = [
  ...["endpoints", "ttlMillis", "timeoutMillis", "owner", "onWarning", "onSessionLost"],
  ...["token", "tokenFile", "tls", "caFile", "certificateFile", "keyFile", "renewInWorker"],
];

export interface Settings {
  readonly endpoints: readonly string[];
  readonly ttlMillis: number;
  readonly timeoutMillis: number;
  readonly owner: string;
  readonly renewInWorker: boolean;
}

export function settingsOf(options: ClientOptions): Settings {
  checkOptions(options, OPTIONS);
  const {
    endpoints,
    renewInWorker = true,
    owner = `node ${process.pid}@${os.hostname()}`,
  } = options;
  const isList: boolean = Array.isArray(endpoints);
  check(isList && endpoints.length > 0, "endpoints", "a list of host:port", endpoints);
  for (const name of ["onWarning", "onSessionLost"] as const) {
    check(
      ["function", "undefined"].includes(typeof options[name]),
      name,
      "a function",
      options[name],
    );
  }
  checkText("owner", owner, OWNER_BYTES_MAX);
  check(typeof renewInWorker === "boolean", "renewInWorker", "a boolean", renewInWorker);
  return {
    endpoints: endpoints.map((endpoint) => {
      const address = parseAddress(endpoint);
      check(address !== undefined, "an endpoint", "host:port or [IPv6]:port", endpoint);
      return /:\d+$/.test(endpoint.trim()) ? endpoint.trim() : `${endpoint.trim()}:7070`;
    }),
    ttlMillis: millis("ttlMillis", options.ttlMillis ?? 10_000, 200, DAY_MILLIS),
    timeoutMillis: millis("timeoutMillis", options.timeoutMillis ?? 10_000, 1, DAY_MILLIS),
    owner,
    renewInWorker,
  };
}

export function parseAddress(address: unknown): { host: string; port: number } | undefined {
  if (typeof address !== "string") return undefined;
  const parts = /^(?:([\w.-]+)|\[([\w:.%-]+)\])(?::(\d+))?$/.exec(address.trim());
  const host = parts?.[1] ?? parts?.[2];
  const port = Number(parts?.[3] ?? 7070);
  return host !== undefined && port >= 1 && port <= 65_535 ? { host, port } : undefined;
}

/** Fills in what `options` does not set from the variables of the `holdfast` command. */
export function withEnvironment(options: Partial<ClientOptions>): ClientOptions {
  checkOptions(options, OPTIONS);
  const variable = (name: string): string | undefined => {
    const value = process.env[name];
    return value?.trim() ? value : undefined;
  };
  const listed = variable("HOLDFAST_ENDPOINTS")?.split(",");
  const endpoints = options.endpoints ?? listed?.filter((endpoint) => endpoint.trim());
  if (!endpoints) {
    throw invalid("HOLDFAST_ENDPOINTS is not set; set it to host:port of one or more peers");
  }
  const all = { ...options, endpoints };
  if (all.token === undefined) all.tokenFile ??= variable("HOLDFAST_BEARER_TOKEN_FILE");
  if (all.tokenFile === undefined) all.token ??= variable("HOLDFAST_BEARER_TOKEN");
  all.caFile ??= variable("HOLDFAST_TLS_CA");
  all.certificateFile ??= variable("HOLDFAST_TLS_CERTIFICATE");
  all.keyFile ??= variable("HOLDFAST_TLS_KEY");
  // A template that lost its value must not send the token in plain text.
  for (const name of ["HOLDFAST_TLS_CA", "HOLDFAST_TLS_CERTIFICATE", "HOLDFAST_TLS_KEY"]) {
    if (process.env[name]?.trim() === "" && all.caFile === undefined && !all.tls) {
      throw invalid(`${name} is empty; name a PEM file, or unset it to connect without TLS`);
    }
  }
  return all;
}
