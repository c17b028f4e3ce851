import { type SchemaType, schemaTypes } from '@gregor/data'
import { schemaGuid } from '@gregor/schemas'
import { type Contract, metadataIn, requireKnownRuleKeys, requireSmall, ruleSetIn } from './contract.ts'
import { errors } from './errors.ts'
import { type Fields, integerIn, objectsIn, required, textIn } from './fields.ts'

export interface Reference {
  readonly name: string
  readonly subject: string
  /** -1 means the latest version. */
  readonly version: number
}

export interface Content extends Contract {
  readonly schemaType: SchemaType
  readonly schema: string
  readonly references: readonly Reference[]
}

export interface Version extends Content {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly guid: string
  /** A soft-deleted version is omitted from lists, but can still be fetched by id. */
  readonly deleted: boolean
  readonly timestamp?: number | undefined
}

export interface Draft extends Content {
  readonly id?: number | undefined
  /** -1 means the next version. If the latest version has an identical schema, that version is reused instead. */
  readonly version?: number | undefined
}

export type VersionName = number | 'latest'

const SCHEMA_BYTES_MAX = 1024 * 1024

export function readContent(fields: Fields): Content {
  const named = textIn(fields, 'schemaType') || 'AVRO'
  const schemaType = schemaTypes.find((type) => type === named)
  if (schemaType === undefined) throw errors.invalidSchema(`schemaType must be one of ${schemaTypes.join(', ')}.`)
  return {
    schemaType,
    schema: textIn(fields, 'schema') ?? '',
    references: (objectsIn(fields, 'references') ?? []).map(readReference),
    metadata: metadataIn(fields, 'metadata'),
    ruleSet: ruleSetIn(fields, 'ruleSet')
  }
}

const readReference = (fields: Fields): Reference => ({
  name: required(textIn, fields, 'name'),
  subject: required(textIn, fields, 'subject'),
  version: required(integerIn, fields, 'version')
})

export function readDraft(fields: Fields): Draft {
  if (typeof (fields['schema'] ?? '') !== 'string') {
    throw errors.invalidSchema(
      'the field "schema" must be a string. Put the text of the schema in quotes, as JSON.stringify does.'
    )
  }
  const content = readContent(fields)
  if (Buffer.byteLength(content.schema) > SCHEMA_BYTES_MAX) {
    throw errors.tooLarge('The schema is larger than 1 MiB. Split it into schemas that refer to each other.')
  }
  requireSmall({ ...content, schema: undefined })
  requireKnownRuleKeys(content.ruleSet)
  // Some clients send id -1 and version 0 to mean "not set".
  const id = integerIn(fields, 'id') ?? -1
  const version = integerIn(fields, 'version') ?? 0
  if (version < -1) throw errors.invalidVersion(String(version))
  return { ...content, id: id < 0 ? undefined : id, version: version === 0 ? undefined : version }
}

/** Returns the fields that records and responses have in common. Omits fields that have their default value. */
export function contentFields({ schemaType, references, metadata, ruleSet, schema }: Content): Fields {
  return {
    schemaType: schemaType === 'AVRO' ? undefined : schemaType,
    references: references.length === 0 ? undefined : references,
    metadata,
    ruleSet,
    schema
  }
}

export const guidOf = (content: Content): string => schemaGuid({ ...content, text: content.schema })

export const isLive = ({ deleted }: Version): boolean => !deleted
