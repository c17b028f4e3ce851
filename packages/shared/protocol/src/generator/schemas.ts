import { readdirSync } from 'node:fs'
import type { MessageSchema } from '../schema/schema.ts'

/** The files of this folder are the list of all messages: each exports one schema. */
const directory = new URL('../schema/messages/', import.meta.url)

const isCode = (name: string): boolean => /(?<!\.d)\.[jt]s$/.test(name)
const modules: readonly Readonly<Record<string, MessageSchema>>[] = await Promise.all(
  readdirSync(directory)
    .filter(isCode)
    .map((name) => import(new URL(name, directory).href))
)
const schemas = modules.flatMap((module) => Object.values(module))

/** Every live API key that clients may send, in order of the keys. Kafka's own broker-to-controller keys are not ours. */
export const apiSchemas = schemas
  .filter((schema) => schema.kind === 'api')
  .toSorted((left, right) => left.key - right.key)

/** Headers and record formats. */
export const dataSchemas = schemas.filter((schema) => schema.kind === 'data')
