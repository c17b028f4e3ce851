import type { InputOf, Session } from '@gregor/admin'
import {
  alterConfigs,
  type ConfigChange,
  describeConfigs,
  type ResourceKind,
  resourceText
} from '@gregor/admin/configs'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'

export async function describe(
  session: Session,
  kind: ResourceKind,
  resourceName: string,
  { all }: { readonly all?: true }
): Promise<Report> {
  const json = await describeConfigs.run(session, { kind, name: resourceName, all })
  const none = `all configs of ${resourceText(json)} have their default values; use --all to show them`
  const rows = json.configs.map(({ name, value, source, readOnly, sensitive, withoutEffect }) => [
    name,
    sensitive ? '(hidden)' : value,
    source,
    withoutEffect === true ? 'without effect' : readOnly ? 'a change needs a restart' : ''
  ])
  return { json, text: rows.length === 0 ? none : table(['key', 'value', 'set by', 'note'], rows) }
}

export const set = (session: Session, kind: ResourceKind, name: string, values: ConfigChange['set']): Promise<Report> =>
  alter(session, { kind, name, set: values })

export const unset = (session: Session, kind: ResourceKind, name: string, keys: readonly string[]): Promise<Report> =>
  alter(session, { kind, name, unset: keys })

async function alter(session: Session, input: InputOf<typeof alterConfigs>): Promise<Report> {
  const json = await alterConfigs.run(session, input)
  const warning = json.warning === undefined ? '' : `\n${json.warning}`
  return { json, text: `${resourceText(json)}: ${changeWords(json).join(', ')}${warning}` }
}

export const changeWords = (change: ConfigChange): string[] => [
  ...Object.entries(change.set).map(([key, value]) => `${key}=${value}`),
  ...change.unset.map((key) => `${key} unset`)
]
