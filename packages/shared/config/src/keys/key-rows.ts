import type { ConfigKey, ConfigType } from '../config-key.ts'

/** A compact key definition, for tables of many similar keys. */
export type KeyRow = readonly [
  name: string,
  type: ConfigType,
  defaultValue: unknown,
  more?: Pick<ConfigKey, 'min' | 'max' | 'allowed' | 'dynamic' | 'scope' | 'brokerDefault'>
]

type Shared = Pick<ConfigKey, 'scope'> &
  ({ readonly ignored: true; readonly doc: string } | { readonly unsupported: string })

export function keyRows(shared: Shared, rows: readonly KeyRow[]): [string, ConfigKey][] {
  const common =
    'doc' in shared ? shared : { ...shared, doc: `Only the default value is supported: ${shared.unsupported}` }
  return rows.map(([name, type, defaultValue, more]) => [name, { name, type, defaultValue, ...more, ...common }])
}
