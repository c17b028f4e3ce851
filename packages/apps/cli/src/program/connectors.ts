import { Argument, type Command, InvalidArgumentError, Option } from 'commander'
import { adminOption, clusterAction, clusterCommand, collect, family, timeSpan } from './shared.ts'

const read = () => import('../commands/connectors/read.ts')
const configure = () => import('../commands/connectors/configure.ts')
const lifecycle = () => import('../commands/connectors/lifecycle.ts')
const offsets = () => import('../commands/connectors/offsets.ts')

const stateChanges = {
  pause: 'pause a connector, and wait until it no longer reads or writes',
  resume: 'start a paused or stopped connector, and wait until it runs or fails',
  stop: 'stop a connector, so that its offsets can be changed',
  restart: 'restart a connector immediately in a new process, and wait until it runs or fails'
} as const

export function addConnectors(program: Command): void {
  const connectors = family(program, 'connectors', 'connect topics to databases, files, buckets and webhooks')
  command(connectors, 'list', 'list the connectors with their states and lag').action(
    clusterAction(async () => (await read()).list)
  )
  ofOne(connectors, 'describe', "show a connector's state, tasks, last error, topics and config").action(
    clusterAction(async () => (await read()).describe)
  )
  command(connectors, 'plugins', 'list the available connector classes, or the config keys of one class')
    .argument('[class]', 'a value of connector.class')
    .action(clusterAction(async () => (await read()).plugins))
  withConfig(
    command(connectors, 'validate', 'check a config and its connection; exit with code 1 if it has errors')
  ).action(clusterAction(async () => (await configure()).validate))
  withConfig(command(connectors, 'create', 'create a connector, and wait until it runs or fails'))
    .option('--stopped', 'do not start the connector, so that its offsets can be set first')
    .addOption(waitOption())
    .action(clusterAction(async () => (await configure()).create))
  withConfig(
    command(connectors, 'update', "change some of a connector's keys, or replace its whole config with --file")
  )
    .addOption(
      new Option('--unset <key>', 'remove this key; may be given several times').argParser(collect).conflicts('file')
    )
    .addOption(waitOption())
    .action(clusterAction(async () => (await configure()).update))
  for (const [name, description] of Object.entries(stateChanges)) {
    ofOne(connectors, name, description)
      .addOption(waitOption())
      .action(clusterAction(async () => (await lifecycle()).stateChanges[name as keyof typeof stateChanges]))
  }
  ofOne(connectors, 'snapshot', 'make a Postgres source read tables again, while its changes go on')
    .argument('[tables...]', 'SCHEMA.TABLE; default: all tables, which also replaces a lost replication slot')
    .action(clusterAction(async () => (await import('../commands/connectors/snapshot.ts')).snapshot))
  ofOne(connectors, 'forget', 'make a Postgres source no longer list tables that were dropped or renamed')
    .argument('[tables...]', 'SCHEMA.TABLE; default: all tables that are gone')
    .action(clusterAction(async () => (await import('../commands/connectors/snapshot.ts')).forget))
  ofOne(
    connectors,
    'verify',
    'compare the tables of a Postgres source with their copies; exit with code 1 unless they are equal or repaired'
  )
    .option('--repair', 'read the tables that differ again, and compare them once more')
    .action(clusterAction(async () => (await import('../commands/connectors/verify.ts')).verify))
  ofOne(connectors, 'delete', 'delete a connector, but keep its offsets and the data that it has written')
    .option('--drop-slot', "also drop a Postgres source's replication slot, and delete its offsets")
    .addOption(new Option('--keep-slot', 'keep the slot without asking').conflicts('dropSlot'))
    .action(
      clusterAction(async () => {
        const [{ remove }, { confirm }] = await Promise.all([lifecycle(), import('../io/confirm.ts')])
        return remove.bind(undefined, confirm)
      })
    )
  addOffsets(family(connectors, 'offsets', "show, set and reset a connector's offsets"))
}

function addOffsets(parent: Command): void {
  ofOne(parent, 'show', 'show the committed offsets').action(clusterAction(async () => (await offsets()).show))
  ofOne(parent, 'set', 'change offsets of a stopped connector')
    .argument('[offsets...]', 'for a sink: TOPIC:PARTITION=OFFSET, the next record to read')
    .option('--file <file>', 'a file with offsets in the format of `offsets show --json`, or - for standard input')
    .action(clusterAction(async () => (await offsets()).set))
  ofOne(parent, 'reset', 'delete all offsets of a stopped connector, so that it starts from the beginning').action(
    clusterAction(async () => (await offsets()).reset)
  )
}

const command = (parent: Command, name: string, description: string): Command =>
  clusterCommand(parent, name, description).addOption(adminOption())

/**
 * Rejects an empty name (for example, from an unset shell variable), which would refer to the list of all connectors.
 */
const ofOne = (parent: Command, name: string, description: string): Command =>
  command(parent, name, description).addArgument(
    new Argument('<name>', 'the name of the connector').argParser((text) => {
      if (text.trim() === '') throw new InvalidArgumentError('Expected the name of a connector.')
      return text
    })
  )

const withConfig = (parent: Command): Command =>
  parent
    .argument('[name]', "the name of the connector; default: the config's name")
    .argument('[settings...]', 'key=value; these override the file')
    .option('--file <file>', 'a config as JSON or in the properties format, or - for standard input')

const waitOption = (): Option =>
  new Option('--wait <duration>', 'how long to wait for the new state; 0s does not wait')
    .default(60_000, '60s')
    .argParser(timeSpan({ minMs: 0 }))
