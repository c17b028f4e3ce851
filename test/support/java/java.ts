import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Program, startProgram } from '../program.ts'
import { runOk } from '../run.ts'

/*
 * The Java programs in test/interop/java cover cases that Apache Kafka's command-line tools cannot test.
 * `scripts/install/interop.sh` downloads the jars that are listed in the programs' pom.xml. The script needs Maven and
 * JDK 17 or newer.
 */

const directory = fileURLToPath(new URL('../../../.tmp/java/', import.meta.url))
const sources = fileURLToPath(new URL('../../interop/java/', import.meta.url))
const jars = join(directory, 'libs', '*')

/** The Apache Kafka versions under test. The share group tests use both. Most other tests use only the first. */
export const kafkaVersions = ['4.3', '4.4'] as const
export type KafkaVersion = (typeof kafkaVersions)[number]
/** Contains the jars listed in pom-4.4.xml. */
export const kafka44Directory = fileURLToPath(new URL('../../../.tmp/kafka-4.4', import.meta.url))

/** Returns the class directory for the current sources. The directory may not exist yet. */
async function classesDirectory(): Promise<string> {
  const hash = createHash('sha256')
  for (const file of await sourceFiles()) hash.update(file).update(await readFile(file))
  return join(directory, `classes-${hash.digest('hex').slice(0, 16)}`)
}

async function sourceFiles(): Promise<string[]> {
  const names = await readdir(sources)
  return names.filter((name) => name.endsWith('.java')).map((name) => join(sources, name))
}

/** Set by `compileJava`. */
let classes = ''

/**
 * Compiles the programs if necessary. Call this before starting a program. Concurrent calls from different test files
 * are safe, because the first build to finish creates the class directory atomically.
 */
export async function compileJava(): Promise<void> {
  classes = await classesDirectory()
  if (existsSync(classes)) return
  const unfinished = `${classes}.${process.pid}`
  const args = [...jvmOptions.map((option) => `-J${option}`), '-cp', jars, '-d', unfinished, ...(await sourceFiles())]
  await runOk('javac', args, { timeoutMs: 120_000 })
  await rename(unfinished, classes).catch(async (error: unknown) => {
    if (!existsSync(classes)) throw error
    await rm(unfinished, { recursive: true })
  })
}

/** These options reduce the work of class loading, JIT and GC, because most programs are short-lived. */
export const jvmOptions = [
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-XX:+UnlockDiagnosticVMOptions',
  '-XX:-BytecodeVerificationRemote'
]

// The programs are mostly idle, and several of them run alongside the brokers.
const options = [
  '-Xmx256m',
  ...jvmOptions,
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=error',
  // Kafka 4.4 includes log4j. Turn it off so that its messages do not mix with the program's output.
  '-Dlog4j2.level=off'
]

/** Starts a program, given its main class. */
export function startJava(main: string, args: readonly string[], version: KafkaVersion = '4.3'): Program {
  return startWith(version === '4.3' ? jars : join(kafka44Directory, 'libs', '*'), main, args)
}

export const streamsVersions = ['4.2', '4.3', '4.4'] as const
export type StreamsVersion = (typeof streamsVersions)[number]

/** Starts a program with the given version of Kafka Streams. */
export function startStreamsJava(main: string, args: readonly string[], version: StreamsVersion): Program {
  return startWith(version === '4.3' ? jars : join(directory, '..', `streams-${version}`, 'libs', '*'), main, args)
}

const startWith = (libraries: string, main: string, args: readonly string[]): Program =>
  startProgram('java', [...options, '-cp', `${libraries}:${classes}`, main, ...args])
