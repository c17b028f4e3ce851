import { type Command, InvalidArgumentError } from 'commander'
import { parseConfigAmount, sentence } from '@gregor/base/format'
import { adminOption, clusterAction, clusterCommand, family, timeSpan } from './shared.ts'

const changes = () => import('../commands/link/change.ts')
const sides = () => import('../commands/link/change-sides.ts')

const linkAction: typeof clusterAction = (load) =>
  clusterAction(async () => (await import('../commands/link/refusal.ts')).explainingRefusals(await load()))

export function addLink(program: Command): void {
  const link = family(
    program,
    'link',
    'copy topics from another cluster while preserving offsets, and switch between the clusters'
  )
  const change = (name: string, description: string): Command =>
    clusterCommand(link, name, description)
      .argument('<name>', 'the name of the link')
      .option('--dry-run', 'perform the checks and show the result, but change nothing')
      .addOption(adminOption())
  const byTopic = (name: string, description: string): Command =>
    change(name, description)
      .argument('[topic...]', 'topic names, with * as a wildcard; default: all')
      .option('--exclude <topic,..>', 'topics to leave out', names)

  withSource(byTopic('create', 'start to copy topics from a source cluster into this cluster'), true)
    .option('--groups <group,..>', 'the groups whose offsets are copied; use * as a wildcard; default: all', names)
    .option('--no-groups', 'copy no group offsets')
    .option('--no-acls', 'copy no ACLs')
    .option('--schemas <topic|none|url>', "mirror _schemas, copy no schemas, or poll the source's registry at this URL")
    .option('--keep-records', 'keep records that the source has deleted, as in an archive')
    .option(
      '--forward',
      'forward writes to the source instead of rejecting them, so that producers can move one by one'
    )
    .action(linkAction(async () => (await changes()).create))
  change('alter', "change a link's addresses, credentials, rate or patterns; nothing is copied again")
    .argument('[topic...]', 'the topics to copy from now on, with * as a wildcard')
    .option('--exclude <topic,..>', 'the topics to leave out from now on', names)
    .option('--no-exclude', 'leave out no topics')
    .option('--groups <group,..>', 'the groups whose offsets are copied from now on', names)
    .option('--no-groups', 'copy no group offsets')
    .option('--source <host:port,..>', "the new addresses of the source's brokers", names)
    .option('--client <name>', "the entry in the brokers' gregor.link.clients config to connect with")
    .option('--no-client', 'connect without TLS and SASL')
    .option('--rate <bytes>', 'the maximum number of bytes that each broker copies per second, as in 50MiB', byteRate)
    .option('--no-rate', 'remove the limit')
    .action(linkAction(async () => (await changes()).alter))
  clusterCommand(
    link,
    'status',
    'show the recovery point and any problems for each link; exit with 1 if there is a problem'
  )
    .argument('[name]', 'show only this link, and list its topics')
    .addOption(adminOption())
    .action(linkAction(async () => (await import('../commands/link/status.ts')).status))
  clusterCommand(link, 'verify', 'compare records and state with the source; exit with 1 unless you can change sides')
    .argument('<name>', 'the name of the link')
    .argument('[topic...]', 'topic names, with * as a wildcard; default: all')
    .option('--exclude <topic,..>', 'topics to leave out', names)
    .option('--rate <bytes>', "the bytes to read per second from each cluster; default: the link's rate", byteRate)
    .addOption(adminOption())
    .action(linkAction(async () => (await import('../commands/link/verify.ts')).verify))
  byTopic('pause', 'stop copying for now').action(linkAction(async () => (await changes()).pause))
  byTopic('resume', 'continue copying').action(linkAction(async () => (await changes()).resume))
  byTopic('promote', 'make mirrors writable once the producers at the source have stopped; no records are lost')
    .option('--fence', 'before promoting, add ACLs at the source that deny writes to the topics')
    .option('--accept <code,..|all>', 'promote despite these differences, which `link verify` lists', names)
    .option(
      '--wait <time>',
      'how long to wait for the link to catch up and for open transactions to end; default: 30s',
      timeSpan({ maxMs: 480_000 })
    )
    .action(linkAction(async () => (await sides()).promote))
  byTopic('failover', 'make mirrors writable when the source is unavailable; records that were not yet copied are lost')
    .option('--yes', 'do not ask if the source still answers, or if more than a minute of records is removed')
    .option('--allow-torn', 'remove no records, and list the transactions that are torn as a result')
    .action(
      linkAction(async () => {
        const [{ failover }, { confirm }] = await Promise.all([sides(), import('../io/confirm.ts')])
        return failover.bind(undefined, confirm)
      })
    )
  withSource(
    byTopic('reverse', 'make the old source a mirror of the cluster that took over; run it against the old source'),
    false
  ).action(linkAction(async () => (await sides()).reverse))
  change('acknowledge', "remove a link's incidents, and the records found at the old source, from its status").action(
    linkAction(async () => (await changes()).acknowledge)
  )
  change('delete', 'delete a link that has no read-only mirrors; all topics are kept').action(
    linkAction(async () => (await changes()).remove)
  )
}

function withSource(command: Command, isRequired: boolean): Command {
  const source = command.createOption('--source <host:port,..>', 'the brokers of the cluster to copy from')
  return command
    .addOption(source.argParser(names).makeOptionMandatory(isRequired))
    .option(
      '--client <name>',
      "the entry in the brokers' gregor.link.clients config that holds the source's TLS and SASL settings"
    )
    .option(
      '--rate <bytes>',
      'the maximum number of bytes that each broker copies per second, as in 50MiB; default: no limit',
      byteRate
    )
}

function names(text: string, before: readonly string[] | boolean = []): string[] {
  const items = text.split(',').map((item) => item.trim())
  if (items.includes('')) throw new InvalidArgumentError('Expected a comma-separated list without empty items.')
  return [...(typeof before === 'boolean' ? [] : before), ...items]
}

function byteRate(text: string): number {
  const amount = parseConfigAmount('link.bytes.per.second', text)
  if ('problem' in amount) throw new InvalidArgumentError(sentence(amount.problem))
  if (/^[1-9]\d{0,14}$/.test(amount.value)) return Number(amount.value)
  throw new InvalidArgumentError('Expected a positive size, as in 50MiB.')
}
