import type { Command } from 'commander'
import { family } from './shared.ts'

export function addLog(program: Command): void {
  const log = family(program, 'log', 'inspect the files of a partition')
  log
    .command('dump')
    .description('print a segment (.log), an index (.index, .timeindex, .txnindex) or a producer snapshot')
    .argument('<file>')
    .option('-r, --records', 'include the records of a segment')
    .option('--json', 'print one JSON document')
    .action(async (file: string, options: { readonly records?: true; readonly json?: true }) => {
      const { run, openFile } = await import('../io/run-on-file.ts')
      process.exitCode = await run(options, async () =>
        (await import('../commands/log/dump.ts')).dumpFile(await openFile(file), { records: options.records === true })
      )
    })
}
