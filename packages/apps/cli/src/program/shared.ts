import { type Command, type CommandOptions, InvalidArgumentError, Option } from 'commander'
import { duration, parseConfigAmount, parseSpan, sentence, spanWords } from '@gregor/base/format'
import type { ClusterOptions } from '../io/run.ts'
import type { TerminalSession } from '../terminal-session.ts'
import type { Report } from '../report.ts'

export function clusterCommand(parent: Command, name: string, description: string, kind: CommandOptions = {}): Command {
  const command = parent.command(name, kind).description(description)
  return command
    .addOption(
      new Option('-b, --bootstrap <host:port,..>', 'brokers for the initial connection; same as --bootstrap-server')
        .default('127.0.0.1:9092')
        .env('GREGOR_BOOTSTRAP')
    )
    .addOption(new Option('--bootstrap-server <host:port,..>', "Kafka's name for --bootstrap").hideHelp())
    .on('option:bootstrap-server', (brokers: string) => command.setOptionValueWithSource('bootstrap', brokers, 'cli'))
    .addOption(
      new Option(
        '--timeout <seconds>',
        'timeout for the connection and for each response; accepts a unit, as in 30s or 2min'
      )
        .default(10)
        .argParser(timeoutSeconds)
    )
    .addOption(
      new Option(
        '--command-config <file>',
        'a Kafka client properties file with security.protocol, sasl.jaas.config, ssl.truststore.location …'
      ).env('GREGOR_COMMAND_CONFIG')
    )
    .option('--json', 'print one JSON document')
}

export const adminOption = (): Option =>
  new Option('--admin <host:port>', 'the admin server of a broker; default: the first one that responds').env(
    'GREGOR_ADMIN'
  )

/** Adds a group of commands. The group prints its help if no subcommand is given. */
export const family = (parent: Command, name: string, description: string): Command =>
  parent.command(name).description(description)

export async function onCluster(
  options: ClusterOptions,
  load: (session: TerminalSession) => Promise<Report | void>
): Promise<void> {
  const { runOnCluster } = await import('../io/run.ts')
  process.exitCode = await runOnCluster(options, load)
}

type ClusterCommand = (session: TerminalSession, ...args: never[]) => Promise<Report | void>

/** Returns an action that loads a command and calls it with the session, the arguments and the options. */
export function clusterAction(load: () => Promise<ClusterCommand>): (this: Command) => Promise<void> {
  return function () {
    const options = this.opts<ClusterOptions>()
    const args = [...(this.processedArgs as unknown[]), options] as never[]
    return onCluster(options, async (session) => (await load())(session, ...args))
  }
}

export function wholeNumber({ min = 0, max = Number.MAX_SAFE_INTEGER } = {}): (text: string) => number {
  return (text) => {
    const value = Number(text)
    if (/^-?\d+$/.test(text) && value >= min && value <= max) return value
    const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`
    throw new InvalidArgumentError(`Expected a whole number ${range}.`)
  }
}

export const partitionCount = wholeNumber({ min: 1, max: 1e6 })
export const replicaCount = wholeNumber({ min: 1, max: 1000 })

/** Parses a duration option, such as `30s`, into milliseconds. */
export function timeSpan({ minMs = 1, maxMs = Number.MAX_SAFE_INTEGER } = {}): (text: string) => number {
  return (text) => {
    const ms = parseSpan(text)
    if (ms === undefined) throw new InvalidArgumentError(`Expected ${spanWords}.`)
    if (ms < minMs) throw new InvalidArgumentError(`Expected at least ${duration(minMs)}.`)
    if (ms > maxMs) throw new InvalidArgumentError(`Expected at most ${duration(maxMs)}.`)
    return ms
  }
}

const timeoutSeconds = (text: string): number =>
  /[a-z]$/i.test(text)
    ? timeSpan({ minMs: 1000, maxMs: 3_600_000 })(text) / 1000
    : wholeNumber({ min: 1, max: 3600 })(text)

export const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value]

type Pair = readonly [key: string, value: string]

/** Parses `key=value`; the value may be empty and may contain equals signs. */
function pairOf(text: string): Pair {
  const equals = text.indexOf('=')
  if (equals < 1) throw new InvalidArgumentError('Expected key=value.')
  return [text.slice(0, equals), text.slice(equals + 1)]
}

export function collectPair(text: string, before: Readonly<Record<string, string>> = {}): Record<string, string> {
  const [key, value] = pairOf(text)
  return { ...before, [key]: value }
}

/** Like `collectPair`, but converts durations and sizes, as in `retention.ms=7d`, to plain numbers. */
export function collectConfig(text: string, before: Readonly<Record<string, string>> = {}): Record<string, string> {
  const [key, typed] = pairOf(text)
  const amount = parseConfigAmount(key, typed)
  if ('problem' in amount) throw new InvalidArgumentError(sentence(amount.problem))
  return { ...before, [key]: amount.value }
}

export const collectHeader = (text: string, before: readonly Pair[] = []): readonly Pair[] => [...before, pairOf(text)]

/** Replaces `\t` with a tab, because a literal tab is hard to type in a shell. */
export const unescaped = (text: string): string => text.replaceAll(String.raw`\t`, '\t')
