import type { Fields } from '../fields.ts'
import type { ReadAs } from './answers.ts'
import type { ReadOptions } from './read/topic-reader.ts'
import { type Filter, filterScopes } from './work/filter.ts'

const SEARCH_BYTES_MAX = 1000

export function readOptionsOf(fields: Fields): ReadOptions {
  const readAs = (name: string): ReadAs => (fields.has(name) ? fields.oneOf(name, ['auto', 'text', 'hex']) : 'auto')
  return { readAs: { key: readAs('keyAs'), value: readAs('valueAs') }, readCommitted: !fields.flag('uncommitted') }
}

export function filterOf(fields: Fields): Filter {
  return {
    search: fields.has('search') ? fields.text('search', SEARCH_BYTES_MAX) : '',
    scope: fields.has('scope') ? fields.oneOf('scope', filterScopes) : 'all',
    key: fields.has('key') ? fields.anyText('key') : undefined
  }
}
