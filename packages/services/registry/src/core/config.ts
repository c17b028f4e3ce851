import { compatibilityLevels, type CompatibilityPolicy } from '@gregor/schemas'
import { metadataIn, ruleSetIn } from './contract.ts'
import { errors } from './errors.ts'
import { type Fields, flagIn, present, textIn } from './fields.ts'

const policies: readonly CompatibilityPolicy[] = ['STRICT', 'LENIENT']
const modes = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT', 'FORWARD'] as const
export type Mode = (typeof modes)[number]

export type Config = Readonly<ReturnType<typeof readConfig>>

export function readConfig(fields: Fields) {
  // Requests call this field `compatibility`, while records and responses call it `compatibilityLevel`.
  const level = textIn(fields, 'compatibility') ?? textIn(fields, 'compatibilityLevel')
  return present({
    alias: textIn(fields, 'alias'),
    normalize: flagIn(fields, 'normalize'),
    validateFields: flagIn(fields, 'validateFields'),
    validateRules: flagIn(fields, 'validateRules'),
    validateNewSchemas: flagIn(fields, 'validateNewSchemas'),
    compatibilityLevel: oneOf(compatibilityLevels, level, errors.invalidLevel),
    compatibilityPolicy: oneOf(policies, textIn(fields, 'compatibilityPolicy'), errors.invalidPolicy),
    compatibilityGroup: textIn(fields, 'compatibilityGroup'),
    defaultMetadata: metadataIn(fields, 'defaultMetadata'),
    overrideMetadata: metadataIn(fields, 'overrideMetadata'),
    defaultRuleSet: ruleSetIn(fields, 'defaultRuleSet'),
    overrideRuleSet: ruleSetIn(fields, 'overrideRuleSet')
  })
}

export function readMode(fields: Fields): Mode {
  return oneOf(modes, textIn(fields, 'mode') ?? '', () => errors.invalidMode(`Use one of ${modes.join(', ')}.`))!
}

/** In these modes, ids and versions come from the caller. */
export const isImport = (mode: Mode): boolean => mode === 'IMPORT' || mode === 'FORWARD'

function oneOf<Word extends string>(
  words: readonly Word[],
  text: string | undefined,
  error: () => Error
): Word | undefined {
  const word = words.find((candidate) => candidate === text?.toUpperCase())
  if (word === undefined && text !== undefined) throw error()
  return word
}
