import { allMessages, entryNameOf, isMapEntry, type Message, messagesOf, type ProtoFile } from './model.ts'

/**
 * protoc compiles a map to a nested entry message, which it inserts at the position of the map field. Records identify
 * their message by index, so an entry message shifts the indexes of the nested messages that follow it.
 */

/**
 * Converts entry messages to `map<…>` fields. With `keepIndexes`, an entry message is left unconverted if another
 * nested message follows it.
 */
export function collapseMaps(message: Message, scope: string, { keepIndexes = false } = {}): void {
  const fieldsByType = new Map(message.fields.map((field) => [field.type, field]))
  const collapsed = new Set<Message>()
  for (const entry of message.messages.toReversed()) {
    const field = fieldsByType.get(`.${scope}.${entry.name}`) ?? fieldsByType.get(entry.name)
    const [key, value] = [1, 2].map((wanted) => entry.fields.find(({ number }) => number === wanted))
    if (isMapEntry(entry) && field?.label === 'repeated' && key && value && entryNameOf(field.name) === entry.name) {
      Object.assign(field, { label: undefined, keyType: key.type, type: value.type })
      collapsed.add(entry)
    } else if (keepIndexes) break
  }
  message.messages = message.messages.filter((nested) => !collapsed.has(nested))
}

export function collapseAllMaps(file: ProtoFile): void {
  for (const { name, message } of allMessages(file)) collapseMaps(message, name)
}

const declaredIn = (message: Message): Message[] => messagesOf(message).filter((nested) => !isMapEntry(nested))

/**
 * If exactly one message is nested in `outer`, at any depth, returns it. Any nested index in a record must then refer
 * to that message.
 */
function onlyNested(outer: Message): Message | undefined {
  const [first, second] = declaredIn(outer)
  return first !== undefined && second === undefined && declaredIn(first).length === 0 ? first : undefined
}

/**
 * Returns the full name of each message, keyed by its dot-separated indexes. Some serializers count map entries and
 * others do not, so both indexes are listed where they are unambiguous.
 */
export function messageNamesOf(file: ProtoFile): Map<string, string> {
  const messages = allMessages(file)
  const names = new Map(messages.map(({ indexes, name }) => [indexes.join('.'), name]))
  for (const { indexes, name, message } of messages) {
    const only = onlyNested(message)
    if (only === undefined) continue
    const count = messagesOf(message).length + message.fields.filter(({ keyType }) => keyType !== undefined).length
    for (let index = 0; index < count; index++) names.set([...indexes, index].join('.'), `${name}.${only.name}`)
  }
  return names
}

/**
 * Describes the layout of a file's message indexes. Two forms of a file get the same string if their message indexes
 * are interchangeable.
 */
export const indexLayoutOf = (file: ProtoFile): string =>
  allMessages(file)
    .filter(({ message }) => declaredIn(message).length > 0 && onlyNested(message) === undefined)
    .map(({ message }) => messagesOf(message).flatMap((nested, index) => (isMapEntry(nested) ? [] : index)))
    .join(' ')
