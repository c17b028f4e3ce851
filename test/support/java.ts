import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Program, startProgram } from './program.ts'
import { runOk } from './run.ts'

/*
 * Java programs of our own, from test/interop/java, for what the command-line tools of Apache Kafka do not do.
 * `scripts/install-interop.sh` brings the jars that the pom.xml there names; it takes a JDK (17 or newer) and Maven.
 */

const folder = fileURLToPath(new URL('../../.tmp/java/', import.meta.url))
const sources = fileURLToPath(new URL('../interop/java/', import.meta.url))
const jars = join(folder, 'libs', '*')

/** Of Apache Kafka. Most tests use the first; those of share groups use both. */
export const kafkaVersions = ['4.3', '4.4'] as const
export type KafkaVersion = (typeof kafkaVersions)[number]
/** Has the jars that pom-4.4.xml names. */
export const kafka44Folder = fileURLToPath(new URL('../../.tmp/kafka-4.4', import.meta.url))

/** Where the classes of the present sources are, or will be. */
async function classesFolder(): Promise<string> {
  const hash = createHash('sha256')
  for (const file of await sourceFiles()) hash.update(file).update(await readFile(file))
  return join(folder, `classes-${hash.digest('hex').slice(0, 16)}`)
}

async function sourceFiles(): Promise<string[]> {
  const names = await readdir(sources)
  return names.filter((name) => name.endsWith('.java')).map((name) => join(sources, name))
}

/** Set by `compileJava`. */
let classes = ''

/**
 * Compiles the programs, unless that is done; before the first one is started. Other test files may do the same at the same time: the
 * folder appears whole, and the first one wins.
 */
export async function compileJava(): Promise<void> {
  classes = await classesFolder()
  if (existsSync(classes)) return
  const unfinished = `${classes}.${process.pid}`
  await runOk('javac', ['-cp', jars, '-d', unfinished, ...(await sourceFiles())], { timeoutMs: 120_000 })
  await rename(unfinished, classes).catch(async (error: unknown) => {
    if (!existsSync(classes)) throw error
    await rm(unfinished, { recursive: true })
  })
}

// Small and quick to start: these programs wait most of the time, and several run beside the brokers.
const options = [
  '-Xmx256m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
  // Kafka 4.4 comes with log4j, which would write between the lines of a program.
  '-Dlog4j2.level=off'
]

/** Starts a program by its class. */
export function startJava(main: string, args: readonly string[], version: KafkaVersion = '4.3'): Program {
  const libraries = version === '4.3' ? jars : join(kafka44Folder, 'libs', '*')
  return startProgram('java', [...options, '-cp', `${libraries}:${classes}`, main, ...args])
}
