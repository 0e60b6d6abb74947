import { type HoldfastError, OutcomeUnknownError, RefusedError } from "./errors.js";

/** No session and no token has this number. */
export const NOBODY = Number.MAX_SAFE_INTEGER;

/** A request without its `id`. */
export type Request = Record<string, string | readonly string[] | number | boolean | undefined>;

/** Names one hold. */
export interface Grant {
  readonly lock: string;
  readonly token: number;
}

export interface Skip {
  readonly reason?: string;
  readonly period?: string;
  readonly run?: Readonly<Record<string, string | number>>;
}

/** The fields of responses and events that the client reads; see docs/stream-protocol.md. */
export interface Message extends Skip {
  readonly id?: number;
  readonly ok?: boolean;
  readonly result?: string;
  readonly event?: string;
  readonly error?: string;
  readonly message?: string;
  readonly definite?: boolean;
  readonly retry?: boolean;

  readonly peer?: string;
  readonly cluster?: string;
  readonly level?: number;
  readonly limits?: { readonly requestsInFlightMax: number };
  readonly leader?: { readonly peer: string; readonly clientAddress: string };
  readonly peers?: readonly { readonly clientAddress?: string }[];

  readonly session?: number;
  readonly ttlMillis?: number;
  readonly holds?: readonly Grant[];
  readonly lost?: readonly Grant[];
  readonly lostOmitted?: number;
  readonly current?: boolean;

  readonly requestId?: number;
  readonly lock?: string;
  readonly token?: number;
  readonly grants?: readonly Grant[];
  readonly held?: boolean;
  readonly repeated?: boolean;
  readonly attempt?: number;
  readonly unconfirmed?: boolean;
  readonly skipped?: Skip;
  readonly index?: number;

  readonly holders?: readonly {
    readonly token: number;
    readonly owner: string;
    readonly client?: string;
    readonly revoked?: boolean;
  }[];
  readonly waiting?: number;
  readonly value?: string;
}

export function refusesCredentials({ error }: Message): boolean {
  return error === "unauthorized" || error === "forbidden";
}

/** The error for a failure. `uncertain` says that an earlier attempt may have taken effect. */
export function errorOf(failure: Message, uncertain = false): HoldfastError {
  const { error = "unknown", message = "" } = failure;
  return uncertain || !failure.definite
    ? new OutcomeUnknownError(`an attempt may have taken effect; the last got ${error}: ${message}`)
    : new RefusedError(error, `${error}: ${message}`);
}
