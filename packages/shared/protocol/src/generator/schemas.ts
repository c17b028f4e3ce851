import { readdirSync } from 'node:fs'
import type { MessageSchema } from '../schema/schema.ts'

/** The files in this directory define all messages. Each file exports one schema. */
const directory = new URL('../schema/messages/', import.meta.url)

const isCode = (name: string): boolean => /(?<!\.d)\.[jt]s$/.test(name)
const modules: Readonly<Record<string, MessageSchema>>[] = []
// One at a time, because Jest fails if concurrent imports share a module that has imports of its own.
for (const name of readdirSync(directory).filter(isCode)) modules.push(await import(new URL(name, directory).href))
const schemas = modules.flatMap((module) => Object.values(module))

/** Every current API key that clients may send, in key order. Gregor does not use Kafka's broker-to-controller keys. */
export const apiSchemas = schemas
  .filter((schema) => schema.kind === 'api')
  .toSorted((left, right) => left.key - right.key)

/** Headers and record formats. */
export const dataSchemas = schemas.filter((schema) => schema.kind === 'data')
