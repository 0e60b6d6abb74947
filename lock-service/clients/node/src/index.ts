export { Client, type JobResult, type TryResult } from "./client.js";
export {
  BusyError,
  ClientClosedError,
  HoldfastError,
  LeaseLostError,
  type LossReason,
  OutcomeUnknownError,
  RefusedError,
  UnavailableError,
} from "./errors.js";
export type { JobLease, Lease } from "./lease.js";
export type { ClientOptions, JobOptions, LockOptions, WaitOptions } from "./options.js";
