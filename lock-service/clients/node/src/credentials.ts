import type { SecureContext } from "node:tls";
import { crypto, fs, path, tls, util } from "./builtins.js";
import { checkText, invalid } from "./check.js";
import { messageOf } from "./errors.js";
import type { Host } from "./host.js";
import type { ClientOptions } from "./options.js";

const TOKEN_BYTES_MAX = 8192;

type Texts = readonly (string | undefined)[];

/** Files that are used together, and the last content that could be used. */
interface Files {
  readonly paths: Texts;
  texts: Texts;
}

/** Plain data, so that another thread can have a copy. */
export interface Secrets {
  token: string | Files | undefined;
  readonly tls: Files | undefined;
}

/** Fails if the options or their files cannot be used now. */
export function secretsOf(options: ClientOptions): Secrets {
  const { token, tokenFile, caFile, certificateFile, keyFile } = options;
  const usesTls = Boolean(options.tls) || caFile !== undefined;
  if (token !== undefined && tokenFile !== undefined)
    throw invalid("set token or tokenFile, not both");
  if ((certificateFile === undefined) !== (keyFile === undefined)) {
    throw invalid("a client certificate and its key must be set together");
  }
  if (keyFile !== undefined && !usesTls)
    throw invalid("a client certificate needs a CA file or tls");
  const given = token === undefined ? undefined : tokenOf([token]);
  return {
    token: tokenFile === undefined ? given : filesOf([tokenFile], tokenOf),
    tls: usesTls ? filesOf([caFile, certificateFile, keyFile], contextOf) : undefined,
  };
}

/** The token and the TLS settings for the next connection. */
export class Credentials {
  readonly secrets: Secrets;
  readonly #host: Host;
  readonly #warned = new Map<Files, string>();

  constructor(secrets: Secrets, host: Host) {
    this.secrets = secrets;
    this.#host = host;
  }

  token(): string | undefined {
    const { token } = this.secrets;
    return typeof token === "object" ? this.#reload(token, tokenOf) : token;
  }

  tls(): SecureContext | undefined {
    return this.secrets.tls && this.#reload(this.secrets.tls, contextOf);
  }

  setToken(text: string): void {
    this.secrets.token = tokenOf([text]);
  }

  /** If the files cannot be used, it warns once, and uses their previous content. */
  #reload<T>(files: Files, parse: (texts: Texts) => T): T {
    try {
      const value = load(files, parse);
      this.#warned.delete(files);
      return value;
    } catch (error) {
      const problem = problemOf(files.paths, error);
      if (this.#warned.get(files) !== problem)
        this.#host.warn(`${problem}; using the previous content`);
      this.#warned.set(files, problem);
      return parse(files.texts);
    }
  }
}

function tokenOf([text]: Texts): string {
  const token = typeof text === "string" ? text.trim() : "";
  checkText("the token", token, TOKEN_BYTES_MAX);
  return token;
}

function contextOf(texts: Texts): SecureContext {
  const [ca, cert, key] = texts;
  // Node ignores an empty text, and would then trust its own CAs.
  if (texts.includes("")) throw new Error("a file is empty");
  // OpenSSL would skip it silently.
  if (texts.some((text) => /^[ \t]+-----BEGIN /m.test(text ?? ""))) {
    throw new Error("a block is indented; unindent it or comment it out");
  }
  if (ca !== undefined) requireCertificates(ca);
  return tls.createSecureContext({ ca, cert, key, allowPartialTrustChain: true });
}

/** Node stops reading CAs at a damaged one, without an error. */
function requireCertificates(pem: string): void {
  const blocks = pem.split(/^(?=-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----\s*$)/m);
  for (const block of [pem, ...blocks.slice(1)]) new crypto.X509Certificate(block);
}

function filesOf(names: Texts, parse: (texts: Texts) => unknown): Files {
  try {
    // The process may change its directory before the files are read again.
    const files = { paths: names.map((name) => name && path.resolve(name)), texts: [] };
    load(files, parse);
    return files;
  } catch (error) {
    throw invalid(problemOf(names, error));
  }
}

function load<T>(files: Files, parse: (texts: Texts) => T): T {
  const texts = files.paths.map((name, at) => {
    if (name === undefined) return undefined;
    const isUsedPipe = files.texts[at] !== undefined && !fs.statSync(name).isFile();
    return isUsedPipe ? files.texts[at] : decode(fs.readFileSync(name));
  });
  const value = parse(texts);
  files.texts = texts;
  return value;
}

/** In the encoding that the byte order mark names, which is UTF-8 without one. */
function decode(bytes: Buffer): string {
  const mark = bytes.toString("hex", 0, 2);
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[mark] ?? "utf-8";
  return new util.TextDecoder(encoding, { fatal: true }).decode(bytes);
}

function problemOf(paths: Texts, error: unknown): string {
  return `cannot use ${paths.filter((name) => name !== undefined).join(", ")}: ${messageOf(error)}`;
}
