import type { Command } from 'commander'
import { adminOption, clusterAction, clusterCommand, family } from './shared.ts'

const commands = () => import('../commands/jobs.ts')

const ofOneJob = {
  describe: "show a job's state, last error, lag and definition",
  pause: 'stop a job, and wait until it can no longer write',
  resume: 'resume a paused job from where it stopped',
  restart: 'restart a job immediately in a new process, continuing from where it stopped',
  delete: 'delete a job with its state and offsets, but keep the topics that it has written'
} as const

export function addJobs(program: Command): void {
  const jobs = family(program, 'jobs', 'list, pause, resume and delete jobs, such as continuous queries')
  clusterCommand(jobs, 'list', 'list the jobs with their states')
    .addOption(adminOption())
    .action(clusterAction(async () => (await commands()).jobCommands.list))
  for (const [name, description] of Object.entries(ofOneJob)) {
    clusterCommand(jobs, name, description)
      .argument('<job>', 'the name of the job')
      .addOption(adminOption())
      .action(clusterAction(async () => (await commands()).jobCommands[name as keyof typeof ofOneJob]))
  }
}
