import { COPIED_QUEUE } from '@gregor/protocol'

/** Whether a leader's reason for withholding records means that some may be ready for this member. */
export const hidesRecords = (holdUp: string | undefined): boolean => holdUp?.endsWith(COPIED_QUEUE) === false

/** Returns the first reason, unless only the second one hides records. */
export const worseOf = (first: string | undefined, second: string | undefined): string | undefined =>
  hidesRecords(first) ? first : (second ?? first)
