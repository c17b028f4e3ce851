import { lsnText, type Message, parseLsn } from './pgoutput.ts'

/** These cover a minute or more. A standby copies the slot at least every 30 seconds. */
const CONFIRMED_MAX = 32
const SAVED_MAX = 32
/** A task may have ended before it noticed that the slot was saved at one of its last positions. */
const UNWATCHED = 3

/** An LSN alone does not identify a place in the WAL: a restored server writes other changes at the same LSNs. */
interface Origin {
  readonly systemId: string
  /** Zero for a standby, whose timeline can change while it is read. */
  readonly timeline: number
}

/** The evidence by which a later task recognizes the WAL that this one has read. */
export interface History extends Origin {
  /** The end of the last transaction, or of the slot's creation. From here to the position, the stream was empty. */
  readonly quietLsn: number
  /** The commit record of the last transaction that has begun to arrive. */
  readonly witness?: Witness | undefined
  /** The latest positions after `quietLsn` that the slot may have been given. */
  readonly confirmed?: readonly number[] | undefined
  /** The latest positions after `quietLsn` at which the slot may have been saved to disk. */
  readonly saved?: readonly number[] | undefined
  /** Everything that was committed before this time has been read. */
  readonly readUntilMs: number
}

export interface Witness {
  readonly commitLsn: number
  readonly timeUs: number
}

export interface Server extends Origin {
  /** The LSN at which the server left each earlier timeline. */
  readonly forks: ReadonlyMap<number, number>
}

/** Returns the history after a message that concerns transactions. */
export function historyAfter(history: History, message: Message, nowMs: number): History {
  switch (message.tag) {
    case 'begin': {
      const { commitLsn, timeUs } = message
      return { ...history, witness: { commitLsn, timeUs }, readUntilMs: Math.floor(timeUs / 1000) }
    }
    case 'commit':
      return { ...history, quietLsn: message.lsn }
    case 'keepalive':
      return (history.witness?.commitLsn ?? -1) < history.quietLsn
        ? { ...history, readUntilMs: Math.floor(nowMs) }
        : history
    default:
      return history
  }
}

const latestOf = ({ quietLsn }: History, earlier: readonly number[] = [], added: readonly number[]): number[] =>
  [...earlier.filter((one) => !added.includes(one)), ...new Set(added)].filter((one) => one > quietLsn)

/** Must be stored before the position is confirmed. */
export const withConfirmed = (history: History, lsn: number): History => ({
  ...history,
  confirmed: latestOf(history, history.confirmed, [lsn]).slice(-CONFIRMED_MAX),
  saved: latestOf(history, history.saved, [])
})

/**
 * Notes that the server may have saved the slot on its way from `fromLsn` to `lsn`. A crash returns the slot there, and
 * during a long transaction that can be many confirmations ago.
 */
export function withSaved(history: History, lsn: number, fromLsn?: number): History {
  const { confirmed = [] } = history
  const passed =
    fromLsn === undefined
      ? confirmed.slice(-UNWATCHED)
      : [fromLsn, ...confirmed.filter((one) => one > fromLsn && one < lsn)]
  return { ...history, saved: latestOf(history, history.saved, [...passed, lsn]).slice(-SAVED_MAX) }
}

/** A crash or a failover takes a slot back to a position that it once had. A new slot begins wherever the WAL ends. */
export function isForeign({ quietLsn, witness, confirmed = [], saved = [] }: History, lsn: number): boolean {
  if (lsn > quietLsn) return !confirmed.includes(lsn) && !saved.includes(lsn)
  // The witness vouches for earlier positions, but not for one inside its own commit record.
  return witness !== undefined && witness.commitLsn > 0 && lsn > witness.commitLsn && lsn < quietLsn
}

/** Includes the position's LSN, so that the history is ignored if somebody edits the offset. */
export function historyText(history: History, lsn: number): string {
  const { systemId, timeline, quietLsn, readUntilMs, witness, confirmed = [], saved = [] } = history
  const fields = [
    lsn,
    systemId,
    timeline,
    quietLsn,
    readUntilMs,
    ...(witness ? [witness.commitLsn, witness.timeUs] : [])
  ]
  const distances = (sign: string, all: readonly number[]) => all.map((one) => `${sign}${one - quietLsn}`).join('')
  return fields.join(' ') + distances('+', confirmed) + distances('@', saved)
}

export function parseHistory(text: unknown, lsn: number): History | undefined {
  if (typeof text !== 'string' || !/^\d+(?: \d+){4}(?: \d+ \d+)?(?:[+@]\d+)*$/.test(text)) return undefined
  const fields = text.split(/[+@]/)[0]!.split(' ')
  const [ownLsn, , timeline, quietLsn, readUntilMs, commitLsn, timeUs] = fields.map(Number)
  if (ownLsn !== lsn) return undefined
  const witness = commitLsn === undefined ? undefined : { commitLsn, timeUs: timeUs! }
  const positions = (pattern: RegExp) => text.match(pattern)?.map((distance) => quietLsn! + Number(distance.slice(1)))
  return {
    confirmed: positions(/\+\d+/g),
    saved: positions(/@\d+/g),
    systemId: fields[1]!,
    timeline: timeline!,
    quietLsn: quietLsn!,
    readUntilMs: readUntilMs!,
    witness
  }
}

/** Reads a timeline's history file. */
export const parseForks = (file: string): Map<number, number> =>
  new Map(Array.from(file.matchAll(/^(\d+)\t(\S+)/gm), ([, timeline, lsn]) => [Number(timeline), parseLsn(lsn!)]))

/** Returns why the server's WAL is not the one that was read up to `lsn`, as far as its identity tells. */
export function divergenceOf(history: History, lsn: number, server: Server, confirmedLsn: number): string | undefined {
  if (server.systemId !== history.systemId)
    return 'is in another PostgreSQL cluster than before, such as one restored from a dump'
  if (history.timeline === 0 || server.timeline === 0 || server.timeline === history.timeline) return undefined
  const fork = server.forks.get(history.timeline)
  if (fork === undefined)
    return `is on a server whose timeline ${server.timeline} does not continue timeline ${history.timeline}, such as a former primary or one restored from a backup`
  if (fork < history.quietLsn)
    return `is on a server that was restored or promoted at LSN ${lsnText(fork)}, and lacks transactions that the connector has read`
  // The connector cannot have confirmed a part of the new timeline.
  return fork < lsn && confirmedLsn > fork ? 'was recreated after the server was restored or promoted' : undefined
}
