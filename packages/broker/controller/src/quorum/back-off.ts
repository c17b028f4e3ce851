/** The pause between two rounds of requests, which doubles up to the maximum. */
const backOffRangeMs = { least: 20, most: 500 }

/** How long to wait after an unsuccessful round, counted from 0. */
export function backOffMs(round: number): number {
  return Math.min(backOffRangeMs.least * 2 ** Math.min(round, 10), backOffRangeMs.most)
}

/** Whether a waiting node logs what it waits for: after every tenth round. */
export function isTimeToLog(round: number): boolean {
  return round % 10 === 9
}
