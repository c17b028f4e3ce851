import type { Command } from 'commander'
import { addAcls } from './acls.ts'
import { addBalance } from './balance.ts'
import { addBrokers } from './brokers.ts'
import { addCompletion } from './completion.ts'
import { addConfigs } from './configs.ts'
import { addConnectors } from './connectors.ts'
import { addConsume } from './consume.ts'
import { defaultCommand } from './default-command.ts'
import { addExport } from './export.ts'
import { addGeneratedCommands } from './generated.ts'
import { addGroups } from './groups.ts'
import { addJobs } from './jobs.ts'
import { addLink } from './link.ts'
import { addLog } from './log.ts'
import { addProduce } from './produce.ts'
import { addQueue } from './queue.ts'
import { addQuorum } from './quorum.ts'
import { addRestore } from './restore.ts'
import { addSchemas } from './schemas.ts'
import { family } from './shared.ts'
import { addSql } from './sql.ts'
import { addTopics } from './topics.ts'
import { addTransactions } from './transactions.ts'
import { addUsers } from './users.ts'
import { addWhy } from './why.ts'
import { addDoctor } from './doctor.ts'

/** This loads only the code that `--help` needs. Each command loads its own code when it runs. */
export function addOperatorCommands(program: Command): void {
  addTopics(program)
  addBrokers(program)
  addBalance(program)
  addConfigs(program)
  addAcls(program)
  addGroups(program)
  addUsers(program)
  addQuorum(program)
  addProduce(program)
  addConsume(program)
  addExport(program)
  addSql(program)
  addJobs(program)
  addConnectors(program)
  addSchemas(program)
  addQueue(program)
  addWhy(program)
  addDoctor(program)
  addRestore(program)
  addLink(program)
  // These command groups contain only generated commands. They are declared here so that `gregor --help` does not have
  // to load the operations table.
  family(program, 'tier', 'show the state of tiered storage')
  family(program, 'reassignments', 'start and cancel the reassignment of a partition')
  addTransactions(program)
  addLog(program)
  addCompletion(program)
}

/** Loads the operations table and adds the generated commands, unless `args` selects a hand-written command. */
export async function addCommandsFor(program: Command, args: readonly string[]): Promise<void> {
  const isTopLevel = args[0]?.startsWith('-') ?? true
  if (!isTopLevel && !isHandWritten(program, args)) await addGeneratedCommands(program)
}

function isHandWritten(parent: Command, [word, ...rest]: readonly string[]): boolean {
  const command = parent.commands.find((known) => known.name() === word)
  // A word that is not a subcommand is an argument of the default command, such as the statement of `gregor sql`.
  if (command === undefined) return (defaultCommand(parent)?.registeredArguments.length ?? 0) > 0
  if (word === 'completion') return false
  const isGroup = command.options.length === 0
  if (isGroup) return isHandWritten(command, rest)
  // A command that takes no arguments may have generated subcommands, which its help must list.
  const mayHaveSubcommand = /^(?:[a-z]|-h$|--help$)/.test(rest[0] ?? '')
  return command.registeredArguments.length > 0 || !mayHaveSubcommand
}
