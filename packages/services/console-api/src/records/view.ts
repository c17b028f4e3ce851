import * as s from '@gregor/admin/schema'
import { longText } from '../input.ts'
import { type Filter, filterScopes } from './filter/condition.ts'
import type { ReadOptions } from './read/topic-reader.ts'

const SEARCH_BYTES_MAX = 1000
const readAs = s.optional(
  s.oneOf(['auto', 'text', 'hex', 'Short', 'Integer', 'Long', 'Float', 'Double', 'UUID', 'MessagePack', 'CBOR'])
)

export const viewFields = {
  keyAs: readAs,
  valueAs: readAs,
  uncommitted: s.optional(s.boolean()),
  search: s.optional({ ...s.name(), maxLength: SEARCH_BYTES_MAX }),
  scope: s.optional(s.oneOf(filterScopes)),
  key: s.optional(longText),
  partition: s.optional(s.id()),
  zone: s.optional(s.name())
}

export type View = s.ObjectOf<typeof viewFields>

export const readOptionsOf = ({ keyAs = 'auto', valueAs = 'auto', uncommitted = false }: View): ReadOptions => ({
  readAs: { key: keyAs, value: valueAs },
  readCommitted: !uncommitted
})

export const filterOf = ({ search = '', scope = 'all', key, zone }: View): Filter => ({ search, scope, key, zone })
