import { readdirSync } from 'node:fs'
import type { MessageSchema } from '../schema/schema.ts'

/** The files in this directory define all messages. Each file exports one schema. */
const directory = new URL('../schema/messages/', import.meta.url)

const isCode = (name: string): boolean => /(?<!\.d)\.[jt]s$/.test(name)
const modules: readonly Readonly<Record<string, MessageSchema>>[] = await Promise.all(
  readdirSync(directory)
    .filter(isCode)
    .map((name) => import(new URL(name, directory).href))
)
const schemas = modules.flatMap((module) => Object.values(module))

/** Every current API key that clients may send, in key order. Gregor does not use Kafka's broker-to-controller keys. */
export const apiSchemas = schemas
  .filter((schema) => schema.kind === 'api')
  .toSorted((left, right) => left.key - right.key)

/** Headers and record formats. */
export const dataSchemas = schemas.filter((schema) => schema.kind === 'data')
