import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";

export const directory = mkdtempSync(join(tmpdir(), "holdfast-"));
after(() => {
  rmSync(directory, { recursive: true });
});

export function file(name: string, content: string | Buffer): string {
  writeFileSync(join(directory, name), content);
  return join(directory, name);
}

/** A self-signed certificate and its key, in one file. */
export function identity(
  name: string,
  alternativeName: string,
): { path: string; cert: string; key: string } {
  const options = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -keyout -";
  const names = ["-subj", `/CN=${name}`, "-addext", `subjectAltName=${alternativeName}`];
  const path = file(
    name,
    execFileSync("openssl", [...options.split(" "), ...names], { stdio: "pipe" }).toString(),
  );
  return { path, cert: readFileSync(path, "utf8"), key: readFileSync(path, "utf8") };
}
