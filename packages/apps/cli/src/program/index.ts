import type { Command } from 'commander'
import { addAcls } from './acls.ts'
import { addBalance } from './balance.ts'
import { addBrokers } from './brokers.ts'
import { addCompletion } from './completion.ts'
import { addConfigs } from './configs.ts'
import { addConsume } from './consume.ts'
import { addExport } from './export.ts'
import { addGroups } from './groups.ts'
import { addLog } from './log.ts'
import { addProduce } from './produce.ts'
import { addQueue } from './queue.ts'
import { addQuorum } from './quorum.ts'
import { addRestore } from './restore.ts'
import { addTopics } from './topics.ts'
import { addUsers } from './users.ts'
import { addWhy } from './why.ts'
import { addDoctor } from './doctor.ts'

/**
 * Adds the commands that work on a cluster. Only what `--help` needs is loaded now; each command loads its code when it runs.
 */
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
  addQueue(program)
  addWhy(program)
  addDoctor(program)
  addRestore(program)
  addLog(program)
  addCompletion(program)
}
