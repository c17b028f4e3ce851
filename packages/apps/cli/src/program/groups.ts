import type { Command } from 'commander'
import type { ClusterOptions } from '../io/run.ts'
import { adminOption, clusterAction, clusterCommand, collect, family, onCluster, wholeNumber } from './shared.ts'

export function addGroups(program: Command): void {
  const groups = family(
    program,
    'groups',
    'list, describe and delete consumer, share and streams groups, and reset their offsets'
  )
  clusterCommand(groups, 'list', 'list the groups of all coordinators, with their lag').action(
    clusterAction(async () => (await import('../commands/groups/list.ts')).list)
  )
  clusterCommand(
    groups,
    'describe',
    'show the members, their partitions, and the lag (both as a record count and as a time)'
  )
    .argument('<group...>')
    .option('--history', "show which members joined and left recently, and why (needs a broker's admin port)")
    .addOption(adminOption())
    .action((ids: readonly string[], options: ClusterOptions & { readonly history?: boolean }) =>
      onCluster(options, async (session) =>
        options.history === true
          ? (await import('../commands/groups/history.ts')).history(session, ids)
          : (await import('../commands/groups/describe.ts')).describe(session, ids)
      )
    )
  clusterCommand(groups, 'delete', 'delete groups that have no members, together with their offsets')
    .argument('<group...>')
    .action(clusterAction(async () => (await import('../commands/groups/delete.ts')).deleteAll))
  clusterCommand(groups, 'delete-offsets', "delete a group's offsets in topics that it no longer subscribes to")
    .argument('<group>')
    .requiredOption(
      '-t, --topic <topic[:0,1,..]>',
      'a topic, or some of its partitions; may be given several times',
      collect
    )
    .action(clusterAction(async () => (await import('../commands/groups/delete-offsets.ts')).deleteOffsetsOf))
  clusterCommand(
    groups,
    'reset-offsets',
    'compute new offsets for a group that has no members, and commit them with --execute'
  )
    .argument('<group>')
    .option('-t, --topic <topic[:0,1,..]>', 'a topic, or some of its partitions; may be given several times', collect)
    .option('--all-topics', 'all partitions of the topics in which the group has an offset')
    .option('--to-earliest', 'reset to the first available record')
    .option('--to-latest', 'reset to the end of the log')
    .option('--to-offset <offset>', 'reset to this offset, or to the nearest available one', wholeNumber())
    .option(
      '--to-datetime <time>',
      'reset to the first record at or after this time (ISO 8601, UTC by default, or an age such as -1h)'
    )
    .option(
      '--shift-by <count>',
      'move forward by this many offsets, or back if negative',
      wholeNumber({ min: -Number.MAX_SAFE_INTEGER })
    )
    .option(
      '--from-group <group>',
      'copy the offsets of another group; with --all-topics, copy its offsets for every topic'
    )
    .option('--share', 'if the group does not exist, create it as a share group')
    .option('--execute', 'commit the new offsets')
    .action(clusterAction(async () => (await import('../commands/groups/reset-offsets.ts')).reset))
}
