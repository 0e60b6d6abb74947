import { X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { createSecureContext, type SecureContext } from "node:tls";
import { checkText, invalid } from "./check.js";
import { messageOf } from "./errors.js";
import type { Host } from "./host.js";
import type { ClientOptions } from "./options.js";

const TOKEN_BYTES_MAX = 8192;

/** The token and the TLS settings for the next connection. */
export class Credentials {
  readonly tls: () => SecureContext | undefined;
  token: () => string | undefined = () => undefined;

  constructor(options: ClientOptions, host: Host) {
    const { token, tokenFile, caFile, certificateFile, keyFile } = options;
    const usesTls = Boolean(options.tls) || caFile !== undefined;
    if (token !== undefined && tokenFile !== undefined)
      throw invalid("set token or tokenFile, not both");
    if ((certificateFile === undefined) !== (keyFile === undefined)) {
      throw invalid("a client certificate and its key must be set together");
    }
    if (keyFile !== undefined && !usesTls)
      throw invalid("a client certificate needs a CA file or tls");
    if (token !== undefined) this.setToken(token);
    if (tokenFile !== undefined)
      this.token = reloaded([tokenFile], host, ([text]) => tokenOf(text));
    this.tls = usesTls
      ? reloaded([caFile, certificateFile, keyFile], host, contextOf)
      : () => undefined;
  }

  setToken(text: string): void {
    const token = tokenOf(text);
    this.token = () => token;
  }
}

function tokenOf(text: unknown): string {
  const token = typeof text === "string" ? text.trim() : "";
  checkText("the token", token, TOKEN_BYTES_MAX);
  return token;
}

function contextOf(texts: (string | undefined)[]): SecureContext {
  const [ca, cert, key] = texts;
  // Node ignores an empty text, and would then trust its own CAs. It also ignores a malformed CA.
  if (texts.includes("")) throw new Error("a file is empty");
  if (ca !== undefined) new X509Certificate(ca);
  return createSecureContext({ ca, cert, key, allowPartialTrustChain: true });
}

/** Fails if the files cannot be used now. Later it warns, and returns the previous value. */
function reloaded<T>(
  paths: (string | undefined)[],
  host: Host,
  parse: (texts: (string | undefined)[]) => T,
): () => T {
  const problem = (error: unknown): string =>
    `cannot use ${paths.filter((path) => path !== undefined).join(", ")}: ${messageOf(error)}`;
  let texts: (string | undefined)[] = [];
  let value: T;
  let warned = "";
  const load = (): T => {
    texts = paths.map((path, at) => {
      if (path === undefined) return undefined;
      const isUsedPipe = texts[at] !== undefined && !statSync(path).isFile();
      return isUsedPipe ? texts[at] : readFileSync(path, "utf8");
    });
    return parse(texts);
  };
  try {
    value = load();
  } catch (error) {
    throw invalid(problem(error));
  }
  return () => {
    try {
      value = load();
      warned = "";
    } catch (error) {
      if (warned !== problem(error)) host.warn(`${problem(error)}; using the previous content`);
      warned = problem(error);
    }
    return value;
  };
}
