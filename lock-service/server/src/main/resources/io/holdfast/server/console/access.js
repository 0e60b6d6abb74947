// What the principal may do, so that no page asks for or links to what it would be refused.

let grants = [];

/** Takes the permissions from the response of `v1/whoami`. */
export function permit(permissions) {
  grants = permissions;
}

/** Whether the principal has a permission for a lock, or for all with a prefix. */
export function may(permission, nameOrPrefix) {
  return grants.some((grant) => grant.allow.includes(permission) && nameOrPrefix.startsWith(grant.prefix));
}

/**
 * The prefixes to ask for in order to list the readable names that begin with `prefix`: sorted, and none contains another.
 * If there are no such names, it is the prefix itself, so that the peer explains its refusal.
 */
export function scopes(prefix) {
  const readable = grants.filter((grant) => grant.allow.includes("read")).map((grant) => grant.prefix);
  const within = [...new Set(readable.filter((each) => each.startsWith(prefix)))].sort();
  return may("read", prefix) || within.length === 0 ? [prefix]
    : within.filter((each) => !within.some((other) => other !== each && each.startsWith(other)));
}
