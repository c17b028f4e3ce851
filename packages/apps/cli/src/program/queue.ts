import { Argument, type Command, InvalidArgumentError, Option } from 'commander'
import type { WorkOptions } from '../commands/queue/work.ts'
import type { ClusterOptions } from '../io/run.ts'
import { compressionOption, withRecordOptions } from './produce.ts'
import {
  clusterAction,
  clusterCommand,
  family,
  onCluster,
  partitionCount,
  replicaCount,
  timeSpan,
  wholeNumber
} from './shared.ts'

/** Timers and group configs are limited to 31 bits. */
const shortSpan = timeSpan({ maxMs: 24 * 86_400_000 })

const topics = (): Argument =>
  new Argument('<topic,..>', 'the topic of the queue, or several comma-separated topics').argParser(topicNames)
const group = (): Option => new Option('-g, --group <group>', 'the share group; default: the name of the topic')
const queueName = (): Argument => new Argument('<group>', 'the share group, which usually has the name of its topic')

export function addQueue(program: Command): void {
  const queue = family(program, 'queue', 'set up work queues, send and process messages, and retry dead letters')
  addSetup(queue)
  addSend(queue)
  addWork(queue)
  addDeadLetters(queue)
  clusterCommand(queue, 'enable', 'enable share groups and dead letters in an upgraded cluster')
    .option('--dry-run', 'only check whether all brokers support share groups and dead letters')
    .action(clusterAction(async () => (await import('../commands/queue/enable.ts')).enable))
}

function addSetup(queue: Command): void {
  const modes = ['none', 'fixed', 'linear', 'exponential']
  const orders = ['none', 'key']
  clusterCommand(queue, 'setup', 'create a queue with retries and dead letters, or change the settings of a queue')
    .addArgument(topics())
    .addOption(group())
    .option('-p, --partitions <count>', 'the number of partitions for a new topic', partitionCount)
    .option('-r, --replication-factor <count>', 'number of replicas of a new topic', replicaCount)
    .option('--tries <count>', 'maximum number of delivery attempts for a message', wholeNumber({ min: 1 }))
    .option(
      '--lock <time>',
      'how long a message stays locked if its worker stops responding, such as 30s or 12h',
      shortSpan
    )
    .option('--backoff <time>', 'backoff before the second attempt', shortSpan)
    .option('--backoff-max <time>', 'maximum backoff between attempts', shortSpan)
    .addOption(
      new Option('--backoff-mode <mode>', 'how the backoff grows; default for a new queue: exponential').choices(modes)
    )
    .addOption(
      new Option(
        '--order <order>',
        'if set to "key", a message waits until earlier messages with the same key are done'
      ).choices(orders)
    )
    .option('--priority <topic,..>', 'the topics to deliver from first, ordered from most to least urgent', topicNames)
    .option('--no-priority', 'give all topics the same priority')
    .option('--dead-letters <topic>', 'the topic for failed messages; default for a new queue: dlq.GROUP')
    .option('--no-dead-letters', 'drop failed messages')
    .option('--dry-run', 'only show what would be done')
    .action(clusterAction(async () => (await import('../commands/queue/setup.ts')).setup))
}

function addSend(queue: Command): void {
  const command = clusterCommand(
    queue,
    'send',
    'send each argument as a message; without arguments, send each line of standard input'
  )
    .argument('<topic>')
    .argument('[message...]')
    .addOption(new Option('--key <key>', 'the key of every message').conflicts('keySeparator'))
  withRecordOptions(command)
    .addOption(compressionOption())
    .option('--delay <time>', 'deliver after this delay, such as 90s or 2h', timeSpan({ minMs: 0 }))
    .addOption(
      new Option('--deliver-at <time>', 'deliver at this time (ISO 8601; UTC if no zone is given)').conflicts('delay')
    )
    .option('--expires-in <time>', 'the time to live of each message, measured from when it is sent', timeSpan())
    .addOption(new Option('--expires-at <time>', 'expire a message at this time').conflicts('expiresIn'))
    .action(clusterAction(async () => (await import('../commands/queue/send.ts')).sendMessages))
}

function addWork(queue: Command): void {
  clusterCommand(
    queue,
    'work',
    "run a command for each message, with the message's value as input; exit status 0 accepts the message, 65 rejects it, and any other status retries it"
  )
    .usage('[options] <topic,..> -- <command...>')
    .addArgument(topics())
    .argument(
      '<command...>',
      'the command to run; its environment contains GREGOR_TOPIC, _PARTITION, _OFFSET, _TRY, _KEY and _HEADERS'
    )
    .addOption(group())
    .option(
      '-j, --concurrency <count>',
      'how many messages are processed at the same time',
      wholeNumber({ min: 1, max: 1000 }),
      1
    )
    .option('--time-limit <time>', 'stop a command that exceeds this time limit, and retry its message', shortSpan)
    .option('-n, --count <count>', 'exit after this many attempts', wholeNumber({ min: 1 }))
    .option('--until-empty', 'exit when all messages are done, including scheduled messages')
    .option('--until-idle <time>', 'exit when no message has arrived for this long', shortSpan)
    .option('-q, --quiet', 'report only messages that are not accepted')
    .action((names: readonly string[], words: readonly string[], options: ClusterOptions & WorkOptions) =>
      onCluster(options, async (session) => {
        const { openProgram } = await import('../io/command-process.ts')
        const program = await openProgram(words, { keepsOutputFree: options.json === true })
        return (await import('../commands/queue/work.ts')).work(session, { topics: names, program }, options)
      })
    )
}

function addDeadLetters(queue: Command): void {
  clusterCommand(queue, 'dead', 'list the dead letters of a queue, with the reason and the error of each message')
    .addArgument(queueName())
    .option('--all', 'include dead letters that were already resent')
    .option(
      '-n, --count <count>',
      'the maximum number of dead letters to list, starting with the oldest in each partition',
      wholeNumber({ min: 1 }),
      100
    )
    .action(clusterAction(async () => (await import('../commands/queue/dead.ts')).listDead))
  clusterCommand(queue, 'redrive', 'show the dead letters that would be resent; add --execute to resend them')
    .addArgument(queueName())
    .argument(
      '[record...]',
      'resend only these messages, using the names that `gregor queue dead` shows, such as mail-0@17'
    )
    .option('-n, --count <count>', 'resend at most this many', wholeNumber({ min: 1 }))
    .option('--execute', 'resend the dead letters')
    .action(clusterAction(async () => (await import('../commands/queue/redrive.ts')).redrive))
}

function topicNames(text: string): readonly string[] {
  const names = text.split(',')
  if (names.includes('')) throw new InvalidArgumentError('Expected comma-separated topic names.')
  return [...new Set(names)]
}
