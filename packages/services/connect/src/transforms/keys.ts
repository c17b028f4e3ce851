import type { Config, ConfigKey, Plugin, Problem } from '../kit/index.ts'
import { type Family, type Member, membersOf, predicateFamily, transformFamily } from './catalog.ts'

const families: readonly Family<unknown>[] = [transformFamily, predicateFamily]

const listKeys: readonly ConfigKey[] = [
  {
    name: 'transforms',
    type: 'LIST',
    group: 'Transforms',
    doc: 'Aliases of the transforms, in the order in which they apply.'
  },
  { name: 'predicates', type: 'LIST', group: 'Transforms', doc: 'Aliases of the predicates that the transforms use.' }
]

/** Returns the `transforms` and `predicates` keys, plus the config keys of each listed transform and predicate. */
export function transformKeys(given: ReadonlyMap<string, string>): ConfigKey[] {
  const members = families.flatMap((family) => membersOf(family, given))
  return [
    ...listKeys,
    ...members.flatMap(({ prefix, keys }) => keys.map((key) => ({ ...key, name: prefix + key.name })))
  ]
}

export function checkTransforms(plugin: Plugin, config: Config): Problem[] {
  return families.flatMap((family) => {
    const members = membersOf(family, config.given)
    if (new Set(members.map(({ alias }) => alias)).size < members.length)
      return [{ key: family.listKey, message: 'An alias is listed twice.' }]
    return members.flatMap((member) =>
      [...checkMember(family, member, plugin), ...checkPredicateUse(member.config, config.list('predicates'))].map(
        (problem) => ({ ...problem, key: member.prefix + problem.key })
      )
    )
  })
}

function checkMember(
  family: Family<unknown>,
  { definition, keys, config }: Member<unknown>,
  plugin: Plugin
): Problem[] {
  // Missing keys are reported by the general config check.
  if (keys.some(({ name, isRequired }) => isRequired && !config.given.has(name))) return []
  if (definition !== undefined) return definition.check?.(config, plugin) ?? []
  const names = family.definitions.map(({ className }) => className.split('.').at(-1)).join(', ')
  const message = `${config.string('type')} is not one of the built-in ${family.listKey}: ${names}. Change the records with a SQL query instead, or run this connector on Kafka Connect.`
  return [{ key: 'type', message }]
}

function checkPredicateUse(config: Config, aliases: readonly string[]): Problem[] {
  const alias = config.optional('predicate')
  if (!alias) return config.boolean('negate') ? [{ key: 'negate', message: 'There is no predicate to negate.' }] : []
  return aliases.includes(alias) ? [] : [{ key: 'predicate', message: `Add the alias ${alias} to the key predicates.` }]
}
