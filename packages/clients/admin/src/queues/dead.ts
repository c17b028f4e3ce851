import { ifAllowed } from '@gregor/client'
import { finding } from '../health/finding.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { DeadLetterReader } from './dead-letter-reader.ts'
import { deadLetterFault } from './dead-letter-topic.ts'
import { type DeadLetter, type FoundMessage, messageOf } from './letters.ts'
import { RecordTooLargeError } from './read-records.ts'
import { bytesJson, headersJson, jsonOf } from './record-json.ts'
import { SourceRecords } from './source-records.ts'

const positionFields = { ...s.partitionFields, offset: s.integer() }

const letterFields = {
  ...positionFields,
  diedMs: s.integer('The time at which the group gave up on the message.'),
  tries: s.nullable(s.integer('The number of delivery attempts.')),
  reason: s.string(),
  error: s.nullable(s.string('The error that the worker reported, or the reason why the last attempt had no result.')),
  letter: s.object(positionFields, 'The position of the dead letter itself, not of the original record.'),
  foundIn: s.nullable(
    s.oneOf(
      ['source', 'copy'],
      'Whether `record` was read from the original topic or from the copy in the dead letter.'
    )
  ),
  record: s.nullable(
    s.object(
      { key: bytesJson, value: bytesJson, headers: s.array(s.object({ key: s.string(), value: bytesJson })) },
      'The message, in the format of `gregor queue send --lines json`. Null if there is no copy and the original record was deleted or is too large.'
    )
  )
}

export type LetterJson = s.ObjectOf<typeof letterFields>

/** A broker builds the response in memory, so it truncates the list when the letters add up to this many bytes. */
const RESPONSE_BYTES_MAX = 8 << 20

export const listDeadLetters = operation({
  name: 'queue dead',
  summary: 'Lists the dead letters of a queue, with the reason why each message failed.',
  route: 'GET /queues/{group}/dead-letters',
  permission: { group: ['Describe', 'DescribeConfigs'], topic: 'Read' },
  atOnceMax: 4,
  input: s.object({
    group: s.name('The share group. The caller also needs Describe on the group GROUP.redrive.'),
    all: s.optional(s.boolean('Include dead letters that were already resent.')),
    skip: s.optional(s.integer('The number of dead letters to leave out at the start of the list.', { min: 0 })),
    count: s.optional(
      s.integer('The maximum number of dead letters to list. Default: 100. The list is also limited to about 8 MiB.', {
        min: 1,
        max: 1000
      })
    )
  }),
  result: s.object({
    group: s.string(),
    topic: s.string('The dead-letter topic.'),
    total: s.integer('The number of dead letters, including those that are not listed.'),
    letters: s.array(
      s.object({
        ...letterFields,
        redriven: s.boolean('True if the message was resent.'),
        isTooLarge: s.optional(s.boolean('True if a broker cannot read the message. `gregor queue dead` lists it.'))
      })
    ),
    allHaveCopies: s.boolean('False if any listed dead letter lacks a copy of its message.'),
    fault: s.optional({ ...finding, description: 'The reason why new dead letters cannot be written.' })
  }),
  async run(session, { group, all = false, skip = 0, count = 100 }) {
    const reader = await DeadLetterReader.open(session, group)
    const { topic } = reader
    const fault = await ifAllowed(deadLetterFault(session.cluster, group, topic))
    const sources = new SourceRecords(session)
    const letters = []
    let [total, allHaveCopies] = [0, true]
    let bytesLeft = session.nodeId === undefined ? Infinity : RESPONSE_BYTES_MAX
    for await (const letter of reader.letters({ withRedriven: all })) {
      if (++total <= skip || letters.length === count || bytesLeft <= 0) continue
      const listed = { ...(await withMessage(letter, sources)), redriven: reader.wasRedriven(letter) }
      if (bytesLeft < Infinity) bytesLeft -= JSON.stringify(listed).length
      allHaveCopies &&= letter.copy !== undefined
      letters.push(listed)
    }
    return { group, topic, total, letters: letters.sort((a, b) => a.diedMs - b.diedMs), allHaveCopies, fault }
  }
})

async function withMessage(letter: DeadLetter, sources: SourceRecords): Promise<LetterJson & { isTooLarge?: boolean }> {
  try {
    return letterJson(
      letter,
      messageOf(letter, letter.copy?.value == null ? await sources.at(letter.source) : undefined)
    )
  } catch (error) {
    if (!(error instanceof RecordTooLargeError)) throw error
    return { ...letterJson(letter, undefined), isTooLarge: true }
  }
}

export function letterJson(letter: DeadLetter, message: FoundMessage | undefined): LetterJson {
  const { source, diedMs, tries, reason, error, place } = letter
  const record = message
    ? { key: jsonOf(message.key), value: jsonOf(message.value), headers: headersJson(message.headers) }
    : null
  return { ...source, diedMs, tries, reason, error, letter: place, foundIn: message?.from ?? null, record }
}
