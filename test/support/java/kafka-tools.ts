import { fileURLToPath } from 'node:url'
import { stripVTControlCharacters } from 'node:util'
import { afterAll } from '@jest/globals'
import { jvmOptions, kafka44Directory, type KafkaVersion } from './java.ts'
import { type Program, startProgram } from '../program.ts'
import type { RunResult } from '../run.ts'
import { until } from '../until.ts'

/**
 * The launcher for Apache Kafka's tools. This is GREGOR_KAFKA_SH if set, or else the script in a directory next to the
 * repository.
 */
export const kafkaScript =
  process.env['GREGOR_KAFKA_SH'] ?? fileURLToPath(new URL('../../../../shared/kafka/kafka.sh', import.meta.url))
const tools = fileURLToPath(new URL('../../interop/java/Tools.java', import.meta.url))

/** The tools in a test file share one JVM per Kafka version. Each JVM starts on first use. */
const jvms: Partial<Record<KafkaVersion, { readonly running: Program; asked: number }>> = {}
afterAll(() => Promise.all(Object.values(jvms).map(({ running }) => running.kill())))

/** Returns the command and arguments that run a main class with the jars of the given Kafka version. */
export function kafkaCommand(version: KafkaVersion, args: readonly string[]): [string, string[]] {
  const home = version === '4.3' ? [] : [`KAFKA_HOME=${kafka44Directory}`]
  return ['env', [...home, kafkaScript, 'run', ...jvmOptions, ...args]]
}

/** Runs an Apache Kafka command-line tool by class name, with `input` as its standard input. */
export async function tryKafkaTool(
  tool: string,
  args: readonly string[],
  { input = '', version = '4.3' }: { readonly input?: string; readonly version?: KafkaVersion } = {}
): Promise<RunResult> {
  const jvm = (jvms[version] ??= { running: startProgram(...kafkaCommand(version, [tools])), asked: 0 })
  const { running } = jvm
  const turn = jvm.asked++
  running.tell([input, tool, ...args].map((text) => Buffer.from(text).toString('base64')).join(' '))
  const response = await until(`${tool} ends`, () => running.lines[turn] ?? !running.running, 120_000).catch(() => true)
  if (typeof response !== 'string') {
    // A hung tool would block all later tools in this JVM.
    await running.kill()
    throw new Error(`${tool} ${args.join(' ')} did not end:\n${running.errors.join('\n')}`)
  }
  // If the launcher first has to download Kafka, Maven prints color codes before the first response.
  const [code, stdout, stderr] = stripVTControlCharacters(response).split(' ')
  const decode = (text = ''): string => Buffer.from(text, 'base64').toString()
  return { code: Number(code), stdout: decode(stdout), stderr: decode(stderr) }
}

/** Like `tryKafkaTool`, but rejects if the tool fails. The error contains the tool's output. */
export async function runKafkaTool(tool: string, args: readonly string[], input = ''): Promise<RunResult> {
  const result = await tryKafkaTool(tool, args, { input })
  if (result.code === 0) return result
  throw new Error(`${tool} ${args.join(' ')} ended with ${result.code}:\n${result.stdout}${result.stderr}`)
}

export interface ToolResponse {
  readonly code: string
  readonly output: string
}

/** Runs several tools in sequence. In a command, @ is replaced by --bootstrap-server and the cluster's address. */
export async function runKafkaTools(
  bootstrap: string,
  commands: readonly string[]
): Promise<{ readonly answers: readonly ToolResponse[]; readonly said: string }> {
  const answers: ToolResponse[] = []
  for (const command of commands) {
    const words = command.replace('@', '--bootstrap-server $BOOTSTRAP').replace('$BOOTSTRAP', bootstrap)
    const [tool, ...args] = words.split(' ')
    const { code, stdout, stderr } = await tryKafkaTool(tool!, args)
    answers.push({ code: String(code), output: `${stdout}${stderr}`.trim() })
  }
  return { answers, said: answers.map(({ output }) => output).join('\n') }
}
