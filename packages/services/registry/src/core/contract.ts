import { hash } from 'node:crypto'
import { errors } from './errors.ts'
import { canonicalText, type Fields, objectIn, objectsIn, present, textIn } from './fields.ts'

/** A schema's metadata and rules. The registry only stores and merges them. Clients execute the rules. */
export interface Contract {
  readonly metadata?: Fields | undefined
  readonly ruleSet?: Fields | undefined
}

const ruleLists = ['migrationRules', 'domainRules', 'encodingRules']
/** The metadata property that forces a new version of an otherwise identical schema. */
const versionProperty = 'confluent:version'

export function metadataIn(fields: Fields, name: string): Fields | undefined {
  const metadata = objectIn(fields, name)
  for (const part of ['tags', 'properties']) objectIn(metadata ?? {}, part)
  return metadata
}

export function ruleSetIn(fields: Fields, name: string): Fields | undefined {
  const ruleSet = objectIn(fields, name)
  for (const list of ruleLists) {
    const names = rulesOf(ruleSet, list).map((rule) => textIn(rule, 'name') ?? '')
    if (names.includes('') || new Set(names).size < names.length) {
      throw errors.invalidRules(`each of the ${list} needs a unique name.`)
    }
  }
  return ruleSet
}

/** Rejects a rule list whose name is misspelled, because clients would never run it. Stored rules are not checked. */
export function requireKnownRuleKeys(ruleSet: Fields | undefined): void {
  const known = [...ruleLists, 'enableAt']
  const unknown = Object.entries(ruleSet ?? {}).find(([key, value]) => value !== null && !known.includes(key))
  if (unknown !== undefined) throw errors.invalidRules(`"${unknown[0]}" is unknown. Use ${known.join(', ')}.`)
}

export const rulesOf = (ruleSet: Fields | undefined, list: string): readonly Fields[] =>
  objectsIn(ruleSet ?? {}, list) ?? []

export const propertiesOf = ({ metadata }: Contract): Fields => objectIn(metadata ?? {}, 'properties') ?? {}

export const namedVersion = (contract: Contract): unknown => propertiesOf(contract)[versionProperty]

export function withVersion(contract: Contract, version: number | undefined): Contract {
  const properties = { ...propertiesOf(contract), [versionProperty]: version?.toString() }
  return { metadata: { ...contract.metadata, properties }, ruleSet: contract.ruleSet }
}

const digests = new WeakMap<Contract, string>()

/** The digest ignores `confluent:version`. Digests are cached, because a lookup needs one for each version. */
export function contractDigest(contract: Contract): string {
  if (!digests.has(contract)) digests.set(contract, hash('sha256', canonicalText(withVersion(contract, undefined))))
  return digests.get(contract)!
}

export const isSameContract = (a: Contract, b: Contract): boolean =>
  contractDigest(a) === contractDigest(b) && namedVersion(a) === namedVersion(b)

/** New metadata, rules and references must be small, because they are compared on the event loop. */
export function requireSmall(fields: object): void {
  if (JSON.stringify(fields).length <= 128 * 1024) return
  throw errors.tooLarge('Metadata, rules and the list of references must not exceed 128 KiB in total.')
}

/** If both contracts have a tag, property or rule with the same name, the one in `over` takes precedence. */
export function mergeContracts(under: Contract, over: Contract): Contract {
  return { metadata: mergeMetadata(under.metadata, over.metadata), ruleSet: mergeRuleSets(under.ruleSet, over.ruleSet) }
}

function mergeMetadata(under: Fields | undefined, over: Fields | undefined): Fields | undefined {
  if (under === undefined || over === undefined) return under ?? over
  const both = (name: string): Fields => ({ ...objectIn(under, name), ...objectIn(over, name) })
  const sensitive = [...new Set([under['sensitive'] ?? [], over['sensitive'] ?? []].flat())]
  return withoutEmpty({ tags: both('tags'), properties: both('properties'), sensitive })
}

function mergeRuleSets(under: Fields | undefined, over: Fields | undefined): Fields | undefined {
  if (under === undefined || over === undefined) return under ?? over
  const lists = ruleLists.map((list) => {
    const replaced = new Set(rulesOf(over, list).map((rule) => rule['name']))
    return [
      list,
      [...rulesOf(under, list).filter((rule) => !replaced.has(rule['name'])), ...rulesOf(over, list)]
    ] as const
  })
  return withoutEmpty({ ...under, ...present(over), ...Object.fromEntries(lists) })
}

const withoutEmpty = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => canonicalText(value) !== ''))
