import { type KeyTable, keyTables } from '@gregor/connect'
import { table } from './table.ts'

type Key = KeyTable['keys'][number]

export const connectorsIntroduction =
  'The keys of [connectors](../connectors/README.md). Any other key is rejected, except that tuning keys of the original Kafka Connect connector only cause a warning. Responses mask the keys marked (secret). After a change to a key marked (address), the secrets must be entered again.'

export function connectorsReference(): string {
  const sections = keyTables().map(({ title, doc, keys }) => {
    const rows = keys.map((key) => [`\`${key.name}\``, defaultOf(key), allowedValues(key), markers(key) + key.doc])
    const body = rows.length === 0 ? '' : table(['key', 'default', 'allowed', 'what it does'], rows)
    return [`## ${title}\n`, doc && `${doc}\n`, body].filter((part) => part !== '').join('\n')
  })
  return sections.join('\n')
}

const defaultOf = (key: Key): string =>
  key.default ? `\`${key.default.replaceAll('\n', String.raw`\n`)}\`` : key.isRequired ? 'required' : ''

const markers = ({ type, isAddress }: Key): string =>
  (type === 'PASSWORD' ? '(secret) ' : '') + (isAddress ? '(address) ' : '')

function allowedValues({ type, choices, min, max }: Key): string {
  if (choices !== undefined) return choices.map((choice) => (choice === '' ? 'empty' : `\`${choice}\``)).join(', ')
  if (min !== undefined) return max === undefined ? `${min} or more` : `${min} to ${max}`
  const number = max === undefined ? 'a number' : `up to ${max}`
  return {
    STRING: 'text',
    PASSWORD: 'text',
    CLASS: 'a name',
    LIST: 'a list',
    BOOLEAN: 'true or false',
    INT: number,
    LONG: number
  }[type]
}
