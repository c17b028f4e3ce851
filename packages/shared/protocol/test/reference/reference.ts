import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'

/** A field as defined in Kafka's schemas. Each message has its own file, in JSON with comments. */
export interface ReferenceField {
  readonly name: string
  readonly type: string
  readonly versions: string
  readonly nullableVersions?: string
  readonly taggedVersions?: string
  readonly tag?: number
  readonly default?: string | number | boolean
  readonly ignorable?: boolean
  readonly flexibleVersions?: string
  readonly fields?: readonly ReferenceField[]
}

export interface ReferenceMessage {
  readonly name: string
  readonly apiKey?: number
  readonly type: string
  readonly validVersions: string
  readonly flexibleVersions: string
  readonly latestVersionUnstable?: boolean
  readonly fields: readonly ReferenceField[]
  readonly commonStructs?: readonly { readonly name: string; readonly fields: readonly ReferenceField[] }[]
}

/** Reads all messages from the directory that `messages.sh` populated. The result is keyed by message name. */
export function readReference(directory: string): Map<string, ReferenceMessage> {
  const messages = new Map<string, ReferenceMessage>()
  for (const path of jsonFiles(directory)) {
    const text = readFileSync(path, 'utf8').replace(/^\s*\/\/.*$/gm, '')
    messages.set(basename(path, '.json'), JSON.parse(text, withVersions) as ReferenceMessage)
  }
  return messages
}

/** In record schemas, a field that is always tagged specifies only `taggedVersions` and omits `versions`. */
function withVersions(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || !('taggedVersions' in value) || 'versions' in value) return value
  return { ...value, versions: value.taggedVersions }
}

function jsonFiles(directory: string): string[] {
  return readdirSync(directory).flatMap((name) => {
    const path = join(directory, name)
    if (statSync(path).isDirectory()) return jsonFiles(path)
    return path.endsWith('.json') && path.includes(join('common', 'message')) ? [path] : []
  })
}
