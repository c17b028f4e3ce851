import type { ConfigKey, ConfigType } from '../config-key.ts'

/** One key in short, for tables of many that are alike. */
export type KeyRow = readonly [
  name: string,
  type: ConfigType,
  defaultValue: unknown,
  more?: Pick<ConfigKey, 'min' | 'max' | 'allowed' | 'dynamic' | 'scope' | 'brokerDefault'>
]

type Shared = Pick<ConfigKey, 'scope'> &
  ({ readonly ignored: true; readonly doc: string } | { readonly unsupported: string })

/** The keys of `rows`, by name, with what all of them share. */
export function keyRows(shared: Shared, rows: readonly KeyRow[]): [string, ConfigKey][] {
  const common = 'doc' in shared ? shared : { ...shared, doc: `Takes only its default: ${shared.unsupported}` }
  return rows.map(([name, type, defaultValue, more]) => [name, { name, type, defaultValue, ...more, ...common }])
}
