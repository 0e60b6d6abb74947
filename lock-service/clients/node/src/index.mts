// A second build would have second classes, so that `instanceof` could fail.
export * from "./index.js";
