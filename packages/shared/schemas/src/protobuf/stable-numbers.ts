import type { Field, Message, OptionValue, ProtoFile } from './model.ts'
import { parseProto } from './parse.ts'

/** The number of each field of a message, in order, and the numbers within the field's own message. */
export type FieldNumbers = readonly { readonly number: number; readonly inner: FieldNumbers }[]

type Placed = readonly [message: Message, file: ProtoFile]

/**
 * Numbers the fields of the first message of `draft`, so that a reader of an earlier version never takes one field for
 * another. `versions` has the oldest first.
 */
export function stableNumbers(draft: string, versions: readonly string[]): FieldNumbers {
  const [own, ...earlier] = [draft, ...versions.toReversed()]
    .map(parseProto)
    .flatMap((file) => file.messages.slice(0, 1).map((message): Placed => [message, file]))
  return numbersOf(own!, earlier)
}

function numbersOf(own: Placed, earlier: readonly Placed[]): FieldNumbers {
  // Versions that were numbered by position have used a number for several fields. It belongs to the newest.
  const owners = new Map<number, readonly [Field, Placed]>()
  for (const placed of earlier)
    for (const field of placed[0].fields) if (!owners.has(field.number)) owners.set(field.number, [field, placed])
  const used = [...owners.values()]
  let last = Math.max(0, ...owners.keys())
  return own[0].fields.map((field) => {
    const [same] = used.find((old) => old[0].name === field.name && isSameType([field, own], old)) ?? []
    const inner = messageOf(field, own)
    const before = earlier.flatMap((placed) => {
      const old = inner && placed[0].fields.find(({ name }) => name === field.name)
      const message = old && messageOf(old, placed)
      return message ? [message] : []
    })
    return { number: same?.number ?? ++last, inner: inner ? numbersOf(inner, before) : [] }
  })
}

/** Returns undefined for a scalar or an imported type. */
function messageOf({ type }: Field, [{ messages }, file]: Placed): Placed | undefined {
  if (/^\.?(?:google|confluent)\.(?:protobuf|type)\.\w+$/.test(type)) return undefined
  const message = [...messages, ...file.messages].find(({ name }) => name === type.split('.').at(-1))
  return message && [message, file]
}

function isSameType(...both: (readonly [Field, Placed])[]): boolean {
  const [a, b] = both.map(([field, placed]) => ({
    isRepeated: field.label === 'repeated',
    type: messageOf(field, placed) ? 'message' : field.type.replace(/^\./, ''),
    // Debezium's times are integers, and only their names give the unit.
    time: field.options.flatMap(({ value }) => textsOf(value)).find((text) => text.startsWith('io.debezium.time.'))
  }))
  return a!.isRepeated === b!.isRepeated && a!.type === b!.type && (!a!.time || !b!.time || a!.time === b!.time)
}

function textsOf(value: OptionValue): string[] {
  if ('items' in value) return value.items.flatMap(textsOf)
  if ('members' in value) return value.members.flatMap((member) => textsOf(member.value))
  return 'bytes' in value ? [value.bytes.toString()] : []
}
