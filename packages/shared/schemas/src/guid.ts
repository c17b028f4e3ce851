import { createHash } from 'node:crypto'
import { guidOfBytes } from '@gregor/data'

const MARK = '\x01'
/** The metadata and rule fields that are hashed, in hashing order. */
const METADATA_KEYS = ['tags', 'properties', 'sensitive']
const RULE_LISTS = ['migrationRules', 'domainRules', 'encodingRules']
const RULE_KEYS = ['name', 'doc', 'kind', 'mode', 'type', 'tags', 'params', 'expr', 'onSuccess', 'onFailure']

type Members = Record<string, unknown>

export interface GuidParts {
  readonly text: string
  readonly references?: readonly { name: string; subject: string; version: number }[] | undefined
  readonly metadata?: unknown
  readonly ruleSet?: unknown
}

/** Computes a schema's GUID, which is the same in every registry. It is the content's MD5, formatted as a UUID. */
export function schemaGuid({ text, references = [], metadata, ruleSet }: GuidParts): string {
  const hash = createHash('md5').update(text)
  for (const { name, subject, version } of references) {
    const int32 = Buffer.alloc(4)
    int32.writeInt32BE(version | 0)
    hash.update(name).update(subject).update(int32)
  }
  if (isMembers(metadata)) hash.update(MARK + textOf(metadata, METADATA_KEYS))
  if (isMembers(ruleSet)) {
    const rules = RULE_LISTS.flatMap((list) => ruleSet[list]).filter(isMembers)
    hash.update(MARK + rules.map(textOfRule).join(''))
  }
  return guidOfBytes(hash.digest())
}

const isMembers = (value: unknown): value is Members => typeof value === 'object' && value !== null
const textOf = (members: Members, keys: readonly string[]): string => keys.map((key) => joined(members[key])).join('')
const textOfRule = (rule: Members): string =>
  textOf({ kind: 'TRANSFORM', mode: 'WRITEREAD', ...rule }, RULE_KEYS) + (rule['disabled'] === true ? MARK : '')

/** Concatenates all strings in a value, sorting sets and maps. Metadata is never nested deeper than a map of sets. */
function joined(value: unknown, depth = 0): string {
  if (typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') return String(value)
  if (!isMembers(value) || depth === 2) return ''
  if (Array.isArray(value))
    return value
      .map((item) => joined(item, depth + 1))
      .sort()
      .join('')
  return Object.keys(value)
    .sort()
    .map((key) => key + joined(value[key], depth + 1))
    .join('')
}
