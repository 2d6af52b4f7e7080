/**
 * Makes the site id for a new incarnation of a replica. A restarted replica has forgotten its
 * sequence number while others may remember it, so it counts under a fresh id.
 */
export const newIncarnation = (replica: string): string =>
  `${replica}.${crypto.randomUUID().slice(0, 8)}`;
