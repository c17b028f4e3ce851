import type { Definition } from '../definition.ts'

type Key = Definition<unknown>['keys'][number]

const column = (name: string, doc: string, fallback?: string): Key => ({
  name,
  type: 'STRING',
  doc,
  ...(fallback !== undefined && { default: fallback })
})
const choice = (name: string, doc: string, ...choices: string[]): Key => ({ ...column(name, doc, choices[0]), choices })
const flag = (name: string, doc: string): Key => ({ name, type: 'BOOLEAN', default: 'false', doc })

export const PLACEMENTS = 'table.fields.additional.placement'

export const outboxKeys: readonly Key[] = [
  column('table.field.event.id', 'The column for the header `id`.', 'id'),
  column('table.field.event.key', "The column for the record's key.", 'aggregateid'),
  column('table.field.event.payload', "The column for the record's value.", 'payload'),
  column('table.field.event.timestamp', "The column for the record's timestamp. The default is the time of reading."),
  column('table.field.event.schema.version', "An integer column for the version of the envelope's schema."),
  {
    name: PLACEMENTS,
    type: 'LIST',
    doc: 'More columns, each as `COLUMN:PLACE` or `COLUMN:PLACE:NAME`. The place is `header`, `envelope` or `partition`.'
  },
  choice('table.field.additional.missing', 'What happens if the table lacks one of those columns.', 'error', 'ignore'),
  choice(
    'table.op.invalid.behavior',
    'With `fatal`, an update is a bad record. Otherwise it is skipped.',
    'warn',
    'error',
    'fatal'
  ),
  flag('table.expand.json.payload', 'Whether a payload of JSON text becomes a struct.'),
  choice(
    'table.json.payload.null.behavior',
    'With `ignore`, that struct omits null members.',
    'optional_bytes',
    'ignore'
  ),
  choice(
    'table.json.payload.empty.array.behavior',
    'With `ignore`, that struct omits empty arrays.',
    'optional_string',
    'ignore'
  ),
  column('route.by.field', 'The column that selects the topic.', 'aggregatetype'),
  column('route.topic.regex', "A regular expression for that column's whole value.", '(?<routedByValue>.*)'),
  column('route.topic.replacement', 'The topic for a value that matches.', 'outbox.event.${routedByValue}'),
  flag('route.tombstone.on.empty.payload', 'Whether a null or empty payload becomes a tombstone.')
]
