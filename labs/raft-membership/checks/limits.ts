/** The bounds of the contract. */

/** An election, a commit and a change each end within this time. */
export const PROGRESS_WITHIN_MS = 5000;
/** After this time a removed leader has stepped down, and a removed server gets nothing more. */
export const REMOVAL_WITHIN_MS = 1000;
export const TRANSFER_WITHIN_MS = 1000;
/** A snapshot is on the disk within this time. */
export const SNAPSHOT_WITHIN_MS = 300;
