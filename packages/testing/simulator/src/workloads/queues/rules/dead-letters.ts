import { groupBy } from '@gregor/base'
import { confirmed, type Delivery, headerText, type LogRecord, mayHave } from '../history.ts'
import { queueTopics } from '../settings.ts'
import { byRecord, contentOf, type Evidence, mayBeDeleted, mayBeExpired, timeHeader } from './evidence.ts'

/** The prefix of the KIP-1191 header names. */
const PREFIX = '__dlq.errors.'
const NO_CONTENT = { key: null, value: null, headers: [] }

const text = (letter: LogRecord, name: string): string | undefined => headerText(letter, PREFIX + name)

/** Returns the group's dead letters for this partition, keyed by the offset of the original record. */
export function lettersByRecord({ history, deadLetters }: Evidence): Map<number, LogRecord[]> {
  const { group, partition } = history
  const letters = deadLetters[partition % deadLetters.length]!.filter(
    (letter) => text(letter, 'group') === group.groupId && text(letter, 'partition') === String(partition)
  )
  return groupBy(letters, (letter) => Number(text(letter, 'offset')))
}

/**
 * Checks Q9: each dead letter must correctly describe its original record, and there must have been a reason to
 * dead-letter that record.
 */
export function checkDeadLetters(evidence: Evidence): void {
  const { history } = evidence
  const rounds = history.rounds.map(({ deliveries, mayRestart }) => ({ mayRestart, attempts: byRecord(deliveries) }))
  for (const [offset, letters] of lettersByRecord(evidence)) {
    for (const letter of letters) {
      const fail = (what: string): never => {
        throw history.violation('Q9', `the dead letter with ${contentOf(letter)} ${what}`)
      }
      const record = evidence.records.get(offset) ?? fail('matches no record')
      const fault = faultOf(evidence, letter, record)
      if (fault !== undefined) fail(fault)
      const hasCause = rounds.some(({ mayRestart, attempts }) => {
        const deliveries = attempts.get(offset) ?? []
        const isAccepted = deliveries.some((one) => confirmed(one, 'accept') !== undefined)
        if (isAccepted && !mayRestart && !mayBeDeleted(evidence, record, Infinity)) return false
        return mayHaveDied(evidence, { letter, record, deliveries })
      })
      if (!hasCause) fail('belongs to a record that either was accepted or should not have been dead-lettered')
    }
  }
}

function faultOf(evidence: Evidence, letter: LogRecord, record: LogRecord): string | undefined {
  const { deadLetters, readCommitted } = evidence.history.group
  if (deadLetters === 'none') return 'belongs to a group without a dead letter topic'
  if (readCommitted && record.aborted) return 'belongs to an aborted transaction'
  if (text(letter, 'topic') !== queueTopics.jobs) return 'names another topic'
  if (text(letter, 'message') === undefined) return 'has no reason'
  const content = contentOf({ ...letter, headers: letter.headers.filter(({ key }) => !key.startsWith(PREFIX)) })
  const expected = contentOf(deadLetters === 'copies' ? record : NO_CONTENT)
  const isTooLate = content === contentOf(NO_CONTENT) && mayBeDeleted(evidence, record, Infinity)
  return content === expected || isTooLate ? undefined : `should have ${expected}`
}

/** Whether the delivery count in the dead letter is consistent with one of the possible causes. */
function mayHaveDied(
  evidence: Evidence,
  { letter, record, deliveries }: { letter: LogRecord; record: LogRecord; deliveries: readonly Delivery[] }
): boolean {
  const { group, unansweredFetches } = evidence.history
  const count = Number(text(letter, 'delivery.count'))
  if (deliveries.some((one) => one.count === count && mayHave(one, 'reject'))) return true
  if (!(count <= deliveries.length + unansweredFetches)) return false
  if (timeHeader(evidence, record, 'deliver-at') !== undefined && mayBeDeleted(evidence, record, Infinity)) return true
  // The dead letter's timestamp comes from the clock of the broker that wrote it.
  const writtenMs = letter.timestamp - Math.min(...Array.from(evidence.clocks.values(), ({ leastMs }) => leastMs))
  return count === group.deliveryLimit || mayBeExpired(evidence, record, writtenMs)
}
