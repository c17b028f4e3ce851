/** Backoff between two rounds of requests. It doubles up to the maximum. */
const backOffRangeMs = { least: 20, most: 500 }

/** Returns how long to back off after an unsuccessful round. Rounds are counted from 0. */
export function backOffMs(round: number): number {
  return Math.min(backOffRangeMs.least * 2 ** Math.min(round, 10), backOffRangeMs.most)
}

/** Whether a node should log what it is waiting for. This is true in every tenth round. */
export function isTimeToLog(round: number): boolean {
  return round % 10 === 9
}
