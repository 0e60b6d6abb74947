import { asyncHooks } from "./builtins.js";
import type { Session } from "./session.js";
import type { Terms } from "./terms.js";

/** A lease whose work has led to the running code, which that work may or may not await. */
export interface Enclosing {
  readonly session: Session;
  readonly terms: Terms;
  /** Whether its release has begun. */
  readonly hasEnded: boolean;
  isValid(): boolean;
}

const storage = new asyncHooks.AsyncLocalStorage<readonly Enclosing[]>();

export function enclosingLeases(): Enclosing[] {
  return storage.getStore()?.filter((it) => !it.hasEnded) ?? [];
}

export function enclose<L extends Enclosing, T>(lease: L, work: (lease: L) => T): T {
  return storage.run([...enclosingLeases(), lease], work, lease);
}

/**
 * The lock for which a queued acquire of the running code needs an enclosing lease to end. Among shared
 * holds that is so too, because it can only be queued behind an exclusive request.
 */
export function blockingLock({ locks, fields }: Terms, { cluster }: Session): string | undefined {
  const leases = enclosingLeases().filter((it) => it.session.cluster === cluster && it.isValid());
  return locks.find((lock) => {
    const own = leases.filter(({ terms }) => terms.locks.includes(lock));
    const permits = [fields, ...own.map(({ terms }) => terms.fields)].reduce(
      (sum, it) => sum + Number(it.permits ?? 1),
      0,
    );
    return permits > Number(fields.limit ?? 1);
  });
}
