import { groupBy } from '@gregor/base'
import { type ConfigKey, defaultConfigText, describeAllowed } from '@gregor/config'
import { table } from './table.ts'

/** Renders config keys as a Markdown table. Keys that have no effect are grouped by reason. */
export function configReference(keys: ReadonlyMap<string, ConfigKey>): string {
  const sorted = [...keys.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1))
  const ignored = sorted.filter((key) => key.ignored === true)
  const unsupported = sorted.filter((key) => key.unsupported !== undefined)
  const effective = sorted.filter((key) => !ignored.includes(key) && !unsupported.includes(key))
  return [
    table(
      ['key', 'default', 'allowed', 'what it does'],
      effective.map((key) => [`\`${key.name}\``, defaultOf(key), allowedValues(key), markers(key) + key.doc])
    ),
    byReason(
      'Without effect',
      'These keys are accepted so that configs written for Apache Kafka work.',
      ignored,
      ({ name }) => name
    ),
    byReason('Not supported', 'These keys accept only their default values.', unsupported, (key) =>
      [key.name, ...(defaultConfigText(key) ? [defaultConfigText(key)] : [])].join('=')
    )
  ].join('')
}

function defaultOf(key: ConfigKey): string {
  const text = defaultConfigText(key)
  return text ? `\`${text}\`` : ''
}

const markers = ({ own, dynamic, dynamicForListener }: ConfigKey): string =>
  [own && '(own) ', dynamic && '(dynamic) ', dynamicForListener && '(dynamic for a listener) '].filter(Boolean).join('')

/** Describes the allowed values as the error messages do, but omits any limits that come only from the numeric type. */
function allowedValues(key: ConfigKey): string {
  const { type, min, max, also } = key
  if (type === 'string' || type === 'class' || type === 'password' || type === 'list' || type === 'boolean') {
    return describeAllowed(key)
  }
  if (min === undefined) return max === undefined ? 'a number' : `up to ${max}`
  return `${max === undefined ? `${min} or more` : `${min} to ${max}`}${also === undefined ? '' : `, or ${also}`}`
}

function byReason(
  title: string,
  introduction: string,
  keys: readonly ConfigKey[],
  show: (key: ConfigKey) => string
): string {
  if (keys.length === 0) return ''
  const groups = groupBy(keys, (key) => key.unsupported ?? key.doc.slice(key.doc.indexOf(': ') + 2))
  const names = (alike: readonly ConfigKey[]): string => alike.map((key) => `\`${show(key)}\``).join(', ')
  const items = [...groups].map(([reason, alike]) => `- ${sentence(reason)}\\\n  ${names(alike)}\n`)
  return `\n## ${title}\n\n${introduction}\n\n${items.join('')}`
}

/** Capitalizes the text, unless it starts with the name of a key or command. */
const sentence = (text: string): string => text.replace(/^[a-z](?=[a-z-]* )/, (letter) => letter.toUpperCase())
