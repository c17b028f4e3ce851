import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { compileJava, startJava } from '../java/java.ts'
import { type Program, startProgram } from '../program.ts'
import { runOk } from '../run.ts'
import { repository } from '../sources.ts'

/*
 * Each client library has a program that runs three clients at their default settings, on one topic with two partitions.
 * An idempotent producer writes 0, 1, 2 and so on until the program reads a line. The programs print:
 *
 *   acked PARTITION OFFSET VALUE MILLISECONDS   failed VALUE ERROR   stopped      (the producer)
 *   group PARTITION OFFSET VALUE                committed PARTITION OFFSET        (a group member)
 *   own PARTITION OFFSET VALUE                                                    (a consumer without a group)
 */

const goModule = join(repository, '.tmp/franz-go')
const python = process.env['GREGOR_PYTHON'] ?? 'python3'

/** scripts/install/interop.sh creates the Go module only if Go is installed. */
export const libraries = ['java', 'librdkafka', ...(existsSync(join(goModule, 'go.mod')) ? ['franz-go'] : [])]

/** Builds the programs in `directory`, and returns a function that starts one of them. */
export async function buildLeftRunning(directory: string) {
  const goProgram = join(directory, 'left-running')
  const build = ['-C', goModule, 'build', '-o', goProgram, join(repository, 'test/interop/franz-go/left_running.go')]
  await Promise.all([compileJava(), libraries.includes('franz-go') && runOk('go', build, { timeoutMs: 240_000 })])
  return (library: string, ...args: [bootstrap: string, topic: string]): Program => {
    if (library === 'java') return startJava('LeftRunning', args)
    if (library === 'franz-go') return startProgram(goProgram, args)
    return startProgram(python, [join(repository, 'test/interop/librdkafka/left_running.py'), ...args])
  }
}

/** Returns the numbers in each line that starts with `kind`. */
export const linesOf = ({ lines }: Program, kind: string): number[][] =>
  lines.filter((line) => line.startsWith(`${kind} `)).map((line) => line.split(' ').slice(1).map(Number))

/** Returns the records in the lines that start with `kind`, as `PARTITION OFFSET VALUE`, sorted by partition. */
export const recordsIn = (program: Program, kind: string): string[] =>
  linesOf(program, kind)
    .toSorted(([one], [other]) => one! - other!)
    .map((numbers) => numbers.slice(0, 3).join(' '))

/** Returns the lines in which the group member read a record again although it had committed a later offset. */
export function rereadAfterCommit({ lines }: Program): string[] {
  const committed = new Map<string | undefined, number>()
  return lines.filter((line) => {
    const [kind, partition, offset] = line.split(' ')
    if (kind === 'committed') committed.set(partition, Number(offset))
    return kind === 'group' && Number(offset) < (committed.get(partition) ?? 0)
  })
}
