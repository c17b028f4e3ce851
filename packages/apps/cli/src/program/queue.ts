import { Argument, type Command, InvalidArgumentError, Option } from 'commander'
import type { DeadOptions } from '../commands/queue/dead.ts'
import type { RedriveOptions } from '../commands/queue/redrive.ts'
import type { SendOptions } from '../commands/queue/send.ts'
import type { SetupOptions } from '../commands/queue/setup.ts'
import type { WorkOptions } from '../commands/queue/work.ts'
import type { ClusterOptions } from '../io/run.ts'
import { compressionOption, withRecordOptions } from './produce.ts'
import { clusterCommand, family, onCluster, timeSpan, wholeNumber } from './shared.ts'

/** Timers and the configs of groups have 31 bits. */
const shortSpan = timeSpan({ maxMs: 24 * 86_400_000 })

const topics = (): Argument =>
  new Argument('<topic,..>', 'the topic of the queue, or several with commas between').argParser(topicNames)
const group = (): Option => new Option('-g, --group <group>', 'the share group; default: the name of the topic')
const queueName = (): Argument => new Argument('<group>', 'the share group, which usually has the name of its topic')

export function addQueue(program: Command): void {
  const queue = family(
    program,
    'queue',
    'set up work queues, send jobs, run a command for each, and retry dead letters'
  )
  addSetup(queue)
  addSend(queue)
  addWork(queue)
  addDeadLetters(queue)
  clusterCommand(queue, 'enable', 'turn share groups and dead letters on in a cluster that was upgraded')
    .option('--dry-run', 'only check whether all brokers support them')
    .action((options: ClusterOptions & { readonly dryRun?: true }) =>
      onCluster(options, async (session) => (await import('../commands/queue/enable.ts')).enable(session, options))
    )
}

function addSetup(queue: Command): void {
  clusterCommand(queue, 'setup', 'create a queue with retries and dead letters, or change the settings that are named')
    .addArgument(topics())
    .addOption(group())
    .option('-p, --partitions <count>', 'partitions of a new topic', wholeNumber({ min: 1, max: 1e6 }))
    .option('-r, --replication-factor <count>', 'replicas of a new topic', wholeNumber({ min: 1, max: 1000 }))
    .option('--tries <count>', 'how often a job is delivered before the queue gives up', wholeNumber({ min: 1 }))
    .option('--lock <time>', 'how long a worker that falls silent keeps its job, as in 30s', shortSpan)
    .option('--backoff <time>', 'the pause before the second try', shortSpan)
    .option('--backoff-max <time>', 'the longest pause before a try', shortSpan)
    .addOption(
      new Option('--backoff-mode <mode>', 'how the pause grows; exponential in a new queue').choices([
        'none',
        'fixed',
        'linear',
        'exponential'
      ])
    )
    .addOption(
      new Option('--order <order>', 'key = a job waits until earlier ones of its key are done').choices(['none', 'key'])
    )
    .option('--priority <topic,..>', 'deliver from these topics first, the most urgent one first', topicNames)
    .option('--no-priority', 'treat all topics alike')
    .option('--dead-letters <topic>', 'the topic for jobs that cannot be done; dlq.GROUP in a new queue')
    .option('--no-dead-letters', 'drop such jobs')
    .option('--dry-run', 'only show what would be done')
    .action((names: readonly string[], options: ClusterOptions & SetupOptions) =>
      onCluster(options, async (session) => (await import('../commands/queue/setup.ts')).setup(session, names, options))
    )
}

function addSend(queue: Command): void {
  const command = clusterCommand(queue, 'send', 'send each argument as a job, or else each line of standard input')
    .argument('<topic>')
    .argument('[job...]')
    .addOption(new Option('--key <key>', 'the key of every job').conflicts('keySeparator'))
  withRecordOptions(command)
    .addOption(compressionOption())
    .option('--delay <time>', 'deliver after this time, as in 90s or 2h', timeSpan({ minMs: 0 }))
    .addOption(
      new Option('--deliver-at <time>', 'deliver at this time (ISO 8601; UTC without a zone)').conflicts('delay')
    )
    .option('--expires-in <time>', 'give a job up when this time has passed since it was sent', timeSpan())
    .addOption(new Option('--expires-at <time>', 'give a job up at this time').conflicts('expiresIn'))
    .action((topic: string, jobs: readonly string[], options: ClusterOptions & SendOptions) =>
      onCluster(options, async (session) =>
        (await import('../commands/queue/send.ts')).sendJobs(session, { topic, jobs }, options)
      )
    )
}

function addWork(queue: Command): void {
  clusterCommand(
    queue,
    'work',
    'run a command for each job, with the value as its input; exit status 0 accepts the job, 65 rejects it, any other retries it'
  )
    .usage('[options] <topic,..> -- <command...>')
    .addArgument(topics())
    .argument('<command...>', 'it finds GREGOR_TOPIC, _PARTITION, _OFFSET, _TRY, _KEY and _HEADERS in its environment')
    .addOption(group())
    .option('-j, --concurrency <count>', 'how many jobs run at the same time', wholeNumber({ min: 1, max: 1000 }), 1)
    .option('--time-limit <time>', 'stop a command after this time, and retry its job', shortSpan)
    .option('-n, --count <count>', 'end after this many tries', wholeNumber({ min: 1 }))
    .option('--until-empty', 'end when all jobs are done, including those that wait for their time')
    .option('--until-idle <time>', 'end when no job has come for this time', shortSpan)
    .option('-q, --quiet', 'report only jobs that are not accepted')
    .action((names: readonly string[], words: readonly string[], options: ClusterOptions & WorkOptions) =>
      onCluster(options, async (session) => {
        const { openProgram } = await import('../io/job-process.ts')
        const program = await openProgram(words, { keepsOutputFree: options.json === true })
        return (await import('../commands/queue/work.ts')).work(session, { topics: names, program }, options)
      })
    )
}

function addDeadLetters(queue: Command): void {
  clusterCommand(queue, 'dead', 'list the jobs that a queue has given up, with the reason')
    .addArgument(queueName())
    .option('--all', 'include those that were sent again')
    .option('-n, --count <count>', 'list at most this many, the oldest of each partition', wholeNumber({ min: 1 }), 100)
    .action((name: string, options: ClusterOptions & DeadOptions) =>
      onCluster(options, async (session) =>
        (await import('../commands/queue/dead.ts')).listDead(session, name, options)
      )
    )
  clusterCommand(queue, 'redrive', 'show the dead letters that would be sent again, and send them with --execute')
    .addArgument(queueName())
    .option('-n, --count <count>', 'send at most this many', wholeNumber({ min: 1 }))
    .option('--execute', 'send them')
    .action((name: string, options: ClusterOptions & RedriveOptions) =>
      onCluster(options, async (session) =>
        (await import('../commands/queue/redrive.ts')).redrive(session, name, options)
      )
    )
}

function topicNames(text: string): readonly string[] {
  const names = text.split(',')
  if (names.includes('')) throw new InvalidArgumentError('Expected names of topics with commas between.')
  return [...new Set(names)]
}
