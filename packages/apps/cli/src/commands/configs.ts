import type { InputOf, Session } from '@gregor/admin'
import { alterConfigs, type ConfigChange, describeConfigs, resourceText } from '@gregor/admin/configs'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'

export async function describe(session: Session, input: InputOf<typeof describeConfigs>): Promise<Report> {
  const json = await describeConfigs.run(session, input)
  const none = `all configs of ${resourceText(json)} have their defaults; --all shows them`
  const rows = json.configs.map(({ name, value, source, readOnly, sensitive, withoutEffect }) => [
    name,
    sensitive ? '(hidden)' : value,
    source,
    withoutEffect === true ? 'without effect' : readOnly ? 'a change needs a restart' : ''
  ])
  return { json, text: rows.length === 0 ? none : table(['key', 'value', 'set by', 'note'], rows) }
}

export async function alter(session: Session, input: InputOf<typeof alterConfigs>): Promise<Report> {
  const json = await alterConfigs.run(session, input)
  const warning = json.warning === undefined ? '' : `\n${json.warning}`
  return { json, text: `${resourceText(json)}: ${changeWords(json).join(', ')}${warning}` }
}

export const changeWords = ({ set, unset }: ConfigChange): string[] => [
  ...Object.entries(set).map(([key, value]) => `${key}=${value}`),
  ...unset.map((key) => `${key} unset`)
]
