// Completes what the compiler has written to dist.
import { readFileSync, writeFileSync } from "node:fs";
import { buildSync } from "esbuild";

const { outputFiles } = buildSync({
  entryPoints: ["src/renewer-thread.ts"],
  bundle: true,
  format: "iife",
  platform: "node",
  target: "node26",
  write: false,
});
const source = outputFiles.map((it) => it.text).join("");
writeFileSync("dist/renewer-source.js", `exports.SOURCE = ${JSON.stringify(source)};\n`);

// With this mark of private fields, no fake in an application's tests could have the type Client.
const types = "dist/client.d.ts";
writeFileSync(types, readFileSync(types, "utf8").replace(/^ *#private;\r?\n/m, ""));
