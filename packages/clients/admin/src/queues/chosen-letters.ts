import { InvalidInputError } from '@gregor/client'
import { ConflictError } from '../errors.ts'
import type { DeadLetterReader } from './dead-letter-reader.ts'
import { type DeadLetter, messageName, messageOf } from './letters.ts'
import { recordText } from './queue.ts'
import type { SourceRecords } from './source-records.ts'

type Reader = Pick<DeadLetterReader, 'group' | 'topic' | 'letters' | 'wasRedriven'>

/**
 * Returns all pending dead letters of the named messages, grouped by message. A message can have duplicate dead
 * letters, and a later redrive would send the message again if one of them stayed pending.
 */
export async function chosenLetters(
  reader: Reader,
  sources: Pick<SourceRecords, 'at'>,
  names: readonly string[]
): Promise<DeadLetter[]> {
  const messageNameOf = async (letter: DeadLetter): Promise<string> =>
    messageName(recordText(letter.source), messageOf(letter, await sources.at(letter.source)))
  const named = await namedLetters(reader, names)
  const origins = new Set(named.map(({ source }) => recordText(source)))
  const byMessage = new Map<string, DeadLetter[]>()
  for (const letter of named) byMessage.set(await messageNameOf(letter), [])
  for await (const letter of reader.letters({ withRedriven: false }))
    if (origins.has(recordText(letter.source))) byMessage.get(await messageNameOf(letter))?.push(letter)
  return [...byMessage.values()].flat()
}

/**
 * Returns the pending dead letters with the given names. A name is the position of a message or of its dead letter.
 * Throws if any name has no pending dead letter, so that a typo does not cause a partial redrive.
 */
async function namedLetters(reader: Reader, names: readonly string[]): Promise<DeadLetter[]> {
  const malformed = names.find((name) => !/^.+-\d+@\d+$/.test(name))
  const listing = `\`gregor queue dead ${reader.group}\``
  if (malformed !== undefined)
    throw new InvalidInputError(
      `${malformed} is not a record reference such as mail-0@17; ${listing} lists the records`
    )
  const wanted = new Set(names)
  const pending: DeadLetter[] = []
  const isPending = new Map<string, boolean>()
  for await (const letter of reader.letters({ withRedriven: true })) {
    const own = [letter.source, letter.place].map(recordText).filter((name) => wanted.has(name))
    const wasRedriven = reader.wasRedriven(letter)
    for (const name of own) isPending.set(name, isPending.get(name) === true || !wasRedriven)
    if (own.length > 0 && !wasRedriven) pending.push(letter)
  }
  const missing = names.find((name) => isPending.get(name) !== true)
  if (missing === undefined) return pending
  const why = isPending.has(missing) ? 'was already resent' : `has no dead letter in ${reader.topic}`
  throw new ConflictError(`${missing} ${why}; ${listing} lists the pending dead letters`)
}
