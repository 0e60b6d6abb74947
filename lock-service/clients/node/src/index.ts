export { Client, type JobResult, type TryResult } from "./client.js";
export {
  BusyError,
  ClientClosedError,
  DeadlockError,
  HoldfastError,
  LeaseLostError,
  type LossReason,
  OutcomeUnknownError,
  RefusedError,
  UnavailableError,
} from "./errors.js";
export type { JobLease, Lease, MultiLease } from "./lease.js";
export type { ClientOptions, JobOptions, LockOptions, WaitOptions } from "./options.js";
export type { Holder, LockInfo } from "./read.js";
