import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'

export const packageFolder = fileURLToPath(new URL('../../', import.meta.url))
const repository = fileURLToPath(new URL('../../../../../', import.meta.url))

/** Runs a command in `directory` and returns its output. Throws with the output if the command fails. */
export function run(command: string, args: readonly string[], directory: string): string {
  const { status, stdout, stderr, error } = spawnSync(command, args, { cwd: directory, encoding: 'utf8' })
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${stdout}${stderr}`, { cause: error })
  return stdout
}

export function compile(args: readonly string[], directory: string): void {
  run(`${repository}node_modules/.bin/tsc`, args, directory)
}
