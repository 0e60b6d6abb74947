// Node's modules. A `require` of them would fail in a bundle that is an ES module.
export const asyncHooks = process.getBuiltinModule("node:async_hooks");
export const childProcess = process.getBuiltinModule("node:child_process");
export const crypto = process.getBuiltinModule("node:crypto");
export const dns = process.getBuiltinModule("node:dns");
export const fs = process.getBuiltinModule("node:fs");
export const http = process.getBuiltinModule("node:http");
export const net = process.getBuiltinModule("node:net");
export const os = process.getBuiltinModule("node:os");
export const path = process.getBuiltinModule("node:path");
export const stream = process.getBuiltinModule("node:stream");
export const tls = process.getBuiltinModule("node:tls");
export const util = process.getBuiltinModule("node:util");
export const workerThreads = process.getBuiltinModule("node:worker_threads");

// An application's tests may replace the globals of these names with fake timers.
export const { performance } = process.getBuiltinModule("node:perf_hooks");
export const {
  clearImmediate,
  clearInterval,
  clearTimeout,
  setImmediate,
  setInterval,
  setTimeout,
} = process.getBuiltinModule("node:timers");
