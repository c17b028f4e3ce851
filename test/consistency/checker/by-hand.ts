// Building blocks for the test histories.
import { type History, type Poll, type Send, emptyHistory } from './history.ts'

export const at = (offset: number, value: string, leaderEpoch = 0) => ({ offset, value, leaderEpoch })

/** Builds a batch from producer p. The send time is ten times the batch number. */
export const send = (number: number, values: readonly string[], rest: Partial<Send> = {}): Send => ({
  producer: 'p',
  partition: 0,
  number,
  values,
  idempotent: true,
  sentMs: 10 * number,
  attempts: 1,
  possible: 1,
  ack: undefined,
  ...rest
})

/** Builds a poll result for reader r. */
export const poll = (from: number, records: Poll['records'], rest: Partial<Poll> = {}): Poll => ({
  reader: 'r',
  partition: 0,
  from,
  records,
  highWatermark: 100,
  ...rest
})

/** The final contents of the partition. */
export const final = (records: Poll['records'], reader = 'final') => poll(0, records, { reader })

/** Builds a history that contains only the given parts. */
export const history = (parts: Partial<History>): History => ({ ...emptyHistory(), ...parts })
